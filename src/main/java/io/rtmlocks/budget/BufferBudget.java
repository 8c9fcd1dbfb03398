// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The one budget for what the connections of a node hold in memory, on all ports and transports.
 *
 * <pre>
 * in use                                | what happens
 * --------------------------------------+-------------------------------------------------------------------
 * up to three quarters                  | nothing
 * more: the budget is tight             | connections that hold something are not read
 * all, or tight for half a second       | connections are closed until half is in use: those without a login
 *                                       | first, and the largest first
 * as much again waits to be closed      | connections without a login are closed as soon as they send anything
 * </pre>
 *
 * <p>The first {@value #FREE_BYTES} bytes of a connection are part of what any connection costs, so ordinary traffic never touches the
 * shared state. Thread-safe.
 */
public final class BufferBudget {

    static final int FREE_BYTES = 4 * 1024;

    private static final long TIGHT_MILLIS_MAX = 500;

    private static final Comparator<Allocation> CLOSING_ORDER = Comparator.<Allocation, Boolean>comparing(
                    allocation -> allocation.isLoggedIn)
            .thenComparingLong(allocation -> -allocation.bytes);

    private final long bytesMax;
    private final LongSupplier monotonicMillis;

    /** The allocations that exceed {@link #FREE_BYTES}. */
    private final Set<Allocation> allocations = new HashSet<>();

    private long usedBytes;
    private long tightSinceMillis;
    private volatile boolean isTight;

    /** Evicted connections free their memory only after the event loop has read all others that are ready, which can be thousands. */
    private final AtomicLong evictedBytes = new AtomicLong();

    public BufferBudget(long bytesMax, LongSupplier monotonicMillis) {
        this.bytesMax = bytesMax;
        this.monotonicMillis = monotonicMillis;
    }

    /** @param evict closes the connection soon. It is called on any thread, at most once, and must not block */
    public Allocation newAllocation(Runnable evict) {
        return new Allocation(evict);
    }

    public synchronized long usedBytes() {
        return usedBytes;
    }

    private void count(Allocation allocation, long bytes) {
        usedBytes += bytes - allocation.bytes;
        allocation.bytes = bytes;
        if (bytes == 0) {
            allocations.remove(allocation);
        } else {
            allocations.add(allocation);
        }
        boolean wasTight = isTight;
        isTight = usedBytes > bytesMax / 4 * 3;
        if (isTight && !wasTight) {
            tightSinceMillis = monotonicMillis.getAsLong();
        }
    }

    private void reclaimIfDue() {
        if (!isTight || (usedBytes <= bytesMax && monotonicMillis.getAsLong() - tightSinceMillis < TIGHT_MILLIS_MAX)) {
            return;
        }
        List<Allocation> inOrder = allocations.stream().sorted(CLOSING_ORDER).toList();
        for (int i = 0; usedBytes > bytesMax / 2; i++) {
            Allocation next = inOrder.get(i);
            next.bytesAtEviction = next.bytes;
            evictedBytes.addAndGet(next.bytes);
            next.isClosed = true;
            count(next, 0);
            next.evict.run();
        }
    }

    /** What one connection holds. Its methods are for the thread of that connection. */
    public final class Allocation {
        private final Runnable evict;
        private volatile long bytes;
        private volatile long bytesAtEviction;
        private volatile boolean isClosed;
        private boolean isLoggedIn;

        private Allocation(Runnable evict) {
            this.evict = evict;
        }

        /** The connection holds this much now. Call it from time to time while it {@link #isCounted}, even if nothing changes. */
        public void hold(long allBytes) {
            if (allBytes <= FREE_BYTES && bytes == 0) {
                return;
            }
            synchronized (BufferBudget.this) {
                if (!isClosed) {
                    count(this, Math.max(0, allBytes - FREE_BYTES));
                    reclaimIfDue();
                }
            }
        }

        public void setLoggedIn(boolean newIsLoggedIn) {
            if (isLoggedIn != newIsLoggedIn) {
                synchronized (BufferBudget.this) {
                    isLoggedIn = newIsLoggedIn;
                }
            }
        }

        boolean isCounted() {
            return bytes > 0;
        }

        boolean mayRead() {
            return !isClosed && !(isTight && isCounted());
        }

        /** Whether bytes that have been read already may be decoded. If not, the connection is to be closed. */
        boolean mayDecode() {
            return !isClosed && (isLoggedIn || evictedBytes.get() <= bytesMax);
        }

        boolean isClosed() {
            return isClosed;
        }

        /** The connection is over, and holds nothing any more. */
        public void close() {
            hold(0);
            isClosed = true;
            evictedBytes.addAndGet(-bytesAtEviction);
            bytesAtEviction = 0;
        }
    }
}
