// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.journal.EntryQueue;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockRef;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Search;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Read access for operators. It shows more detail than clients get, but its reads do not go through the log, and are not ordered with the
 * commands. A listing visits the channels in order, a slice at a time, until its page is full.
 */
public final class OperatorView {

    /** How many of the other locks that a session waits for are named. */
    private static final int AWAITED_LOCKS_MAX = 5;

    private final LockTable table;

    public OperatorView(LockTable table) {
        this.table = table;
    }

    /**
     * The filter of a list.
     *
     * @param channel only this channel, null for all
     * @param text a substring of the name of the channel, the lock, its owner, or the user who has leased it; empty for all
     * @param isLoose whether the text also matches in another letter case, in {@code CHANNEL/LOCK}, and in the names of waiters
     * @param heldOnly only locks that have an owner
     * @param after only entries after this position, null for all; the position of a channel has an empty lock name
     * @param entriesMax how many entries are returned
     */
    public record ListQuery(
            @Nullable ChannelKey channel,
            String text,
            boolean isLoose,
            boolean heldOnly,
            Selection selection,
            @Nullable LockRef after,
            int entriesMax) {

        /** The same filter for another part of the list. */
        public ListQuery forPart(@Nullable LockRef newAfter, int newEntriesMax) {
            return new ListQuery(channel, text, isLoose, heldOnly, selection, newAfter, newEntriesMax);
        }
    }

    /** An entry of a sorted list. */
    public interface Listed extends Described {
        /** The position of a channel has an empty lock name. */
        LockRef position();
    }

    /**
     * A channel in a list.
     *
     * @param seq the number of its last lock event
     * @param bytes the estimated memory of its locks and storage
     * @param usedUtcMillis its last use; 0 if it is in use, or the time is unknown
     * @param etag changes with the channel's contents, and can guard its removal
     */
    public record ChannelSummary(
            ChannelKey channel,
            int locks,
            int held,
            int waiters,
            int storageKeys,
            long seq,
            long bytes,
            long usedUtcMillis,
            String etag)
            implements Listed {

        static ChannelSummary of(Channel channel, ChannelUses uses) {
            int held = 0;
            int waiters = 0;
            for (Lock lock : channel.locks.values()) {
                held += lock.isFree() ? 0 : 1;
                waiters += lock.queue.size();
            }
            return new ChannelSummary(
                    channel.key,
                    channel.locks.size(),
                    held,
                    waiters,
                    channel.metadata.items().size(),
                    channel.seq,
                    StateBytes.of(channel),
                    uses.unusedSince(channel),
                    channel.etag());
        }

        @Override
        public LockRef position() {
            return new LockRef(channel, "");
        }

        @Override
        public void describe(FieldWriter out) {
            out.channel(channel)
                    .number("locks", locks)
                    .number("held", held)
                    .number("waiters", waiters)
                    .number("storageKeys", storageKeys)
                    .number("seq", seq)
                    .number("bytes", bytes)
                    .text("etag", etag)
                    .optionalNumber("lastUsed", usedUtcMillis);
        }
    }

    /**
     * A lock in a list.
     *
     * @param takenBy the user who took the lease, if the lock's first grant is leased; otherwise empty
     * @param creator the user who created a permanent lock; empty for a temporary one, or if the user is unknown
     * @param usedUtcMillis its last use; 0 if it is in use, or the time is unknown
     */
    public record LockSummary(
            ChannelKey channel, LockView lock, String takenBy, boolean isTemporary, String creator, long usedUtcMillis)
            implements Listed {

        /** @param nowMillis the monotonic time, null to leave out countdowns */
        static LockSummary of(Lock lock, ChannelUses uses, @Nullable Long nowMillis) {
            Grant grant = lock.firstGrant();
            return new LockSummary(
                    lock.channelKey(),
                    Views.lock(lock, null, null, nowMillis),
                    grant == null ? "" : takerOf(grant.terms),
                    lock.isTemporary(),
                    lock.isTemporary() ? "" : lock.creator,
                    uses.unusedSince(lock));
        }

        @Override
        public LockRef position() {
            return new LockRef(channel, lock.lockName());
        }

        @Override
        public void describe(FieldWriter out) {
            out.channel(channel)
                    .fieldsOf(lock)
                    .optionalText("takenBy", takenBy)
                    .optionalFlag("temporary", isTemporary)
                    .optionalText("createdBy", creator)
                    .optionalNumber("lastUsed", usedUtcMillis);
        }
    }

    /**
     * The owner or a waiter of a lock.
     *
     * @param gateway the address of the node that has the session's connection
     * @param message the message of a waiter to the owner, or an empty text
     * @param takenBy the user who asked for the lease, if this is a lease; otherwise empty
     * @param isDeadlocked whether a waiter is part of a deadlock, or blocked by one
     * @param waitsFor the first other locks of the channel that the owner waits for, or that the waiter needs too and cannot have yet
     */
    public record SessionSummary(
            String userId,
            String sessionId,
            String gateway,
            boolean online,
            long sinceUtcMillis,
            String message,
            String takenBy,
            boolean isShared,
            boolean isDeadlocked,
            List<String> waitsFor)
            implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.text("userId", userId)
                    .text("sessionId", sessionId)
                    .text("node", gateway)
                    .flag("online", online)
                    .number("since", sinceUtcMillis)
                    .optionalText("message", message)
                    .optionalText("takenBy", takenBy)
                    .optionalText("mode", isShared ? "shared" : "")
                    .optionalFlag("deadlock", isDeadlocked);
            if (!waitsFor.isEmpty()) {
                out.list(
                        "waitsFor",
                        waitsFor.stream()
                                .<Described>map(name -> lock -> lock.text("lockName", name))
                                .toList());
            }
        }
    }

    /**
     * A lock with its owner and its first waiters.
     *
     * @param owner null when the lock is free
     * @param removedInMillis the time until the free lock is removed; negative if no removal is scheduled
     * @param lastToken an upper bound on the tokens of all grants that the lock has had; 0 if unknown
     * @param queue the first waiters
     */
    public record LockDetail(
            LockSummary lock,
            @Nullable SessionSummary owner,
            long removedInMillis,
            long lastToken,
            List<SessionSummary> queue)
            implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.fieldsOf(lock);
            if (owner != null) {
                out.object("heldBy", owner);
            }
            if (removedInMillis >= 0) {
                out.number("expiresInMs", removedInMillis);
            }
            if (lastToken > 0) {
                out.number("lastToken", lastToken);
            }
            out.list("queue", queue);
        }
    }

    /** How much state one user holds, see {@link StateLedger}. */
    public record UserBytes(String userId, long bytes) {

        /** The largest first. */
        public static List<UserBytes> largest(Map<String, Long> bytesByUser, int countMax) {
            return bytesByUser.entrySet().stream()
                    .map(user -> new UserBytes(user.getKey(), user.getValue()))
                    .sorted(Comparator.comparingLong((UserBytes user) -> -user.bytes)
                            .thenComparing(UserBytes::userId))
                    .limit(countMax)
                    .toList();
        }
    }

    /** The users with the most state in this table. Users with less than {@link StateLedger#LARGE_USER_BYTES} are left out. */
    public List<UserBytes> largestUsers(int countMax) {
        return UserBytes.largest(table.ledger.largeUsers(), countMax);
    }

    public TableWalk walk() {
        return new TableWalk(table);
    }

    public int channels() {
        return table.channels.nonEmpty().size();
    }

    public int sessions() {
        return table.sessions.all().size();
    }

    public Listing channels(ListQuery query) {
        return channels(query, _ -> true);
    }

    /** The channels whose storage has an item that this user was the last to write. */
    public Listing channelsWrittenBy(String userId, ListQuery query) {
        return channels(
                query,
                channel -> channel.metadata.items().values().stream()
                        .anyMatch(item -> item.revision().author().equals(userId)));
    }

    private Listing channels(ListQuery query, Predicate<Channel> filter) {
        return new Listing(query, (channel, listing) -> {
            if (listing.text.matches(channel) && filter.test(channel) && query.selection.matches(channel, table.uses)) {
                listing.offer(new LockRef(channel.key, ""), () -> ChannelSummary.of(channel, table.uses));
            }
        });
    }

    /** Finds the locks that an operator should see first: those in a deadlock, with the longest queues, and with the longest holds. */
    public Search attention(int countMax) {
        return new AttentionSearch(table, countMax);
    }

    /** The users with the most locks, the most waits and the most state. */
    public Search busiestUsers(int countMax) {
        return new UserSearch(
                table,
                countMax,
                largestUsers(countMax).stream().map(UserBytes::userId).toList());
    }

    /** The locks, waits and state of these users. */
    public Search users(Set<String> userIds) {
        return new UserSearch(table, 0, userIds);
    }

    public Listing locks(ListQuery query) {
        return locks(query, _ -> true);
    }

    /** The locks that this user waits for when the search begins, including those for leases on behalf of others. */
    public Listing locksAwaitedBy(String userId, ListQuery query) {
        Set<Lock> awaited = sessionsOf(userId)
                .flatMap(session -> session.waiters.values().stream())
                .flatMap(waiter -> waiter.locks.stream())
                .collect(Collectors.toSet());
        return locks(query, awaited::contains);
    }

    /** The locks that this user holds when the search begins, including kept ones and leases on behalf of others. */
    public Listing locksHeldBy(String userId, ListQuery query) {
        Set<Lock> held = sessionsOf(userId)
                .flatMap(session -> session.ownedLocks.keySet().stream())
                .collect(Collectors.toSet());
        return locks(query, held::contains);
    }

    private Stream<Session> sessionsOf(String userId) {
        return Stream.concat(table.sessions.ofUser(userId).stream(), table.sessions.delegatedBy(userId).stream());
    }

    private Listing locks(ListQuery query, Predicate<Lock> filter) {
        return new Listing(query, (channel, listing) -> {
            for (Lock lock : channel.locks.values()) {
                if ((!lock.isFree() || !query.heldOnly)
                        && filter.test(lock)
                        && listing.text.matches(lock)
                        && query.selection.matches(lock, table.uses)) {
                    listing.offer(new LockRef(channel.key, lock.name()), () -> LockSummary.of(lock, table.uses, null));
                }
            }
        });
    }

    /**
     * A search for one page of a list: the first entries after {@link ListQuery#after}. It runs in slices, and the table may apply commands
     * between them.
     */
    public final class Listing implements Search {
        private final ListQuery query;
        private final TextFilter text;
        private final BiConsumer<Channel, Listing> visitor;
        private final List<Described> found = new ArrayList<>();

        /** The first entries of the channel that is being visited. Its locks come in no order, so a later one can displace them. */
        private final TreeMap<LockRef, Supplier<Described>> candidates = new TreeMap<>();

        private @Nullable ChannelKey lastVisited;

        private Listing(ListQuery query, BiConsumer<Channel, Listing> visitor) {
            this.query = query;
            this.text = new TextFilter(query.text, query.isLoose);
            this.visitor = visitor;
        }

        @Override
        public boolean searchSlice() {
            for (int visited = 0; visited < ENTRIES_PER_SLICE; ) {
                Channel channel = found.size() < query.entriesMax ? nextChannel() : null;
                if (channel == null) {
                    return true;
                }
                lastVisited = channel.key;
                visitor.accept(channel, this);
                candidates.values().forEach(entry -> found.add(entry.get()));
                candidates.clear();
                visited += 1 + channel.locks.size() + channel.metadata.items().size() + text.waitersToVisit(channel);
            }
            return false;
        }

        private @Nullable Channel nextChannel() {
            if (query.channel != null) {
                return lastVisited == null ? table.channels.getNonEmpty(query.channel) : null;
            }
            return lastVisited == null
                    ? table.channels.firstNonEmpty(query.after == null ? null : query.after.channel(), true)
                    : table.channels.firstNonEmpty(lastVisited, false);
        }

        private void offer(LockRef cursor, Supplier<Described> entry) {
            int room = query.entriesMax - found.size();
            boolean hasRoom = candidates.size() < room || candidates.higherKey(cursor) != null;
            if (hasRoom && (query.after == null || cursor.compareTo(query.after) > 0)) {
                candidates.put(cursor, entry);
            }
            if (candidates.size() > room) {
                candidates.pollLastEntry();
            }
        }

        /** The entries that have been found, in order. */
        @Override
        public List<Described> entries() {
            return List.copyOf(found);
        }
    }

    /**
     * @param nowMillis the time of the clock that the table's deadlines use
     * @return null when there is no such lock
     */
    public @Nullable LockDetail lock(ChannelKey key, String lockName, long nowMillis) {
        Lock lock = table.channels.findLock(key, lockName);
        if (lock == null) {
            return null;
        }
        Predicate<Waiter> isStuck = lock.queue.isEmpty() ? _ -> false : WaitGraph.stuckIn(lock.channel());
        List<SessionSummary> queue = lock.queue.stream()
                .limit(LockView.QUEUE_SHOWN_MAX)
                .map(waiter -> summaryOf(waiter, lock, isStuck.test(waiter)))
                .toList();
        Grant grant = lock.firstGrant();
        Deadline removal = grant == null ? lock.removal : null;
        return new LockDetail(
                LockSummary.of(lock, table.uses, nowMillis),
                grant == null ? null : summaryOf(grant),
                removal == null ? -1 : Math.max(0, removal.dueMillis() - nowMillis),
                lock.lastToken,
                queue);
    }

    /** @return the ongoing holds of a lock. If a lock is shared by very many owners, only those with the oldest grants are included */
    public List<Hold> lastingHolds(ChannelKey key, String lockName) {
        Lock lock = table.channels.findLock(key, lockName);
        return lock == null ? List.of() : Views.lastingHolds(lock.grants.visible());
    }

    /** @return the ended holds of a lock that the journal has recorded, the latest first */
    public List<Hold> recordedHolds(ChannelKey key, String lockName, int holdsMax) {
        EntryQueue entries = table.journal().entries().of(key, lockName);
        return IntStream.range(0, entries.size())
                .mapToObj(age -> entries.get(entries.size() - 1 - age).hold())
                .filter(hold -> hold.end() != null)
                .limit(holdsMax)
                .toList();
    }

    private static SessionSummary summaryOf(Grant grant) {
        Session session = grant.session;
        Stream<Lock> awaited = session.waiters.values().stream().flatMap(waiter -> waiter.locks.stream());
        return new SessionSummary(
                session.userId,
                session.id,
                session.gateway,
                grant.isOnline(),
                grant.sinceUtcMillis,
                "",
                takerOf(grant.terms),
                grant.terms.isShared(),
                false,
                namesBeside(grant.lock, awaited));
    }

    private static SessionSummary summaryOf(Waiter waiter, Lock lock, boolean isDeadlocked) {
        Session session = waiter.session;
        Stream<Lock> inTheWay = waiter.locks.stream().filter(each -> isInTheWay(each, waiter));
        return new SessionSummary(
                session.userId,
                session.id,
                session.gateway,
                session.online,
                waiter.since().utcMillis(),
                waiter.message,
                takerOf(waiter.terms),
                waiter.terms.isShared(),
                isDeadlocked,
                namesBeside(lock, inTheWay));
    }

    private static boolean isInTheWay(Lock lock, Waiter waiter) {
        boolean isBehindOthers = waiter.session.online && lock.queue.firstOnline() != waiter;
        return !waiter.isKeptFor(lock) && (isBehindOthers || !lock.hasRoom(waiter.terms.isShared()));
    }

    /** The names of the first of these locks that are other locks of the same channel. */
    private static List<String> namesBeside(Lock lock, Stream<Lock> locks) {
        return locks.filter(each -> each != lock && each.channel() == lock.channel())
                .map(Lock::name)
                .distinct()
                .limit(AWAITED_LOCKS_MAX)
                .toList();
    }

    static String takerOf(GrantTerms terms) {
        return terms.lease() == null ? "" : terms.lease().takenBy();
    }
}
