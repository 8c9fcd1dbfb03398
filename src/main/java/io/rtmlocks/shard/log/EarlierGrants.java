// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.LogEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How long clients may still trust the grants of this node's previous process, if the node keeps its locks only in memory.
 *
 * <p>A client that is cut off trusts a grant for the ttl of the lock. So the node writes the longest ttl to a small file before it applies
 * the command that sets it, and {@linkplain #touch touches} the file while it runs. The next process reads when the last one was alive,
 * adds the ttl, and pauses all grants until that time. A file that cannot be written is reported once; the next process then grants at
 * once.
 *
 * <p>A grant that does not depend on a session (a lease or a kept lock) may last far longer than a ttl, and pausing all grants for that
 * long is the operator's decision. The node warns once when it grants one that the pause would not cover. Thread-safe.
 *
 * <p>During the pause, a cluster does not start, and a single node treats every lock as busy, with an empty owner. There is no pause at the
 * very first start, after a clean stop while nobody owned a lock, when a node rejoins a running cluster, or with the command {@code dev}.
 */
public final class EarlierGrants {

    /** For a node without an earlier process. */
    public static final EarlierGrants NONE = new EarlierGrants(null, NodeClocks.SYSTEM, 0, 0, 0);

    public static final long TOUCH_INTERVAL_MILLIS = 1_000;

    /** A process is assumed to have run for up to this long after it last touched the file. */
    private static final long ALIVE_AFTER_TOUCH_MILLIS = 2 * TOUCH_INTERVAL_MILLIS;

    private static final int FILE_BYTES_MAX = 20;
    private static final Logger LOG = LoggerFactory.getLogger(EarlierGrants.class);

    private final @Nullable Path file;
    private final NodeClocks clocks;
    private final long trustedMillisAtStart;
    private final long waitSecondsMin;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** When this object was created, on a clock that is not affected by changes to the time of day. */
    private final long startNanos;

    private volatile long longestTtlSeconds;
    private boolean isUnwritable;

    private EarlierGrants(
            @Nullable Path file,
            NodeClocks clocks,
            long trustedMillisAtStart,
            long longestTtlSeconds,
            long waitSecondsMin) {
        this.waitSecondsMin = waitSecondsMin;
        this.file = file;
        this.clocks = clocks;
        this.startNanos = clocks.nanos().getAsLong();
        this.trustedMillisAtStart = trustedMillisAtStart;
        this.longestTtlSeconds = longestTtlSeconds;
    }

    /**
     * Reads the file that the node's previous process left behind. Blocks.
     *
     * @param file the same for each process of the node, and for no other node
     * @param ttlMaxSeconds the longest ttl that a lock may have
     * @param waitSecondsMin how long grants count as trusted even if every ttl is shorter
     */
    public static EarlierGrants read(Path file, NodeClocks clocks, long ttlMaxSeconds, long waitSecondsMin) {
        try {
            FileTime lastAlive = Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS);
            long ttlSeconds = Math.min(ttlMaxSeconds, readTtl(file));
            long sinceMillis = Math.max(0, clocks.utcMillis().getAsLong() - lastAlive.toMillis());
            long leftMillis = TimeUnit.SECONDS.toMillis(Math.max(ttlSeconds, waitSecondsMin))
                    + ALIVE_AFTER_TOUCH_MILLIS
                    - sinceMillis;
            if (ttlSeconds > 0 && leftMillis > 0) {
                return new EarlierGrants(file, clocks, leftMillis, ttlSeconds, waitSecondsMin);
            }
            Files.delete(file);
        } catch (NoSuchFileException e) {
            // No process ran before, or it ended without an owned lock.
        } catch (IOException e) {
            LogEvent.EARLIER_GRANTS_UNKNOWN.log(LOG, "why", e);
        }
        return new EarlierGrants(file, clocks, 0, 0, waitSecondsMin);
    }

    private static long readTtl(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(file + " was not written by a node: delete it");
        }
        try {
            return Long.parseLong(
                    Files.readString(file, StandardCharsets.US_ASCII).strip());
        } catch (NumberFormatException e) {
            throw new IOException(file + " was not written by a node: delete it", e);
        }
    }

    /** For how long no lock may be granted; 0 if locks may be granted now. */
    public long trustedMillis() {
        long elapsedNanos = clocks.nanos().getAsLong() - startNanos;
        return Math.max(0, trustedMillisAtStart - TimeUnit.NANOSECONDS.toMillis(elapsedNanos));
    }

    /** Records the ttl of any lock that the request may create or change. Call it before the request is applied. */
    public void noteTtlOf(Request request, TableLimits limits) {
        if (request instanceof Request.SetLock set) {
            noteTtl(limits.effectiveTtlSeconds(set.ttlSeconds()));
        } else if (request instanceof Request.AcquireLock acquire) {
            if (acquire.newLock().create()) {
                noteTtl(limits.effectiveTtlSeconds(acquire.newLock().ttlSeconds()));
            }
            warnUnlessCovered(acquire.terms().secondsWithoutSession());
        } else if (request instanceof Lease.Extend extend) {
            warnUnlessCovered(extend.seconds());
        } else if (request instanceof Lease.End end) {
            warnUnlessCovered(end.keepSeconds());
        }
    }

    private void warnUnlessCovered(long seconds) {
        if (file != null && seconds > Math.max(longestTtlSeconds, waitSecondsMin) && !hasWarned.getAndSet(true)) {
            LogEvent.LEASES_UNPROTECTED.log(LOG, "seconds", seconds);
        }
    }

    /** Writes the ttl to the file if it is the longest so far. Call it before a lock with this ttl exists. */
    public void noteTtl(long ttlSeconds) {
        if (file != null && ttlSeconds > longestTtlSeconds) {
            write(file, ttlSeconds);
        }
    }

    private synchronized void write(Path target, long ttlSeconds) {
        if (ttlSeconds <= longestTtlSeconds) {
            return;
        }
        try {
            Path unfinished = target.resolveSibling(target.getFileName() + ".new");
            Files.deleteIfExists(unfinished);
            Files.writeString(unfinished, String.valueOf(ttlSeconds), StandardOpenOption.CREATE_NEW);
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            report(e);
        }
        longestTtlSeconds = ttlSeconds;
    }

    /** Notes that the process runs. Call it each {@link #TOUCH_INTERVAL_MILLIS}. */
    public synchronized void touch() {
        try {
            if (file != null && longestTtlSeconds > 0 && !isUnwritable) {
                Files.setLastModifiedTime(
                        file, FileTime.fromMillis(clocks.utcMillis().getAsLong()));
            }
        } catch (IOException e) {
            report(e);
        }
    }

    private void report(IOException e) {
        if (!isUnwritable) {
            isUnwritable = true;
            LogEvent.EARLIER_GRANTS_UNKNOWN.log(LOG, "why", e);
        }
    }

    /** Deletes the file, so that the next process grants locks at once. Call it only when the process ends while no session owns a lock. */
    public synchronized void clear() {
        try {
            if (file != null && trustedMillis() == 0) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            report(e);
        }
    }
}
