// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Which names of users, channels and locks are legal (protocol/README.md#names-of-users-channels-and-locks): Unicode text without control
 * characters, 1 to {@value #BYTES_MAX} bytes of UTF-8, other than {@value #OPERATOR}. Names are compared as given, without normalisation.
 */
public final class NameRules {

    /** The maximum length of a name in UTF-8 bytes. A name therefore has at most this many characters too. */
    public static final int BYTES_MAX = 256;

    /** The user id under which operators act. No client can have this name. */
    public static final String OPERATOR = "_admin";

    private NameRules() {}

    public static boolean isLegal(String name) {
        return problem(name) == null;
    }

    /** @return what is wrong with the name, such as "has a control character (U+0009) at position 5"; null when it is legal */
    public static @Nullable String problem(String name) {
        if (name.isEmpty()) {
            return "is empty";
        }
        if (name.equals(OPERATOR)) {
            return "is reserved";
        }
        int bytes = 0;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (Character.isISOControl(c)) {
                return String.format(Locale.ROOT, "has a control character (U+%04X) at position %d", (int) c, i + 1);
            }
            boolean isPair = Character.isHighSurrogate(c)
                    && i + 1 < name.length()
                    && Character.isLowSurrogate(name.charAt(i + 1));
            if (Character.isSurrogate(c) && !isPair) {
                return String.format(Locale.ROOT, "has an unpaired surrogate (U+%04X) at position %d", (int) c, i + 1);
            }
            bytes += isPair ? 4 : c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
            i += isPair ? 1 : 0;
        }
        return bytes > BYTES_MAX ? "has " + bytes + " bytes in UTF-8, but the limit is " + BYTES_MAX : null;
    }
}
