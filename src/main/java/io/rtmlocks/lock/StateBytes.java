// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.CallOutcome;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Mode;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.model.TextBytes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much heap each part of a table takes on one replica: its objects, and its encoded copies in the snapshots and logs that the
 * replica keeps in memory. {@code StateBytesTest} compares the estimates with the real heap.
 *
 * <p>The estimates decide which requests a table refuses, so all replicas must agree on them. Changing an estimate needs a new format.
 *
 * <p>With names of ordinary length, the estimates add up to these sizes:
 *
 * <pre>
 * item                                | estimate
 * ------------------------------------+-----------------------------------------------------------------------------
 * a channel with locks or storage     | 0.8 KiB
 * a lock                              | 0.4 KiB, and 0.7 KiB more for each grant
 * a waiter                            | 1 KiB
 * a session                           | 2 KiB in each shard to which it has sent a request other than subscribe,
 *                                     |   until it leaves the shard, or until session.rememberedMs after its end
 * a cached reply                      | 0.5 KiB or more; it is evicted instead of causing a refusal
 * a hold in the journal               | 1.5 KiB
 * an item of storage                  | 0.3 KiB, and 5 bytes for each character; 14 if the text goes beyond Latin-1
 * a request of the HTTP API           | 0.4 KiB, or 1 KiB if it was refused; these have a budget of their own
 * </pre>
 *
 * <p>A lock counts for the user who created it, and an item of storage for its last author, until it is removed. A burst of requests can
 * overshoot a user's share by up to an eighth of the budget. A node that starts with more stored data than its budget allows still loads
 * all the data, and refuses additions until enough has been removed. Loading a shard briefly takes up to twice its estimate.
 */
public final class StateBytes {

    static final int DEADLINE = 180;
    static final int SESSION = 1_500;

    private static final int ACCOUNT = 130;
    private static final int CHANNEL = 750;
    private static final int LOCK = 350;
    private static final int GRANT = 540;
    private static final int WAITER = 700;
    private static final int ITEM = 290;
    private static final int CACHED_REPLY = 400;
    private static final int CALL_RECORD = 270;
    private static final int DROPPED_REPLIES = 90;
    private static final int STRING = 48;
    private static final int OBJECT = 80;
    private static final int NUMBER = 24;

    private StateBytes() {}

    /** Estimates the size of any value from the fields that it describes. */
    public static long of(Described value) {
        FieldSizes sizes = new FieldSizes();
        return sizes.object("", value).bytes;
    }

    /** Roughly how much a command adds to a table if it succeeds. Only leaders use this estimate, so changing it needs no new format. */
    public static long growthOf(Command command) {
        if (!(command instanceof Command.ClientRequest client)) {
            return command instanceof Command.SessionOnline ? SESSION : 0;
        }
        Request request = client.request();
        if (request instanceof Request.WriteMetadata || request.commit() != null) {
            return growthOf(Metadata.changesOf(request));
        }
        int locks = Math.max(1, request.lockNames().size());
        return request.operation().needsSpace()
                ? locks * (LOCK + WAITER + locks * TextBytes.of(request.lockName()))
                : 0;
    }

    private static long growthOf(List<Metadata.Change> changes) {
        return changes.stream()
                .mapToLong(change -> ITEM
                        + (long) TextBytes.LATIN_CHAR
                                * (change.key().length() + change.value().length()))
                .sum();
    }

    static long account(String userId) {
        return ACCOUNT + TextBytes.of(userId);
    }

    static long channel(ChannelKey key) {
        return CHANNEL + TextBytes.of(key.name());
    }

    /** A channel with its locks and storage, but without grants and waits. */
    static long of(Channel channel) {
        long locks = channel.locks.values().stream().mapToLong(StateBytes::of).sum();
        long items = channel.metadata.items().entrySet().stream()
                .mapToLong(each -> item(each.getKey(), each.getValue()))
                .sum();
        return channel(channel.key) + locks + items;
    }

    static long of(Lock lock) {
        return lock(lock.name(), lock.creator);
    }

    static long lock(String name, String creator) {
        return LOCK + TextBytes.of(name) + TextBytes.of(creator);
    }

    static long of(Session session) {
        return SESSION + TextBytes.of(session.id) + TextBytes.of(session.userId);
    }

    static long of(DroppedReplies.Entry entry) {
        return DROPPED_REPLIES + TextBytes.of(entry.sessionId()) + TextBytes.of(entry.userId());
    }

    static long of(Grant grant) {
        return GRANT
                + TextBytes.of(grant.session.id)
                + TextBytes.of(grant.lock.channelKey().name())
                + TextBytes.of(grant.lock.name())
                + of(grant.terms)
                + of(grant.acquireReply);
    }

    /** The size of a reply that is stored outside the reply cache, with a grant or for an offline session; 0 for null. */
    static long of(@Nullable StampedReply kept) {
        return kept == null ? 0 : cachedReply(kept.reply(), kept.reply().lockName());
    }

    /** A waiter counts once for each of its locks, because a snapshot repeats the whole waiter, with its list of locks, in each queue. */
    static long of(Waiter waiter) {
        long bytes = WAITER + TextBytes.of(waiter.session.id) + optional(waiter.message) + of(waiter.terms);
        if (waiter.hasList) {
            bytes += waiter.locks.stream()
                    .mapToLong(lock -> Integer.BYTES + TextBytes.of(lock.name()))
                    .sum();
        }
        return bytes * waiter.locks.size();
    }

    private static long of(GrantTerms terms) {
        return optional(terms.note())
                + (terms.profile() == null ? 0 : of(terms.profile()))
                + (terms.lease() == null ? 0 : of(terms.lease()));
    }

    private static long of(Lease lease) {
        return OBJECT + optional(lease.id()) + optional(lease.takenBy()) + optional(lease.ref());
    }

    static long of(CallRecord record) {
        long bytes = CALL_RECORD + TextBytes.of(record.id()) + TextBytes.of(record.userId());
        return bytes
                + switch (record.outcome()) {
                    case CallOutcome.Refused refused -> {
                        Rejection.Detail detail = refused.rejection().detail();
                        yield optional(refused.lockName())
                                + optional(refused.rejection().reason())
                                + (detail == null ? 0 : of(detail));
                    }
                    case CallOutcome.Replied replied -> of(replied.reply());
                    case CallOutcome.Written written when written.revision() != null -> of(written.revision());
                    case CallOutcome.LeaseEnded ended -> optional(ended.lostLockName());
                    default -> 0;
                };
    }

    /** The overhead of each user's account in {@link CallRecords}. */
    static long callAccount(String userId) {
        return 2 * ACCOUNT + TextBytes.of(userId);
    }

    static long of(TakeOver takeOver) {
        return OBJECT + optional(takeOver.reason);
    }

    static long of(HoldRemainder remainder) {
        return OBJECT + optional(remainder.userId);
    }

    static long item(String key, Metadata.Item item) {
        return item(key, item.value(), item.revision().author());
    }

    static long item(String key, String value, String author) {
        return ITEM + TextBytes.of(key) + TextBytes.of(value) + TextBytes.of(author);
    }

    /** Nearly all replies are grants or releases, so their size is computed directly, without visiting their fields. */
    static long cachedReply(Reply reply, String lockName) {
        long bytes = CACHED_REPLY + TextBytes.of(reply.channel().name()) + TextBytes.of(lockName);
        if (reply instanceof Reply.Granted granted) {
            boolean isPlain =
                    granted.mode() == Mode.EXCLUSIVE && granted.keptMillis() == 0 && granted.endsInMillis() == 0;
            return bytes + TextBytes.of(granted.owner()) + (isPlain ? 0 : 2 * OBJECT);
        }
        return reply instanceof Reply.Released ? bytes : bytes + of(reply);
    }

    private static long optional(@Nullable String text) {
        return text == null || text.isEmpty() ? 0 : STRING + TextBytes.of(text);
    }

    private static final class FieldSizes implements Described.FieldWriter {
        private long bytes;

        private FieldSizes add(long fieldBytes) {
            bytes += fieldBytes;
            return this;
        }

        @Override
        public FieldSizes text(String name, String value) {
            return add(STRING + TextBytes.of(value));
        }

        @Override
        public FieldSizes number(String name, long value) {
            return add(NUMBER);
        }

        @Override
        public FieldSizes flag(String name, boolean value) {
            return add(Long.BYTES);
        }

        @Override
        public FieldSizes object(String name, Described value) {
            value.describe(this);
            return add(OBJECT);
        }

        @Override
        public FieldSizes list(String name, Collection<? extends Described> values) {
            values.forEach(value -> object(name, value));
            return add(OBJECT);
        }

        @Override
        public FieldSizes map(String name, Map<String, ? extends Described> values) {
            values.forEach((key, value) -> text(name, key).object(name, value));
            return add(OBJECT);
        }
    }
}
