// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Read access for operators: more detail than clients get, and not ordered with the commands. Every list visits all
 * entries but returns a bounded number.
 */
public final class OperatorView {

    private static final Comparator<ChannelSummary> BY_CHANNEL = Comparator.comparing(ChannelSummary::cursor);
    private static final Comparator<LockSummary> BY_LOCK = Comparator.comparing(LockSummary::cursor);

    private final LockTable table;

    public OperatorView(LockTable table) {
        this.table = table;
    }

    /**
     * A position in a list, which is ordered by the channel's name and type, then by the lock's name.
     *
     * @param lockName empty for a channel
     */
    public record Cursor(ChannelKey channel, String lockName) implements Comparable<Cursor> {
        @Override
        public int compareTo(Cursor other) {
            int byName = channel.name().compareTo(other.channel.name());
            int byType = byName != 0 ? byName : channel.type().compareTo(other.channel.type());
            return byType != 0 ? byType : lockName.compareTo(other.lockName);
        }
    }

    /**
     * The filter of a list.
     *
     * @param channel only this channel, null for all
     * @param text part of the name of the channel, of the lock or of its owner; empty for all
     * @param heldOnly only locks that have an owner
     * @param after only entries after this position, null for all
     * @param entriesMax how many entries are returned
     */
    public record ListQuery(
            @Nullable ChannelKey channel,
            String text,
            boolean heldOnly,
            @Nullable Cursor after,
            int entriesMax) {

        private boolean isAfterCursor(Cursor cursor) {
            return after == null || cursor.compareTo(after) > 0;
        }
    }

    /** A channel in a list; {@code seq} is the number of its last lock event. */
    public record ChannelSummary(ChannelKey channel, int locks, int held, int waiters, long seq) implements Described {
        Cursor cursor() {
            return new Cursor(channel, "");
        }

        @Override
        public void describe(FieldWriter out) {
            out.channel(channel)
                    .number("locks", locks)
                    .number("held", held)
                    .number("waiters", waiters)
                    .number("seq", seq);
        }
    }

    /** A lock in a list. */
    public record LockSummary(ChannelKey channel, LockView lock) implements Described {
        Cursor cursor() {
            return new Cursor(channel, lock.lockName());
        }

        @Override
        public void describe(FieldWriter out) {
            out.channel(channel).fieldsOf(lock);
        }
    }

    /**
     * The owner or a waiter of a lock.
     *
     * @param gateway the address of the node that has the session's connection
     * @param message what a waiter says to the owner, or an empty text
     */
    public record SessionSummary(
            String userId, String sessionId, String gateway, boolean online, long sinceUtcMillis, String message)
            implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.text("userId", userId)
                    .text("sessionId", sessionId)
                    .text("node", gateway)
                    .flag("online", online)
                    .number("since", sinceUtcMillis)
                    .optionalText("message", message);
        }
    }

    /**
     * A lock with its owner and its first waiters.
     *
     * @param owner null when the lock is free
     * @param removedInMillis when the free lock is removed, negative if that is not planned
     * @param queue the first waiters
     */
    public record LockDetail(
            LockSummary lock, @Nullable SessionSummary owner, long removedInMillis, List<SessionSummary> queue)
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
            out.list("queue", queue);
        }
    }

    public int channels() {
        return table.channels.nonEmpty().size();
    }

    public int sessions() {
        return table.sessions.size();
    }

    public List<ChannelSummary> channels(ListQuery query) {
        FirstEntries<ChannelSummary> page = new FirstEntries<>(BY_CHANNEL, query.entriesMax);
        for (Channel channel : candidates(query)) {
            if (channel.key.name().contains(query.text) && query.isAfterCursor(new Cursor(channel.key, ""))) {
                page.add(summary(channel));
            }
        }
        return page.sorted();
    }

    private static ChannelSummary summary(Channel channel) {
        int held = 0;
        int waiters = 0;
        for (Lock lock : channel.locks.values()) {
            held += lock.owner() == null ? 0 : 1;
            waiters += lock.queue.size();
        }
        return new ChannelSummary(channel.key, channel.locks.size(), held, waiters, channel.seq);
    }

    public List<LockSummary> locks(ListQuery query) {
        FirstEntries<LockSummary> page = new FirstEntries<>(BY_LOCK, query.entriesMax);
        Predicate<Lock> matches = lock -> (lock.owner() != null || !query.heldOnly) && matchesText(lock, query.text);
        for (Channel channel : candidates(query)) {
            for (Lock lock : channel.locks.values()) {
                if (matches.test(lock) && query.isAfterCursor(new Cursor(channel.key, lock.name()))) {
                    page.add(new LockSummary(channel.key, LockView.of(lock, null, null, null)));
                }
            }
        }
        return page.sorted();
    }

    private static boolean matchesText(Lock lock, String text) {
        return text.isEmpty()
                || lock.channelKey().name().contains(text)
                || lock.name().contains(text)
                || lock.owners.toList().stream().anyMatch(owner -> owner.session.userId.contains(text));
    }

    private Collection<Channel> candidates(ListQuery query) {
        if (query.channel == null) {
            return table.channels.nonEmpty();
        }
        Channel channel = table.channels.getNonEmpty(query.channel);
        return channel == null ? List.of() : List.of(channel);
    }

    /**
     * @param nowMillis the time of the clock that the table's deadlines use
     * @return null when there is no such lock
     */
    public @Nullable LockDetail lock(ChannelKey key, String lockName, long nowMillis) {
        Channel channel = table.channels.getNonEmpty(key);
        Lock lock = channel == null ? null : channel.locks.get(lockName);
        if (lock == null) {
            return null;
        }
        List<SessionSummary> queue = new ArrayList<>();
        for (Waiter waiter : lock.queue) {
            if (queue.size() == LockView.QUEUE_SHOWN_MAX) {
                break;
            }
            queue.add(sessionSummary(waiter.session, waiter.session.online, waiter.sinceUtcMillis, waiter.message));
        }
        LockView view = LockView.of(lock, null, null, nowMillis);
        Owner owner = lock.owner();
        Deadline removal = owner == null ? lock.removal : null;
        return new LockDetail(
                new LockSummary(key, view),
                owner == null ? null : sessionSummary(owner.session, owner.isOnline(), owner.sinceUtcMillis, ""),
                removal == null ? -1 : Math.max(0, removal.dueMillis() - nowMillis),
                queue);
    }

    private static SessionSummary sessionSummary(Session session, boolean online, long sinceUtcMillis, String message) {
        return new SessionSummary(session.userId, session.id, session.gateway, online, sinceUtcMillis, message);
    }

    /** Keeps the first entries of an order without sorting all. */
    private static final class FirstEntries<T> {
        private final Comparator<T> order;
        private final int entriesMax;
        private final PriorityQueue<T> entries;

        FirstEntries(Comparator<T> order, int entriesMax) {
            this.order = order;
            this.entriesMax = entriesMax;
            this.entries = new PriorityQueue<>(order.reversed());
        }

        void add(T entry) {
            entries.add(entry);
            if (entries.size() > entriesMax) {
                entries.remove();
            }
        }

        List<T> sorted() {
            return entries.stream().sorted(order).toList();
        }
    }
}
