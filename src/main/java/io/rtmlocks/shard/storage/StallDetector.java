// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects a disk that hangs. It tracks the calls that are in progress on {@link #disk}. {@link #check} runs at a fixed interval, and tests
 * whether the oldest of them was already the oldest at the previous check.
 *
 * <pre>
 * behaviour of the disk                                 | counts as stalled
 * ------------------------------------------------------+-----------------------------------------------------------
 * a call does not return                                | after {@link #CHECKS_UNTIL_STALLED} checks
 * each call takes longer than two intervals             | after a few more checks than that
 * one call is slow, but returns before that many checks | no
 * calls return again after a stall                      | until the same number of checks have found no waiting call
 * </pre>
 *
 * <p>It counts checks instead of time, so a process that was suspended does not mistake the pause for a stall. Thread-safe.
 */
final class StallDetector {
    static final int CHECKS_UNTIL_STALLED = 10;
    static final int IDLE_CHECKS_UNTIL_PROBE = 4;
    static final String PROBE_FILE = "probe" + LogFile.UNFINISHED;

    private static final int SECTOR_BYTES = 4096;
    private static final long NONE = 0;

    private final Disk disk;
    private final AtomicLong callCount = new AtomicLong();
    private final ConcurrentSkipListSet<Long> running = new ConcurrentSkipListSet<>();
    private long oldestAtLastCheck;
    private long callCountAtLastCheck;

    /** Rises with each check that finds the same call still running, and falls with each other check. */
    private int stallScore;

    private int idleChecks;
    private boolean isStalled;
    private boolean isProbeCreated;

    StallDetector(Disk disk) {
        this.disk = watched(Disk.class, disk);
    }

    /** A wrapper of the disk. Only calls that go through it are watched. */
    Disk disk() {
        return disk;
    }

    /**
     * Watches the methods that declare an exception, because those are the ones that block on the disk. The files that they open are
     * watched as well.
     */
    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    boolean isWatched = method.getExceptionTypes().length > 0;
                    long call = isWatched ? begin() : NONE;
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Disk.File file ? watched(Disk.File.class, file) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    } finally {
                        end(call);
                    }
                }));
    }

    /** @return the number of the call, for {@link #end} */
    long begin() {
        long call = callCount.incrementAndGet();
        running.add(call);
        return call;
    }

    void end(long call) {
        running.remove(call);
    }

    /** @return whether the disk is stalled */
    synchronized boolean check() {
        // Unlike first(), this does not throw if the set is empty.
        Long first = running.ceiling(NONE);
        long oldest = first == null ? NONE : first;
        boolean isWaiting = oldest != NONE && oldest == oldestAtLastCheck;
        oldestAtLastCheck = oldest;
        boolean isIdle = oldest == NONE && callCount.get() == callCountAtLastCheck;
        idleChecks = isIdle ? idleChecks + 1 : 0;
        callCountAtLastCheck = callCount.get();
        stallScore = Math.clamp(stallScore + (isWaiting ? 1L : -1L), 0, CHECKS_UNTIL_STALLED);
        if (stallScore == CHECKS_UNTIL_STALLED) {
            isStalled = true;
        } else if (stallScore == 0) {
            isStalled = false;
        }
        return isStalled;
    }

    /** Whether to {@link #probe} now, because there has been no call for some checks. */
    synchronized boolean isProbeDue() {
        return idleChecks == IDLE_CHECKS_UNTIL_PROBE;
    }

    /**
     * Writes to an idle disk, so that a stall is detected before a request needs the disk. Call it on the background thread.
     *
     * <p>It reopens its file each time, so it also notices a disk that was mounted over the folder after the node started.
     */
    void probe() throws IOException {
        try (Disk.File file = isProbeCreated ? disk.open(PROBE_FILE) : disk.create(PROBE_FILE)) {
            isProbeCreated = true;
            file.write(ByteBuffer.allocate(SECTOR_BYTES), 0);
            file.sync();
        } catch (NoSuchFileException e) {
            throw new IOException("another disk was mounted there, or files were deleted: restart the node", e);
        } catch (Disk.NoSpaceException _) {
            // A full disk is still responding, so this is not a stall.
        }
    }
}
