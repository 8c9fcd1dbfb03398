// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state that the parts of an open log share: disk, threads, status, and the number of bytes that wait for the disk. Thread-safe.
 */
final class LogContext {
    final Disk disk;
    final LogOwner owner;
    final StorageSettings settings;
    final LogThreads threads;
    final StorageListener listener;

    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile boolean full;
    private volatile boolean stalled;
    private volatile @Nullable StorageStatus ended;

    LogContext(Disk disk, LogOwner owner, StorageSettings settings, LogThreads threads, StorageListener listener) {
        this.disk = disk;
        this.owner = owner;
        this.settings = settings;
        this.threads = threads;
        this.listener = listener;
    }

    /** A task that does file I/O. If it throws, the log fails permanently. */
    interface FileTask {
        void run() throws IOException;
    }

    /** Runs a task on the background thread; if it throws, the log fails permanently. */
    void background(FileTask task) {
        threads.background(() -> run(task));
    }

    /** As {@link #background}, but after the retry delay, by which time a full disk may have space again. */
    void backgroundRetry(FileTask task) {
        threads.backgroundLater(settings.retryMs(), () -> run(task));
    }

    StorageStatus status() {
        StorageStatus end = ended;
        if (end != null) {
            return end;
        }
        if (stalled) {
            return StorageStatus.STALLED;
        }
        if (full) {
            return StorageStatus.FULL;
        }
        return takesCommands() ? StorageStatus.OPEN : StorageStatus.OVERLOADED;
    }

    boolean takesCommands() {
        return ended == null && queuedBytes.get() <= settings.queuedBytesMax() / 2;
    }

    boolean isEnded() {
        return ended != null;
    }

    long queuedBytes() {
        return queuedBytes.get();
    }

    /** Adds to the count of queued bytes. Throws if that would exceed the limit, or if the log has failed or is closed. */
    void queue(int bytes) {
        if (ended != null || queuedBytes.get() + bytes > settings.queuedBytesMax()) {
            throw new LogUnavailableException("the log in " + disk + " is not accepting records: " + status() + ", "
                    + queuedBytes() + " bytes are queued");
        }
        queuedBytes.addAndGet(bytes);
    }

    void written(int bytes) {
        queuedBytes.addAndGet(-bytes);
    }

    synchronized void full(boolean nowFull) {
        if (full != nowFull && ended == null) {
            full = nowFull;
            String message =
                    nowFull ? "no space left in %s: free some space; no restart is needed" : "%s has space again";
            listener.statusChanged(
                    nowFull ? StorageStatus.FULL : StorageStatus.OPEN, String.format(Locale.ROOT, message, disk));
        }
    }

    synchronized void stalled(boolean nowStalled) {
        if (stalled != nowStalled && ended == null) {
            stalled = nowStalled;
            String message = nowStalled
                    ? "the disk under %s is not responding: check it; the node resumes automatically when the disk recovers"
                    : "the disk under %s is responding again";
            listener.statusChanged(status(), String.format(Locale.ROOT, message, disk));
        }
    }

    synchronized void close() {
        if (ended == null) {
            ended = StorageStatus.CLOSED;
        }
    }

    /** Runs a task unless the log has failed or is closed. If the task throws, the log fails permanently. */
    void run(FileTask task) {
        if (ended != null) {
            return;
        }
        try {
            task.run();
        } catch (IOException | RuntimeException e) {
            fail(e);
        } catch (Error e) {
            // The task may have stopped half-way: nothing may be written on top of it.
            fail(e);
            throw e;
        }
    }

    /** Builds the message last, because the heap may be exhausted. */
    private synchronized void fail(Throwable cause) {
        if (ended == null) {
            ended = StorageStatus.FAILED;
            listener.taskFailed(cause);
            String message = cause instanceof IOException || cause instanceof UncheckedIOException
                    ? "the disk under " + disk + " failed, stop the node and check it: "
                    : "the log in " + disk + " failed: ";
            listener.statusChanged(StorageStatus.FAILED, message + cause);
        }
    }
}
