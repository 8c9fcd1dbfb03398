// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.rtmlocks.config.HeapShares;
import java.util.concurrent.atomic.LongAdder;

/**
 * Estimates the heap that a node's connections use for as long as they are open. Thread-safe.
 *
 * <p>{@code limits.connections} assumes typical clients, so a node whose clients need more memory can be full before it reaches that limit.
 * Such clients may also use the memory that the state leaves free. When that is used up too, the node closes new connections with 1013.
 *
 * <p>A closed session takes about 4 KiB, and more if it has grants, waits or undelivered replies. Unless {@code limits.closedSessionBytes}
 * is set, closed sessions may use half of the memory that is still free in the connections' share of the heap, and at least an eighth of
 * that share. With a heap of 256 MiB, that is 58 MiB on an idle node and 14 MiB on a full one.
 */
public final class ConnectionMemory {

    /** A socket with its session. */
    public static final int SESSION_BYTES = 12 << 10;

    /** The extra memory of a connection if the node itself terminates TLS. */
    public static final int TLS_BYTES = 12 << 10;

    public static final int SUBSCRIPTION_BYTES = 512;

    /** The memory that all subscribers of a channel at one gateway share. */
    public static final int CHANNEL_BYTES = 1_280;

    /** A rule of a login token, with names of ordinary length. */
    public static final int RULE_BYTES = 256;

    /** Each gateway after the first, with its streams, timers and the buffers of its thread. */
    public static final int GATEWAY_BYTES = 512 << 10;

    private static final int LEFTOVERS_MIN_DIVISOR = 8;
    private static final int COPIES_DIVISOR = 4;

    private final long shareBytes;
    private final long bytesPerConnection;
    private final LongAdder addedBytes = new LongAdder();

    /** @param ordinaryConnections the number of typical connections that the heap is sized for */
    public ConnectionMemory(int ordinaryConnections, boolean isTls) {
        shareBytes = (long) ordinaryConnections * HeapShares.CONNECTION_BYTES;
        bytesPerConnection = SESSION_BYTES + (isTls ? TLS_BYTES : 0L);
    }

    /** @param bytes the memory used by new gateways, subscriptions, channels or rules; negative when they are removed */
    public void add(long bytes) {
        addedBytes.add(bytes);
    }

    /**
     * The budget for session data that outlives its connection. It is half of the memory that the connections leave free, so it never
     * displaces a connection. It has a minimum, so that lock owners can still resume on a full node.
     */
    public long leftoverBytesMax(int connections) {
        return Math.max(shareBytes / LEFTOVERS_MIN_DIVISOR, (shareBytes - bytesOf(connections)) / 2);
    }

    /** The budget for the gateways' copies of large channels. It is a quarter of that for leftovers, so it gives way to connections too. */
    public long copyBytesMax(int connections) {
        return leftoverBytesMax(connections) / COPIES_DIVISOR;
    }

    private long bytesOf(int connections) {
        return connections * bytesPerConnection + addedBytes.sum();
    }

    /** @param spareBytes memory that the state does not use, and that the connections may therefore use in addition to their share */
    public boolean hasRoomFor(int connections, long spareBytes) {
        return bytesOf(connections) <= shareBytes + Math.max(0, spareBytes);
    }
}
