// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Search;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reports the locks, waits and bytes of some users in a table: the users with the most locks or waits, and any users that the caller names.
 */
final class UserSearch implements Search {

    private final LockTable table;
    private final Iterator<Session> sessions;
    private final Collection<String> namedUsers;
    private final Ranking<String> byLocks;
    private final Ranking<String> byWaiters;

    /** @param countMax how many users to rank by locks, and how many by waits; 0 to report only the named users, without a search */
    UserSearch(LockTable table, int countMax, Collection<String> namedUsers) {
        this.table = table;
        this.sessions = countMax == 0
                ? Collections.emptyIterator()
                : table.sessions.all().iterator();
        this.namedUsers = namedUsers;
        byLocks = new Ranking<>(countMax);
        byWaiters = new Ranking<>(countMax);
    }

    /** Ranks the users of the next batch of sessions. To count each user only once, it ranks a user only at that user's first session. */
    @Override
    public boolean searchSlice() {
        for (int visited = 0; visited < ENTRIES_PER_SLICE && sessions.hasNext(); visited++) {
            Session session = sessions.next();
            Session.Usage usage = session.usage;
            if (usage.locks + usage.waiters > 0 && usage.sessions.iterator().next() == session) {
                byLocks.offer(usage.locks, () -> usage.userId);
                byWaiters.offer(usage.waiters, () -> usage.userId);
            }
        }
        return !sessions.hasNext();
    }

    @Override
    public List<Described> entries() {
        return Stream.of(namedUsers.stream(), byLocks.stream(), byWaiters.stream())
                .flatMap(Function.identity())
                .distinct()
                .map(this::holdingsOf)
                .toList();
    }

    /** Describes a user's locks, waits and memory. The locks and waits include the leases that the user has taken on behalf of others. */
    private Described holdingsOf(String userId) {
        List<Session> own = table.sessions.ofUser(userId);
        List<Session> delegated = table.sessions.delegatedBy(userId);
        int locks = (own.isEmpty() ? 0 : own.getFirst().usage.locks)
                + delegated.stream().mapToInt(lease -> lease.ownedLocks.size()).sum();
        int waiters = (own.isEmpty() ? 0 : own.getFirst().usage.waiters)
                + delegated.stream().mapToInt(lease -> lease.waiters.size()).sum();
        long bytes = table.ledger.bytesOf(userId);
        return out -> out.text("userId", userId)
                .number("locks", locks)
                .number("waiters", waiters)
                .number("bytes", bytes);
    }
}
