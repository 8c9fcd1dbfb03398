// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

import io.rtmlocks.storage.Segment.OpenSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Preallocates the next segment and a reserve file. While either is missing, the log counts as full and this class keeps retrying.
 *
 * <p>On a full disk, part of the reserve is freed for a segment, and the rest for a snapshot, which lets the log delete old files.
 *
 * <p>Files are created by the background thread; {@link #takeSegment} belongs to the thread that writes the log.
 */
final class SpaceKeeper {
    /** Files are synced in slices, so that the log's own syncs do not wait for a large file. */
    static final int SLICE_BYTES = 1024 * 1024;

    private final LogContext log;
    private Runnable onSpace = () -> {};

    /** The segment that the log's thread has requested, or null once it has been created. */
    private volatile @Nullable Segment ordered;

    /** Whether records wait for the ordered segment. */
    private volatile boolean urgent;

    private @Nullable OpenSegment next;
    private long nextNumber;

    private @Nullable Segment created;
    private long reservedBytes;
    private boolean retrying;

    /** @param next an empty segment that exists already */
    SpaceKeeper(LogContext log, long nextNumber, @Nullable OpenSegment next) {
        this.log = log;
        this.nextNumber = nextNumber;
        this.next = next;
    }

    /**
     * Creates what is missing. Call it once, on the log's thread.
     *
     * @param whenSpace runs on that thread when a call that found no space can be repeated
     */
    void start(Runnable whenSpace) {
        onSpace = whenSpace;
        if (next == null) {
            order(0);
        } else {
            log.background(this::fill);
        }
    }

    /** The next segment, empty; null if there is none with room for these bytes yet. */
    @Nullable
    OpenSegment takeSegment(int bytes) throws IOException {
        OpenSegment taken = next;
        if (taken != null && taken.fits(bytes)) {
            next = null;
            nextNumber++;
            urgent = false;
            order(0);
            return taken;
        }
        Segment coming = ordered;
        if (coming == null || coming.bytes - LogFile.HEADER_BYTES < bytes) {
            // The empty segment that is too small is replaced: it has the same number.
            close();
            order(bytes);
        }
        urgent = true;
        return null;
    }

    /** Notes that a write found no space, and has it repeated later. */
    void retryLater() {
        log.full(true);
        log.backgroundRetry(this::fill);
    }

    /** Gives the reserve back to the disk. Returns false if that was done already. On the background thread. */
    boolean freeReserve() throws IOException {
        boolean freed = reservedBytes > 0;
        if (freed) {
            reservedBytes = 0;
            log.disk.delete(LogFile.RESERVE);
            log.disk.syncFolder();
            fillLater();
        }
        return freed;
    }

    void delete(String name) {
        log.background(() -> {
            log.disk.delete(name);
            log.disk.syncFolder();
        });
    }

    /** Closes the file that waits to be used. On the log's thread. */
    void close() throws IOException {
        if (next != null) {
            next.close();
            next = null;
        }
    }

    private void order(int bytes) {
        ordered = new Segment(nextNumber, Math.max(log.settings.segmentBytes(), LogFile.HEADER_BYTES + bytes));
        log.background(this::fill);
    }

    private void fill() throws IOException {
        try {
            if (reservedBytes == 0 && log.disk.list().contains(LogFile.RESERVE)) {
                reservedBytes = LogReader.size(log.disk, LogFile.RESERVE);
            }
            createOrdered();
            if (reservedBytes < log.settings.reserveBytes()) {
                reserve(log.settings.reserveBytes());
            }
            log.full(false);
            log.threads.commit(onSpace);
        } catch (Disk.NoSpaceException e) {
            log.full(true);
            fillLater();
            useReserve();
        }
    }

    private void createOrdered() throws IOException {
        Segment segment = ordered;
        if (segment != null && segment != created) {
            write(segment.name, new LogFile(segment.number, segment.bytes, log.owner).header(), segment.bytes);
            Disk.File file = log.disk.open(segment.name);
            created = segment;
            log.threads.commit(() -> log.run(() -> arrived(segment, file)));
        }
    }

    /** Turns up to half of the reserve into the ordered segment, if records wait for it. */
    private void useReserve() throws IOException {
        Segment segment = ordered;
        if (urgent && segment != null && 2 * (reservedBytes - segment.bytes) >= log.settings.reserveBytes()) {
            long left = reservedBytes - segment.bytes;
            freeReserve();
            try {
                createOrdered();
                reserve(left);
            } catch (Disk.NoSpaceException e) {
                // Another process took the space; fillLater() tries again.
            }
        }
    }

    private void reserve(long bytes) throws IOException {
        write(LogFile.RESERVE, ByteBuffer.allocate(0), bytes);
        reservedBytes = bytes;
    }

    private void fillLater() {
        if (!retrying) {
            retrying = true;
            log.backgroundRetry(() -> {
                retrying = false;
                fill();
            });
        }
    }

    private void arrived(Segment segment, Disk.File file) throws IOException {
        if (ordered == segment) {
            ordered = null;
            next = new OpenSegment(segment, file, log.owner, LogFile.HEADER_BYTES);
            onSpace.run();
        } else {
            file.close();
        }
    }

    /** Writes a header and zeros under a temporary name and then renames the file, so that it is never seen incomplete. */
    private void write(String name, ByteBuffer header, long bytes) throws IOException {
        String unfinished = name + LogFile.UNFINISHED;
        try (Disk.File file = log.disk.create(unfinished)) {
            long position = header.remaining();
            file.write(header, 0);
            while (position < bytes) {
                int slice = (int) Math.min(SLICE_BYTES, bytes - position);
                file.write(ByteBuffer.allocate(slice), position);
                file.sync();
                position += slice;
            }
        } catch (Disk.NoSpaceException e) {
            log.disk.delete(unfinished);
            throw e;
        }
        log.disk.rename(unfinished, name);
        log.disk.syncFolder();
    }
}
