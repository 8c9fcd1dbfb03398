// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateQuota;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which finished calls are remembered, and until when. That depends on how much of their budget the records take. */
final class CallRecordRules {
    private static final long BRIEF_MILLIS = 10_000;
    private static final long USUAL_MILLIS = 300_000;

    private final Oracle oracle;
    private final Model model;
    private final Oracle.Sizes sizes;

    CallRecordRules(Oracle oracle, Model model, Oracle.Sizes sizes) {
        this.oracle = oracle;
        this.model = model;
        this.sizes = sizes;
    }

    /** The calls that are still remembered. Those that have expired take room until the end of the command. */
    Stream<ModelCall> known() {
        return model.finishedCalls.stream().filter(call -> call.endMillis() > model.moment.monotonicMillis());
    }

    /** Whether there is room for the record of a new call. */
    boolean admits(Call call, Request request) {
        if (call.retentionMillis() <= BRIEF_MILLIS || request instanceof Request.OfLease) {
            return true;
        }
        boolean frees = request instanceof Request.RevokeLock
                || request instanceof Request.RemoveLock
                || request instanceof Request.RemoveChannel;
        String senderId = senderOf(call, request);
        return frees ? hasRoomInMargin(senderId) : hasRoom(senderId, bytes(), oracle.room.isFull());
    }

    static String senderOf(Call call, Request request) {
        return request instanceof Request.AcquireLock acquire
                ? acquire.terms().lease().takenBy()
                : call.userId();
    }

    /** The records of a commit and of its lease last as long as the lease would have, if there is room. */
    void beforeCommit(ModelSession session, long leaseLeftMillis) {
        boolean mayLast = hasRoom(session.senderId, 2 * bytes(), oracle.room.isFull());
        model.committedLeftMillis = mayLast ? leaseLeftMillis : 0;
    }

    void rememberReply(ModelSession session, long requestId, Reply reply) {
        boolean isExtension = reply instanceof Lease.View;
        boolean isBrief = !hasKey(session) || (isExtension && !hasRoomInMargin(session.senderId));
        model.finishedCalls.removeIf(call -> call.id().equals(session.id));
        if (reply.rejection() == null || bytes() <= bytesMax()) {
            remember(session, requestId, isBrief, reply);
        }
    }

    void rememberEndedLeases() {
        for (ModelSession session : model.leaseLosers) {
            if (session.lease != null && model.holdersOf(session).isEmpty()) {
                boolean isFull = oracle.room.isFullAt(sizes.tableWhenCallsEnd());
                boolean isBrief = !hasKey(session) && !hasRoom(session.senderId, 2 * bytes(), isFull);
                model.finishedCalls.removeIf(call -> call.id().equals(session.id));
                remember(session, session.callRequestId, isBrief, null);
                session.lease = null;
            }
        }
        model.leaseLosers.clear();
        model.committed = null;
        model.committedLeftMillis = 0;
        model.finishedCalls.retainAll(known().toList());
    }

    private void remember(ModelSession session, long requestId, boolean isBrief, @Nullable Reply reply) {
        boolean isOfCommit = session == model.committed || reply instanceof Reply.MetadataWritten;
        long millis = isBrief ? BRIEF_MILLIS : Math.max(USUAL_MILLIS, isOfCommit ? model.committedLeftMillis : 0);
        model.finishedCalls.add(new ModelCall(
                session.id,
                requestId,
                isBrief ? "" : session.senderId,
                model.moment.monotonicMillis() + millis,
                sizes.callRecord(session.id),
                reply,
                session.lease,
                session == model.committed));
    }

    private static boolean hasKey(ModelSession session) {
        return session.callRetentionMillis > BRIEF_MILLIS;
    }

    private boolean hasRoomInMargin(String userId) {
        return hasRoom(userId, bytes() - bytesMax() / 8, oracle.room.isFull());
    }

    private boolean hasRoom(String userId, long countedBytes, boolean isFull) {
        Map<String, Long> byUser = bytesByUser();
        long heaviest = byUser.values().stream().reduce(0L, Math::max);
        boolean isHeavy = heaviest > 0 && 8 * byUser.getOrDefault(userId, 0L) >= heaviest;
        return countedBytes <= bytesMax() || (!isHeavy && !isFull);
    }

    private long bytesMax() {
        StateQuota quota = model.budget.quota;
        return quota == null ? Long.MAX_VALUE : quota.callRecordBytesMax();
    }

    private Map<String, Long> bytesByUser() {
        Map<String, Long> byUser = model.finishedCalls.stream()
                .filter(call -> !call.payer().isEmpty())
                .collect(Collectors.groupingBy(ModelCall::payer, Collectors.summingLong(ModelCall::bytes)));
        byUser.replaceAll((userId, bytes) -> bytes + sizes.callAccount(userId));
        return byUser;
    }

    long bytes() {
        return model.finishedCalls.stream().mapToLong(ModelCall::bytes).sum()
                + bytesByUser().keySet().stream().mapToLong(sizes::callAccount).sum();
    }
}
