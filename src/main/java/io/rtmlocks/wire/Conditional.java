// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies a check only if all conditions hold. */
record Conditional(List<Condition> conditions, Check check) implements Check {

    /**
     * Whether a field is set, which means that the request has it with a value other than its default.
     *
     * @param object the object that contains {@code field}; null for a top-level field of the request
     */
    record Condition(@Nullable Field object, Field field, boolean isSet) {}
}
