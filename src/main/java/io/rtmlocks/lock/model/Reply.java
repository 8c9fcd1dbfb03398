// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a request. It has the fields that protocol/README.md lists for the operation: the channel, the lock that the request named,
 * and any fields that are specific to the kind of reply.
 */
public sealed interface Reply extends Described {

    ChannelKey channel();

    /** @return the lock that the request named, or an empty string */
    default String lockName() {
        return "";
    }

    /** @return the rejection, null when the request succeeded */
    default @Nullable Rejection rejection() {
        return null;
    }

    /** @return how much the reply counts towards the limit of cached replies */
    default int cacheWeight() {
        return 1;
    }

    @Override
    default void describe(FieldWriter out) {
        describeResult(out.channel(channel()).optionalText("lockName", lockName()));
    }

    /** Writes the fields that only this reply has. */
    default void describeResult(FieldWriter out) {}

    record LockSet(ChannelKey channel, String lockName, int ttlSeconds) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("ttl", ttlSeconds);
        }
    }

    /**
     * @param isWanted whether the request renewed a lock for which others are waiting
     * @param keptMillis how long the lock stays taken even if the session ends; 0 if the grant ends with the session
     * @param mode null if the table's format is older than 14. Such a table does not report {@code endsInMillis} either
     * @param endsInMillis the latest end of the grant, set by a maximum hold time or a take-over; 0 for none
     * @param previousToken an upper bound for the tokens of all earlier grants of the lock; 0 if none is known
     * @param isFixed whether the maximum hold time is a deadline that the owner cannot restart by renewing
     */
    record Granted(
            ChannelKey channel,
            String lockName,
            String owner,
            int ttlSeconds,
            long fencingToken,
            long waitedMillis,
            boolean isWanted,
            @Since(13) long keptMillis,
            @Since(14) @Nullable Mode mode,
            @Since(14) long endsInMillis,
            @Since(15) long previousToken,
            @Since(15) boolean isFixed)
            implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.text("owner", owner)
                    .number("ttl", ttlSeconds)
                    .number("fencingToken", fencingToken)
                    .number("waitedMs", waitedMillis)
                    .optionalFlag("wanted", isWanted)
                    .optionalNumber("keptMs", keptMillis);
            Mode.write(out, mode).optionalNumber("endsInMs", endsInMillis);
            LockLimits.writeFixed(out.optionalNumber("previousToken", previousToken), isFixed);
        }
    }

    /** The reply to a request for a list of locks. */
    record LocksGranted(
            ChannelKey channel,
            String owner,
            List<GrantedLock> locks,
            long waitedMillis,
            @Since(14) @Nullable Mode mode)
            implements Reply {
        @Override
        public int cacheWeight() {
            return locks.size();
        }

        @Override
        public void describeResult(FieldWriter out) {
            Mode.write(out.text("owner", owner).list("locks", locks).number("waitedMs", waitedMillis), mode);
        }
    }

    /** A lock of {@link LocksGranted}. */
    record GrantedLock(
            String lockName,
            long fencingToken,
            int ttlSeconds,
            @Since(13) long keptMillis,
            @Since(14) long endsInMillis,
            @Since(15) long previousToken,
            @Since(15) boolean isFixed)
            implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.text("lockName", lockName)
                    .number("fencingToken", fencingToken)
                    .number("ttl", ttlSeconds)
                    .optionalNumber("keptMs", keptMillis)
                    .optionalNumber("endsInMs", endsInMillis);
            LockLimits.writeFixed(out.optionalNumber("previousToken", previousToken), isFixed);
        }
    }

    /** A reply that describes a {@link Lease}. */
    sealed interface OfLease extends Reply permits Lease.View {}

    /** The reply to a read of the journal. */
    sealed interface OfJournal extends Reply permits JournalPage {}

    /** All locks of a list were released. */
    record LocksReleased(ChannelKey channel) implements Reply {}

    record Cancelled(ChannelKey channel, String lockName, boolean cancelled) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.flag("cancelled", cancelled);
        }
    }

    /** The reply to {@code askForLock}: the waiter's message will be passed on to the owner. */
    record Asked(ChannelKey channel, String lockName) implements Reply {}

    @Since(14)
    record WaitChanged(ChannelKey channel, String lockName) implements Reply {}

    record Released(ChannelKey channel, String lockName) implements Reply {}

    /**
     * @param owner the user who lost the lock; if several did, the first of them
     * @param holderCount how many owners lost the lock. Only operators see this number
     */
    record Revoked(ChannelKey channel, String lockName, String owner, int holderCount) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.text("owner", owner);
        }
    }

    record Removed(ChannelKey channel, String lockName) implements Reply {}

    @Since(22)
    record ChannelRemoved(ChannelKey channel, int lockCount, int keyCount) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("removedLocks", lockCount).number("removedKeys", keyCount);
        }
    }

    /** The user owns the moderated lock, through this request or an earlier one. */
    @Since(22)
    record Admitted(ChannelKey channel, String lockName, String owner, long fencingToken) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.text("owner", owner).number("fencingToken", fencingToken);
        }
    }

    /** @param position as in {@link Request.MoveWaiter} */
    @Since(22)
    record Moved(ChannelKey channel, String lockName, int position) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("position", position);
        }
    }

    @Since(22)
    record Dropped(ChannelKey channel, String lockName, int waitCount) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("dropped", waitCount);
        }
    }

    record LockList(ChannelKey channel, long seq, List<LockView> locks) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("totalLocks", locks.size()).list("locks", locks).number("seq", seq);
        }
    }

    /** The storage was written; {@code newRevisions} has the new revision of each written key. */
    record MetadataWritten(
            ChannelKey channel, int totalCount, long majorRevision, Map<String, Metadata.Revision> newRevisions)
            implements Reply {
        @Override
        public int cacheWeight() {
            return 1 + newRevisions.size();
        }

        @Override
        public void describeResult(FieldWriter out) {
            out.number("totalCount", totalCount)
                    .number("majorRevision", majorRevision)
                    .map("metadata", newRevisions);
        }
    }

    /** All items of the storage. */
    record MetadataItems(ChannelKey channel, int totalCount, long majorRevision, Map<String, Metadata.Item> items)
            implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("totalCount", totalCount)
                    .number("majorRevision", majorRevision)
                    .map("metadata", items);
        }
    }

    record Subscribed(ChannelKey channel, long seq) implements Reply {
        @Override
        public void describeResult(FieldWriter out) {
            out.number("seq", seq);
        }
    }

    record Unsubscribed(ChannelKey channel) implements Reply {}

    /** @param lockName the lock that the request named, or an empty string */
    record Rejected(Operation operation, ChannelKey channel, String lockName, Rejection rejection) implements Reply {

        public static Rejected of(Request request, Rejection rejection) {
            return new Rejected(request.operation(), request.channel(), request.lockName(), rejection);
        }

        @Override
        public void describe(FieldWriter out) {
            out.text("operation", operation.failureName()).text("reason", rejection.reason());
            Reply.super.describe(out);
        }

        @Override
        public void describeResult(FieldWriter out) {
            if (rejection.detail() != null) {
                out.object("detail", rejection.detail());
            }
        }
    }
}
