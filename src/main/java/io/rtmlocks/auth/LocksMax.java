// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.wire.LockPath;

/** One line of a token's claim {@code atMost}: how many locks of each matching channel the user may have or wait for. */
record LocksMax(Glob channelPattern, int count) {
    private static final int COUNT_MAX = 1_000_000;

    /**
     * Reads {@code CHANNEL=NUMBER}.
     *
     * @throws IllegalArgumentException that says what is wrong with the line
     */
    static LocksMax parse(String line) {
        int equals = line.lastIndexOf('=');
        String number = line.substring(equals + 1);
        if (equals < 1 || !number.matches("[1-9]\\d{0,6}") || Integer.parseInt(number) > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "\"" + line + "\" is not CHANNEL=NUMBER, with a number from 1 to " + COUNT_MAX);
        }
        if (LockPath.split(line.substring(0, equals)).size() > 1) {
            throw new IllegalArgumentException(
                    "\"" + line + "\" names a lock, but the limit applies to a whole channel");
        }
        return new LocksMax(Glob.parse(line.substring(0, equals)), Integer.parseInt(number));
    }

    /** The line in the syntax of a token: {@code CHANNEL=NUMBER}. */
    @Override
    public String toString() {
        return channelPattern + "=" + count;
    }
}
