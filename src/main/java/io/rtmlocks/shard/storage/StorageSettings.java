// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

/**
 * Sizes and limits of the log.
 *
 * @param segmentBytes size of a segment file; a larger record gets a larger file
 * @param entryBytesMax largest payload of an entry and largest piece of a snapshot
 * @param queuedBytesMax the most bytes that may be queued in memory for writing
 * @param reserveBytes space that is set aside so that a snapshot can still be written on a full disk, which lets the log delete old files.
 *     Ideally as large as the largest snapshot
 * @param retryMs time between two attempts to get space on a full disk
 */
public record StorageSettings(
        int segmentBytes, int entryBytesMax, long queuedBytesMax, long reserveBytes, long retryMs) {
    /** Largest key of {@link ShardStorage#saveState}. */
    public static final int STATE_KEY_MAX = 15;

    /** The largest value for {@link ShardStorage#saveState}. It is small because every segment begins with a copy of all saved values. */
    public static final int STATE_BYTES_MAX = 16 * 1024;

    private static final int MIB = 1024 * 1024;

    public static final StorageSettings DEFAULTS = new StorageSettings(16 * MIB, 16 * MIB, 64L * MIB, 32L * MIB, 1_000);

    public StorageSettings {
        if (segmentBytes <= LogFile.HEADER_BYTES || entryBytesMax < 1 || reserveBytes < 0 || retryMs < 1) {
            throw new IllegalArgumentException("a size or time is too small");
        }
        if (queuedBytesMax < LogRecord.HEADER_BYTES + (long) entryBytesMax) {
            throw new IllegalArgumentException(
                    "queuedBytesMax has no room for an entry of " + entryBytesMax + " bytes");
        }
    }
}
