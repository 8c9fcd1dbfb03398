// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.OperatorView.LockSummary;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Search;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the locks that an operator should see first: those in a deadlock, with the longest queues, and with the longest holds. Holds that
 * somebody waits for have a list of their own, so that harmless long holds cannot displace them. A queue is normal for a moderated lock,
 * so it is no reason to list one.
 */
final class AttentionSearch implements Search {

    private final ChannelUses uses;
    private final Iterator<Channel> channels;
    private final Ranking<Described> deadlocks;
    private final Ranking<Described> queues;
    private final Ranking<Described> contended;
    private final Ranking<Described> holds;

    /** @param countMax the maximum number of entries in each list */
    AttentionSearch(LockTable table, int countMax) {
        uses = table.uses;
        channels = table.channels.nonEmpty().iterator();
        deadlocks = new Ranking<>(countMax);
        queues = new Ranking<>(countMax);
        contended = new Ranking<>(countMax);
        holds = new Ranking<>(countMax);
    }

    @Override
    public boolean searchSlice() {
        for (int visited = 0; visited < ENTRIES_PER_SLICE && channels.hasNext(); ) {
            Channel channel = channels.next();
            Predicate<Waiter> isStuck = WaitGraph.stuckIn(channel);
            channel.locks.values().forEach(lock -> offer(lock, isStuck));
            visited += 1 + channel.locks.size();
        }
        return !channels.hasNext();
    }

    private void offer(Lock lock, Predicate<Waiter> isStuck) {
        Grant grant = lock.firstGrant();
        if (grant != null) {
            holds.offer(-grant.sinceUtcMillis, entry("holds", lock));
        }
        if (lock.limits.isModerated()) {
            return;
        }
        if (grant != null && !lock.queue.isEmpty()) {
            contended.offer(-grant.sinceUtcMillis, entry("contended", lock));
        }
        if (!lock.queue.isEmpty()) {
            queues.offer(lock.queue.size(), entry("queues", lock));
            if (lock.queue.stream().limit(LockView.QUEUE_SHOWN_MAX).anyMatch(isStuck)) {
                deadlocks.offer(lock.queue.size(), entry("deadlocks", lock));
            }
        }
    }

    private Supplier<Described> entry(String list, Lock lock) {
        return () -> {
            LockSummary summary = LockSummary.of(lock, uses, null);
            return out -> out.text("list", list).fieldsOf(summary);
        };
    }

    /** The field {@code list} of each entry says which list it belongs to. */
    @Override
    public List<Described> entries() {
        return Stream.of(deadlocks.stream(), queues.stream(), contended.stream(), holds.stream())
                .flatMap(Function.identity())
                .toList();
    }
}
