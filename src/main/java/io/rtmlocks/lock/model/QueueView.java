// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.List;

/**
 * The owners and the waiters of a lock.
 *
 * @param firstWaiters the first waiters, in order
 * @param firstOwners the first owners, in order; empty in {@code LOCK_WANTED}
 */
public record QueueView(
        ChannelKey channel,
        String lockName,
        int waiters,
        List<LockView.WaiterView> firstWaiters,
        @Since(13) List<LockView.OwnerView> firstOwners)
        implements Effect.Published {

    /** The maximum number of waiters, and of owners, that subscribers see. */
    public static final int WAITERS_MAX = 20;

    @Override
    public EventKind kind() {
        return EventKind.QUEUE;
    }

    @Override
    public void describe(FieldWriter out) {
        out.text("event", "lock")
                .text("eventType", "QUEUE")
                .channel(channel)
                .text("lockName", lockName)
                .list("holders", firstOwners)
                .number("waiters", waiters)
                .list("queue", firstWaiters);
    }

    /**
     * The position of one waiter in the queue; 1 is next.
     *
     * @param expectedWaitMillis how long the waiter will probably still wait, 0 without an estimate
     */
    public record WaiterPosition(
            String gateway,
            String sessionId,
            long epoch,
            long requestId,
            ChannelKey channel,
            String lockName,
            int position,
            int waiters,
            long expectedWaitMillis)
            implements Described {

        public WaiterPosition withExpectedWait(long millis) {
            return new WaiterPosition(
                    gateway, sessionId, epoch, requestId, channel, lockName, position, waiters, millis);
        }

        @Override
        public void describe(FieldWriter out) {
            out.text("event", "session")
                    .text("type", "WAITING")
                    .number("requestId", requestId)
                    .channel(channel)
                    .text("lockName", lockName)
                    .number("position", position)
                    .number("waiters", waiters)
                    .optionalNumber("expectedWaitMs", expectedWaitMillis);
        }
    }
}
