// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.version;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The {@link FormatVersion} that added a component of a record, a record of a sealed interface, or a constant of an enum. Nodes that know
 * only earlier versions are not sent it. Whatever has no annotation is in every version.
 *
 * <p>Write the number as a literal. For a new element it is always that of the format that has not been released yet.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE, ElementType.FIELD})
public @interface Since {
    int value();
}
