// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory budget for the buffers of all connections of a node, on all ports and transports.
 *
 * <pre>
 * memory in use                         | what happens
 * --------------------------------------+-----------------------------------------------------------------------
 * up to three quarters of the budget    | nothing
 * more, so that the budget is "tight"   | reading is paused for connections that use a part of the budget
 * more than the whole budget, or the    | connections are evicted until only half of the budget is in use: first
 * budget was tight for half a second    | those without a login, and within each group the largest first
 * evicted connections that are not yet  | connections without a login are closed as soon as they send anything
 * closed use more than the whole budget |
 * </pre>
 *
 * <p>The first {@value #FREE_BYTES} bytes of each connection are not counted, because they are part of a connection's fixed cost. Ordinary
 * traffic therefore never touches the shared state. Thread-safe.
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

    /**
     * The memory of connections that have been evicted but not yet closed. They are closed only after the event loop has read from all
     * other connections that are ready, and there can be thousands of those.
     */
    private final AtomicLong evictedBytes = new AtomicLong();

    public BufferBudget(long bytesMax, LongSupplier monotonicMillis) {
        this.bytesMax = bytesMax;
        this.monotonicMillis = monotonicMillis;
    }

    /** @param evict schedules the closing of the connection. It is called at most once, on any thread, and must not block */
    public Allocation newAllocation(Runnable evict) {
        return new Allocation(evict);
    }

    public synchronized long usedBytes() {
        return usedBytes;
    }

    public boolean isHalfFull() {
        return usedBytes() > bytesMax / 2;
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

    /** The buffer memory of one connection. Call its methods only on the thread of that connection. */
    public final class Allocation {
        private final Runnable evict;
        private volatile long bytes;
        private volatile long bytesAtEviction;
        private volatile boolean isClosed;
        private boolean isLoggedIn;

        private Allocation(Runnable evict) {
            this.evict = evict;
        }

        /**
         * Reports how much memory the connection uses now. Call it periodically while {@link #isCounted} is true, even if the amount is
         * unchanged.
         */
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

        boolean isLoggedIn() {
            return isLoggedIn;
        }

        boolean isCounted() {
            return bytes > 0;
        }

        boolean mayRead() {
            return !isClosed && !(isTight && isCounted());
        }

        /** Whether bytes that have already been read may be decoded. If not, the caller must close the connection. */
        boolean mayDecode() {
            return !isClosed && (isLoggedIn || evictedBytes.get() <= bytesMax);
        }

        boolean isClosed() {
            return isClosed;
        }

        /** Frees the allocation when the connection has ended. */
        public void close() {
            hold(0);
            isClosed = true;
            evictedBytes.addAndGet(-bytesAtEviction);
            bytesAtEviction = 0;
        }
    }
}
