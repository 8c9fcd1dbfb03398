// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The log of a node on its disk. All shards write to the same segment files, so one sync serves all of them.
 *
 * <p>A write survives a power cut once {@link ShardStorage#whenDurable} has reported it. A shard with damaged records cannot be restored,
 * but the other shards are not affected. Only {@link #open} and {@link #close} block on the disk.
 *
 * <p>A failed sync is final: the status becomes {@link StorageStatus#FAILED} and the node must stop. All methods may be
 * called from any thread.
 */
public final class DurableLog implements AutoCloseable {

    /** The period of {@link #checkDisk}. A disk counts as stalled after about ten periods. */
    public static final long CHECK_INTERVAL_MILLIS = 500;

    private final LogContext log;
    private final Set<Integer> openShards = new HashSet<>();
    private final Map<Integer, ShardContents> restored;
    private final @Nullable String hidden;
    private final SpaceKeeper space;
    private final LogWriter writer;
    private final SnapshotSaver snapshots;
    private final StallDetector stalls;

    private DurableLog(LogContext log, LogOpening opening, StallDetector stalls) throws IOException {
        this.log = log;
        this.stalls = stalls;
        this.restored = opening.found.contents;
        this.hidden = opening.found.hidden;
        this.space = new SpaceKeeper(log, opening.found.nextNumber, opening.next());
        this.writer = new LogWriter(log, space, opening);
        this.snapshots = new SnapshotSaver(log, space, writer, opening.lastSnapshot());
        writer.setNewSegmentListener(new SegmentCleaner(log, writer)::onNewSegment);
    }

    /**
     * Opens the log on a disk, or creates it. Reads everything once, so call it from a thread that may block.
     *
     * @param owner the cluster and node that the folder belongs to
     * @throws StorageException if another process uses the folder, if it belongs to another node, or if it cannot be
     *     read; the message says what to do
     */
    public static DurableLog open(Disk disk, LogOwner owner, StorageSettings settings, StorageListener listener)
            throws StorageException {
        return open(disk, LogThreads.start(), owner, settings, listener);
    }

    /** As {@link #open(Disk, LogOwner, StorageSettings, StorageListener)}, but uses the caller's threads. For simulations. */
    public static DurableLog open(
            Disk folder, LogThreads threads, LogOwner owner, StorageSettings settings, StorageListener listener)
            throws StorageException {
        StallDetector stalls = new StallDetector(folder);
        Disk disk = stalls.disk();
        try {
            disk.lock();
            LogOpening opening = new LogOpening(disk, owner, listener);
            LogContext log = new LogContext(disk, owner, settings, threads, listener);
            DurableLog opened = new DurableLog(log, opening, stalls);
            threads.commit(() -> opened.space.start(opened.writer::run));
            return opened;
        } catch (IOException e) {
            threads.close();
            disk.close();
            throw StorageException.of(disk, e);
        }
    }

    /**
     * Returns the log of one shard, which is empty if this node has never stored the shard. One caller owns it until the log is closed.
     *
     * @param shard 0 or more
     * @param executor runs the actions given to {@link ShardStorage#whenDurable}, for example the shard's event loop
     * @throws IllegalStateException if this method has already been called for the shard
     */
    public synchronized ShardStorage shard(int shard, Executor executor) {
        if (!openShards.add(shard)) {
            throw new IllegalStateException("shard " + shard + " is open already");
        }
        ShardContents found = Objects.requireNonNullElse(restored.remove(shard), ShardContents.nothing(hidden));
        return new ShardStorage(shard, executor, log, writer, snapshots, found);
    }

    public StorageStatus status() {
        return log.status();
    }

    /** Whether the log accepts new commands. A {@link StorageStatus#FULL} log still accepts those that add no state. */
    public boolean takesCommands() {
        return log.takesCommands();
    }

    /**
     * Checks whether the disk hangs; if so, the status becomes {@link StorageStatus#STALLED}. Call it every {@link #CHECK_INTERVAL_MILLIS},
     * even while nothing is being written.
     */
    public void checkDisk() {
        log.stalled(stalls.check());
        if (stalls.isProbeDue()) {
            log.background(() -> {
                long startNanos = System.nanoTime();
                stalls.probe();
                log.listener.probed(System.nanoTime() - startNanos);
            });
        }
    }

    /** The number of bytes that are queued for writing. */
    long queuedBytes() {
        return log.queuedBytes();
    }

    public long segmentBytes() {
        return writer.segmentBytes();
    }

    /** Writes and syncs what is queued, then releases the folder. Waits for the disk. */
    @Override
    public void close() {
        log.threads.commit(() -> {
            writer.run();
            log.run(writer::close);
            log.run(space::close);
            log.close();
        });
        log.threads.close();
        log.disk.close();
    }
}
