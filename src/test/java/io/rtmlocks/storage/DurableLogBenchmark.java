// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

import io.rtmlocks.storage.ShardContents.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Prints how many entries a second become durable, for callers that each wait for one before they append the next.
 *
 * <p>Arguments: a folder on the disk to measure, and the seconds for each line.
 */
public final class DurableLogBenchmark {
    private static final int PAYLOAD_BYTES = 150;
    private static final int SHARDS = 64;
    private static final int ENTRIES_PER_SNAPSHOT = 10_000;

    private DurableLogBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createTempDirectory(Path.of(arguments[0]), "log");
        int seconds = Integer.parseInt(arguments[1]);
        System.out.printf("bare syncs:   %,d/s%n", bareSyncs(folder, seconds));
        for (int callers : new int[] {1, 64, 1_024}) {
            Path own = folder.resolve("callers-" + callers);
            LogOwner owner = new LogOwner("benchmark", "node");
            try (DurableLog log = DurableLog.open(
                    FolderDisk.create(own), owner, StorageSettings.DEFAULTS, new StorageListener() {})) {
                System.out.printf("%5d callers: %,d/s%n", callers, measure(log, callers, seconds));
            }
        }
    }

    /** The most that one caller can reach on this disk, now. */
    private static long bareSyncs(Path folder, int seconds) throws IOException {
        try (Disk.File file = FolderDisk.create(folder).create("bare")) {
            file.write(ByteBuffer.allocate(StorageSettings.DEFAULTS.segmentBytes()), 0);
            file.sync();
            ByteBuffer record = ByteBuffer.allocateDirect(LogRecord.HEADER_BYTES + PAYLOAD_BYTES);
            long end = System.nanoTime() + seconds * 1_000_000_000L;
            long syncs = 0;
            for (; System.nanoTime() < end; syncs++) {
                file.write(record.clear(), syncs % 10_000 * record.capacity());
                file.sync();
            }
            return syncs / seconds;
        }
    }

    private static long measure(DurableLog log, int callers, int seconds) throws InterruptedException {
        ExecutorService eventLoop = Executors.newSingleThreadExecutor();
        CountDownLatch running = new CountDownLatch(callers);
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        int shards = Math.min(callers, SHARDS);
        List<Caller> owners = IntStream.range(0, shards)
                .mapToObj(shard -> new Caller(log.shard(shard, eventLoop), end, running))
                .toList();
        eventLoop.execute(() -> {
            for (int caller = 0; caller < callers; caller++) {
                owners.get(caller % shards).append();
            }
        });
        running.await();
        eventLoop.shutdown();
        return owners.stream().mapToLong(owner -> owner.index).sum() / seconds;
    }

    /** All callers of one shard. */
    private static final class Caller {
        private static final byte[] PAYLOAD = new byte[PAYLOAD_BYTES];
        private final ShardStorage log;
        private final long end;
        private final CountDownLatch running;
        private long index;

        Caller(ShardStorage log, long end, CountDownLatch running) {
            this.log = log;
            this.end = end;
            this.running = running;
        }

        void append() {
            log.append(new LogEntry(1, ++index, PAYLOAD));
            log.whenDurable(this::next);
        }

        private void next() {
            if (System.nanoTime() > end) {
                running.countDown();
                return;
            }
            if (index % ENTRIES_PER_SNAPSHOT == 0) {
                log.saveSnapshot(1, index, List.of(PAYLOAD));
            }
            append();
        }
    }
}
