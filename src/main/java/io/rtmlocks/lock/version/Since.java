// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.version;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The {@link FormatVersion} that added a component of a record, a record of a sealed interface, or a constant of an enum. The element is
 * not sent to nodes that support only earlier versions. An element without this annotation exists in every version.
 *
 * <p>Write the number as a literal. A new element always gets the number of the next, unreleased format.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE, ElementType.FIELD})
public @interface Since {
    int value();
}
