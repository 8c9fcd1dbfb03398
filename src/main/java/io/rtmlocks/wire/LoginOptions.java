// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/**
 * The options in a client's login. They apply until the session's next login.
 *
 * @param reloadMillis how long the client's page needs to reconnect after a reload or a navigation; 0 if the login does not say
 * @param announcesLeave whether the client leaves only with {@code logout} or close code 4001. If so, other close codes do not mean that it
 *     has left, because they may come from a proxy
 * @param withHeld whether heartbeats list the session's grants
 * @param fewerPings whether the node may omit WebSocket pings while the client answers heartbeats
 */
public record LoginOptions(int reloadMillis, boolean announcesLeave, boolean withHeld, boolean fewerPings) {

    public static final LoginOptions NONE = new LoginOptions(0, false, false, false);

    /** The maximum number of grants that a heartbeat lists. It keeps a heartbeat far below the size limit of a client's send queue. */
    public static final int HELD_MAX = 500;
}
