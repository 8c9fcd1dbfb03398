// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.version.Since;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a {@link CallRecord} needs to repeat a reply. A retry brings the rest with it, so the size does not depend on the request. */
public sealed interface CallOutcome {

    static CallOutcome of(Reply reply) {
        if (reply instanceof Reply.Rejected rejected) {
            return new Refused(rejected.lockName(), rejected.rejection());
        }
        if (reply instanceof Reply.MetadataWritten written) {
            Metadata.Revision revision =
                    written.newRevisions().values().stream().findFirst().orElse(null);
            return new Written(written.totalCount(), written.majorRevision(), revision);
        }
        return reply instanceof Lease.View || reply instanceof Reply.LocksReleased ? Done.ONE : new Replied(reply);
    }

    /** A lease was extended or ended. */
    @Since(16)
    record Done() implements CallOutcome {
        private static final Done ONE = new Done();
    }

    /** @param lockName the one that stood in the way, or empty */
    @Since(16)
    record Refused(String lockName, Rejection rejection) implements CallOutcome {}

    /** @param revision that of all items that were set, null if there were none */
    @Since(16)
    record Written(int totalCount, long majorRevision, Metadata.@Nullable Revision revision) implements CallOutcome {

        public Reply toReply(Request request) {
            Map<String, Metadata.Revision> revisions = new LinkedHashMap<>();
            if (revision != null) {
                Metadata.changesOf(request).forEach(change -> revisions.put(change.key(), revision));
            }
            return new Reply.MetadataWritten(
                    request.channel(), totalCount, majorRevision, Collections.unmodifiableMap(revisions));
        }
    }

    /** Any other reply. All of them are small. */
    @Since(16)
    record Replied(Reply reply) implements CallOutcome {}

    /**
     * The call has taken a lease, which has no lock any more.
     *
     * @param lease see {@link #digestOf}
     * @param lostLockName the first lock that it has lost, rather than given up; empty for none
     * @param lossCause null for none
     */
    @Since(16)
    record LeaseEnded(int lease, boolean isCommitted, String lostLockName, LockEvent.@Nullable Cause lossCause)
            implements CallOutcome {

        /** Tells the lease from an earlier one with the same idempotency key, and from its id in another channel. */
        public static int digestOf(ChannelKey channel, String leaseId) {
            return Objects.hash(channel.type().name(), channel.name(), leaseId);
        }

        public Rejection toRejection() {
            if (isCommitted) {
                return Rejection.leaseCommitted();
            }
            return lossCause == null ? Rejection.leaseEnded("") : Rejection.leaseHasLost(lostLockName, lossCause, "");
        }
    }
}
