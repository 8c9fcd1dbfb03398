// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

/**
 * Divides a node's heap among everything that clients can make the node keep in memory. The shares add up to the size of the heap, so the
 * node does not run out of memory even if all of them are full at once. The manual has the same figures in architecture.md.
 *
 * @param hasCompressedPointers false with a heap of 32 GiB or more, or with ZGC. Objects then take more heap than their estimates. The
 *     connections make up for all of that, so that the room for stored state depends only on the size of the heap
 */
public record HeapShares(long heapBytes, boolean hasCompressedPointers) {

    /** The heap that an idle node needs. */
    public static final long PROCESS_BYTES = 24L << 20;

    /** The heap for one connection with a session and two subscriptions, not counting its buffers. */
    public static final int CONNECTION_BYTES = (14 << 10) + 512;

    /** Without compressed pointers, an object takes up to this many times its estimate. */
    private static final double WIDE_POINTERS_FACTOR = 1.25;

    private static final int STATE_DIVISOR = 4;
    private static final int BUFFER_DIVISOR = 8;
    private static final int LOG_DIVISOR = 16;
    private static final int HISTORY_DIVISOR = 64;
    private static final int CONNECTIONS_MIN = 500;
    private static final int SNAPSHOT_EVERY_BYTES_MIN = 128 << 10;

    /** The shares of a heap with compressed pointers. */
    public HeapShares(long heapBytes) {
        this(heapBytes, true);
    }

    /** The shares of this process. */
    public static HeapShares current() {
        return new HeapShares(
                Runtime.getRuntime().maxMemory(), System.getProperty("java.vm.compressedOopsMode") != null);
    }

    public HeapShares withHeapBytes(long bytes) {
        return new HeapShares(bytes, hasCompressedPointers);
    }

    /** The most heap that objects take whose estimates add up to these bytes. */
    public long heapBytesOf(long estimatedBytes) {
        return hasCompressedPointers ? estimatedBytes : (long) (estimatedBytes * WIDE_POINTERS_FACTOR);
    }

    /** The budget for replicated state, unless {@code limits.stateBytes} sets it. */
    public long stateBytes() {
        return heapBytes / STATE_DIVISOR;
    }

    /** The budget for the buffers of all connections, unless {@code limits.bufferBytes} sets it. */
    public long bufferBytes() {
        return heapBytes / BUFFER_DIVISOR;
    }

    /**
     * The budget for the recent commands that all shards together keep in memory. A shard with a large lock table can keep more than its
     * part. That excess is counted in the table's estimated size instead.
     */
    public long logBytes() {
        return heapBytes / LOG_DIVISOR;
    }

    /**
     * The number of bytes of commands after which a shard with a small table takes a snapshot. The shard keeps up to twice that amount in
     * memory: the commands that slow followers may still need, and the commands that it needs to undo a failed command.
     */
    public int snapshotEveryBytes(int shards, int bytesMax) {
        return (int) Math.min(bytesMax, Math.max(SNAPSHOT_EVERY_BYTES_MIN, logBytes() / shards / 2));
    }

    /** The budget for the recent history of all locks, which operators can inspect. */
    public long historyBytes() {
        return heapBytes / HISTORY_DIVISOR;
    }

    /** The number of connections that fit into the rest of the heap. It is the default of {@code limits.connections}. */
    public int connections() {
        long objectBytes = heapBytesOf(PROCESS_BYTES + stateBytes() + logBytes() + historyBytes());
        long restBytes = heapBytes - objectBytes - bufferBytes();
        return Math.clamp(restBytes / heapBytesOf(CONNECTION_BYTES), CONNECTIONS_MIN, Integer.MAX_VALUE);
    }
}
