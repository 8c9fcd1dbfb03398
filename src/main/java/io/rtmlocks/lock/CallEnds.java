// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.CallOutcome;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finishes the HTTP API calls ({@link Call}) that one command affects: the calls that the command answers, and the calls whose leases lose
 * a lock. The outcome of each finished call is stored as a {@link CallRecord}. At the end of the command, a call's session is removed if it
 * has no locks or waits left.
 */
final class CallEnds {

    private final ApplyContext context;
    private final Set<Session> changed = new LinkedHashSet<>();
    private final Map<Session, EndedGrant> endedGrants = new LinkedHashMap<>();
    private final Set<Session> committed = new HashSet<>();

    /** The sessions of a commit and of its lease, if their records are to outlast the usual time, with that longer time. */
    private final Map<Session, Long> keepMillisBySession = new HashMap<>();

    private record EndedGrant(ChannelKey channel, Lease lease, long requestId) {}

    CallEnds(ApplyContext context) {
        this.context = context;
    }

    /**
     * Sends the reply to all attempts of a call, and records the outcome for later retries. A call that has taken a lease is not recorded
     * until the lease ends.
     *
     * @param senderId the user who sent the request
     */
    void reply(Session session, long requestId, String senderId, Reply reply) {
        StampedReply stamped = context.stamp(reply);
        Set<String> gateways = new LinkedHashSet<>(List.of(session.gateway));
        session.otherAttempts.forEach(attempt -> gateways.add(attempt.gateway()));
        gateways.forEach(gateway -> context.send(gateway, session, requestId, stamped));
        context.sessions.goOffline(session, context);
        if (session.ownedLocks.isEmpty()) {
            boolean isExtension = reply instanceof Lease.View;
            boolean isBrief =
                    !hasKey(session) || (isExtension && isBudgeted() && !context.callRecords.hasMarginFor(senderId));
            record(session, requestId, isBrief ? "" : senderId, CallOutcome.of(reply));
            changed.add(session);
        }
    }

    /**
     * Notes that a call has lost a grant, so that {@link #finish} can check whether the call is over.
     *
     * @param grant either part of the call's lease, or a lock that was kept for the user after the lease had ended
     */
    void onGrantEnded(Grant grant) {
        changed.add(grant.session);
        Lease lease = grant.terms.lease();
        if (lease != null) {
            endedGrants.put(grant.session, new EndedGrant(grant.lock.channelKey(), lease, grant.acquireId));
        }
    }

    /**
     * Lets the records of a commit and of its lease last as long as the lease would have, if the commit succeeds. A caller that repeats
     * the commit within that time must not conclude that the lease has expired.
     */
    void beforeCommit(Session caller, Session holder, long leftMillis) {
        if (context.knows(FormatVersion.LASTING_COMMITS)
                && leftMillis > Call.WITH_KEY_MILLIS
                && context.callRecords.hasRoomForOptionalRecord(caller.userId)) {
            keepMillisBySession.put(caller, leftMillis);
            keepMillisBySession.put(holder, leftMillis);
        }
    }

    void onCommitted(Session holder) {
        committed.add(holder);
    }

    void finish() {
        context.callRecords.tableBytesAtLastFinish = context.ledger.bytes();
        endedGrants.forEach((session, grant) -> {
            if (session.presentGrants().isEmpty()) {
                String senderId = grant.lease.takenBy();
                boolean isBrief =
                        !hasKey(session) && isBudgeted() && !context.callRecords.hasRoomForOptionalRecord(senderId);
                record(session, grant.requestId, isBrief ? "" : senderId, endOf(session, grant));
            }
        });
        for (Session session : changed) {
            if (session.ownedLocks.isEmpty() && context.sessions.get(session.id) == session) {
                context.sessions.remove(session, context);
            }
        }
    }

    private static boolean hasKey(Session session) {
        return session.callRetentionMillis > Call.WITHOUT_KEY_MILLIS;
    }

    /** Whether the table limits new records, as {@link CallRecords} describes, instead of evicting old ones. */
    private boolean isBudgeted() {
        return context.knows(FormatVersion.RETRIES_ONCE);
    }

    private CallOutcome endOf(Session session, EndedGrant grant) {
        Effect.Loss loss = session.pendingLosses.stream().findFirst().orElse(null);
        return new CallOutcome.LeaseEnded(
                CallOutcome.LeaseEnded.digestOf(grant.channel, grant.lease.id()),
                committed.contains(session),
                loss == null ? "" : loss.lockName(),
                loss == null ? null : loss.cause());
    }

    /** @param userId empty for a record that is kept only briefly */
    private void record(Session session, long requestId, String userId, CallOutcome outcome) {
        boolean mayLast = !userId.isEmpty() && !(outcome instanceof CallOutcome.Refused);
        long keepMillis = mayLast ? keepMillisBySession.getOrDefault(session, 0L) : 0;
        context.callRecords.add(
                new CallRecord(session.id, requestId, userId, context.moment.monotonicMillis(), outcome, keepMillis));
    }
}
