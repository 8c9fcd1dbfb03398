// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.ShardContents.LogEntry;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** A log on a simulated disk, with small segments, run by the test. */
final class TestLog {
    static final LogOwner OWNER = new LogOwner("test", "node-1");
    static final StorageSettings SMALL = new StorageSettings(4096, 16 * 1024, 64 * 1024, 8 * 1024, 1_000);

    final SimulatedDisk disk;
    final SimulatedThreads threads = new SimulatedThreads(1);
    final List<String> warnings = new ArrayList<>();
    final List<StorageStatus> statuses = new ArrayList<>();
    final List<Integer> groups = new ArrayList<>();
    final DurableLog log;

    TestLog(SimulatedDisk disk) throws StorageException {
        this(disk, SMALL);
    }

    TestLog(SimulatedDisk disk, StorageSettings settings) throws StorageException {
        this.disk = disk;
        this.log = DurableLog.open(disk, threads, OWNER, settings, new StorageListener() {
            @Override
            public void synced(int records, long syncNanos) {
                groups.add(records);
            }

            @Override
            public void warned(String message) {
                warnings.add(message);
            }

            @Override
            public void statusChanged(StorageStatus status, String message) {
                statuses.add(status);
            }
        });
        threads.runAll();
    }

    ShardStorage shard(int shard) {
        return log.shard(shard, Runnable::run);
    }

    static LogEntry entry(long index, String text) {
        return new LogEntry(1, index, bytes(text));
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static List<String> texts(ShardContents contents) {
        return contents.entries().stream()
                .map(entry -> entry.index() + "=" + text(entry.payload()))
                .toList();
    }

    static List<String> pieces(ShardContents contents) {
        try {
            return contents.snapshotPieces().stream().map(TestLog::text).toList();
        } catch (StorageException e) {
            throw new AssertionError(e);
        }
    }

    /** The header of a file, as a release with format 2 writes it. */
    static byte[] laterFormat(byte[] file) {
        byte[] header = Arrays.copyOf(file, LogFile.HEADER_BYTES);
        header[11] = 2;
        CRC32C crc = new CRC32C();
        crc.update(header, 0, header.length - Integer.BYTES);
        ByteBuffer.wrap(header).putInt(header.length - Integer.BYTES, (int) crc.getValue());
        return header;
    }
}
