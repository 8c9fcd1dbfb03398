// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/**
 * What a client says about itself in its login. It holds until the next login of the session.
 *
 * @param reloadMillis how long its page takes to be back after it left, 0 if it does not say
 * @param announcesLeave whether it leaves by {@code logout} or close code 4001 only, so that other close codes may be those of a proxy
 * @param withHeld whether heartbeats list its grants
 */
public record LoginOptions(int reloadMillis, boolean announcesLeave, boolean withHeld) {

    public static final LoginOptions NONE = new LoginOptions(0, false, false);

    /** The most grants that a heartbeat lists. It keeps a heartbeat far below the bytes that may wait for a client. */
    public static final int HELD_MAX = 500;
}
