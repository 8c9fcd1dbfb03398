// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Read access for operators: more detail than clients get, and not ordered with the commands. Every list visits all
 * entries but returns a bounded number.
 */
public final class OperatorView {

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
            int entriesMax) {}

    /** A channel in a list; {@code seq} is the number of its last lock event. */
    public record ChannelSummary(ChannelKey channel, int locks, int held, int waiters, long seq) implements Described {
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
        @Override
        public void describe(FieldWriter out) {
            out.channel(channel).fieldsOf(lock);
        }
    }

    /**
     * The owner or a waiter of a lock.
     *
     * @param gateway the address of the node that has the session's connection
     * @param message the message of a waiter to the owner, or an empty text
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
        return table.sessions.all().size();
    }

    public List<ChannelSummary> channels(ListQuery query) {
        Stream<Channel> matching =
                candidates(query).filter(channel -> channel.key.name().contains(query.text));
        return page(matching, channel -> new Cursor(channel.key, ""), query)
                .map(OperatorView::summary)
                .toList();
    }

    private static ChannelSummary summary(Channel channel) {
        LockTable.Counts counts = LockTable.Counts.of(List.of(channel));
        return new ChannelSummary(channel.key, counts.locks(), counts.held(), counts.waiters(), channel.seq);
    }

    public List<LockSummary> locks(ListQuery query) {
        Stream<Lock> matching = candidates(query)
                .flatMap(channel -> channel.locks.values().stream())
                .filter(lock -> (lock.owner() != null || !query.heldOnly) && matchesText(lock, query.text));
        return page(matching, lock -> new Cursor(lock.channelKey(), lock.name()), query)
                .map(lock -> new LockSummary(lock.channelKey(), LockView.of(lock, null, null, null)))
                .toList();
    }

    /** The first entries after the cursor of the query, in order. Does not sort all entries. */
    private static <T> Stream<T> page(Stream<T> entries, Function<T, Cursor> cursorOf, ListQuery query) {
        TreeMap<Cursor, T> first = new TreeMap<>();
        entries.forEach(entry -> {
            Cursor cursor = cursorOf.apply(entry);
            if (query.after == null || cursor.compareTo(query.after) > 0) {
                first.put(cursor, entry);
            }
            if (first.size() > query.entriesMax) {
                first.pollLastEntry();
            }
        });
        return first.values().stream();
    }

    private static boolean matchesText(Lock lock, String text) {
        return text.isEmpty()
                || lock.channelKey().name().contains(text)
                || lock.name().contains(text)
                || lock.owners.toList().stream().anyMatch(owner -> owner.session.userId.contains(text));
    }

    private Stream<Channel> candidates(ListQuery query) {
        return query.channel == null
                ? table.channels.nonEmpty().stream()
                : Stream.ofNullable(table.channels.getNonEmpty(query.channel));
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
        List<SessionSummary> queue = lock.queue.stream()
                .limit(LockView.QUEUE_SHOWN_MAX)
                .map(each -> sessionSummary(each.session, each.session.online, each.since.utcMillis(), each.message))
                .toList();
        Owner owner = lock.owner();
        Deadline removal = owner == null ? lock.removal : null;
        return new LockDetail(
                new LockSummary(key, LockView.of(lock, null, null, nowMillis)),
                owner == null ? null : sessionSummary(owner.session, owner.isOnline(), owner.sinceUtcMillis, ""),
                removal == null ? -1 : Math.max(0, removal.dueMillis() - nowMillis),
                queue);
    }

    private static SessionSummary sessionSummary(Session session, boolean online, long sinceUtcMillis, String message) {
        return new SessionSummary(session.userId, session.id, session.gateway, online, sinceUtcMillis, message);
    }
}
