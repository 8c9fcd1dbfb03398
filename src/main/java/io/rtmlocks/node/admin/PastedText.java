// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import java.util.regex.Pattern;

/** Removes what an operator may copy together with a name without seeing it: spaces of any kind, and formatting characters. */
final class PastedText {
    private static final Pattern INVISIBLE_ENDS = Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");

    private PastedText() {}

    static String trim(String text) {
        return INVISIBLE_ENDS.matcher(text).replaceAll("");
    }
}
