// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.fanout;

/**
 * How a gateway shares its time among subscribers. Tests use small numbers, so that a few clients reach these thresholds.
 *
 * @param largeFrom a channel with this many locks, or this many subscribers at the gateway, is large (protocol/channels.md)
 * @param pausesFrom from this many {@code compact} subscribers on, a {@link FanOut} pauses after each round of writes, so that more events
 *     share the next write
 * @param writesPerTurn how many short writes to sockets one turn of the event loop makes; a long text counts as several
 */
public record FanOutLimits(int largeFrom, int pausesFrom, int writesPerTurn) {

    /** With these limits, the writes of one event loop turn take a few milliseconds. */
    public static final FanOutLimits STANDARD = new FanOutLimits(100, 20, 512);
}
