// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value that can list its fields, under the names that they have in the protocol (protocol/README.md).
 *
 * <p>One description serves all writers: JSON frames, the admin API, and the scenario scripts.
 */
public interface Described {

    void describe(FieldWriter out);

    /** Receives fields in the order in which they are to be written. */
    interface FieldWriter {

        FieldWriter text(String name, String value);

        default FieldWriter channel(ChannelKey channel) {
            return text("channel", channel.name())
                    .text("channelType", channel.type().name());
        }

        FieldWriter number(String name, long value);

        FieldWriter flag(String name, boolean value);

        FieldWriter object(String name, Described value);

        FieldWriter list(String name, Collection<? extends Described> values);

        FieldWriter map(String name, Map<String, ? extends Described> values);

        /** Leaves out an empty text. */
        default FieldWriter optionalText(String name, String value) {
            return value.isEmpty() ? this : text(name, value);
        }

        /** Leaves out 0. */
        default FieldWriter optionalNumber(String name, long value) {
            return value == 0 ? this : number(name, value);
        }

        /** Leaves out {@code false}. */
        default FieldWriter optionalFlag(String name, boolean value) {
            return value ? flag(name, true) : this;
        }

        /** Writes the fields of a value directly into the current object, instead of as a nested object. Writes nothing for null. */
        default FieldWriter fieldsOf(@Nullable Described value) {
            if (value != null) {
                value.describe(this);
            }
            return this;
        }
    }
}
