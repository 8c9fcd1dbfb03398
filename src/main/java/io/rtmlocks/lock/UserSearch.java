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

/** Says what users have in a table: those who own the most locks or wait for the most, and those who are named. */
final class UserSearch implements Search {

    private final LockTable table;
    private final Iterator<Session> sessions;
    private final Collection<String> namedUsers;
    private final Ranking<String> byLocks;
    private final Ranking<String> byWaiters;

    /** @param countMax how many users to find for each of the two; 0 for only the named ones, which needs no search */
    UserSearch(LockTable table, int countMax, Collection<String> namedUsers) {
        this.table = table;
        this.sessions = countMax == 0
                ? Collections.emptyIterator()
                : table.sessions.all().iterator();
        this.namedUsers = namedUsers;
        byLocks = new Ranking<>(countMax);
        byWaiters = new Ranking<>(countMax);
    }

    /** Counts each user at the first session. */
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

    /** Includes the leases that the user has taken for others. */
    private Described holdingsOf(String userId) {
        List<Session> own = table.sessions.ofUser(userId);
        List<Session> delegated = table.sessions.delegatedBy(userId);
        int locks = (own.isEmpty() ? 0 : own.get(0).usage.locks)
                + delegated.stream().mapToInt(lease -> lease.ownedLocks.size()).sum();
        int waiters = (own.isEmpty() ? 0 : own.get(0).usage.waiters)
                + delegated.stream().mapToInt(lease -> lease.waiters.size()).sum();
        long bytes = table.ledger.bytesOf(userId);
        return out -> out.text("userId", userId)
                .number("locks", locks)
                .number("waiters", waiters)
                .number("bytes", bytes);
    }
}
