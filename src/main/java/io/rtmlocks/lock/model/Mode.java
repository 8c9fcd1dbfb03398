// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Whether a session owns a lock exclusively, or shares it with others. */
public enum Mode {
    EXCLUSIVE,
    SHARED;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** @param mode null if the table's format is older than 14, in which case the field is left out */
    static Described.FieldWriter write(Described.FieldWriter out, @Nullable Mode mode) {
        return mode == null ? out : out.text("mode", mode.text);
    }
}
