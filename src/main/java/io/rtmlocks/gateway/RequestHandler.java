// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.auth.LoginRefusedException;
import io.rtmlocks.auth.TicketVerifier;
import io.rtmlocks.gateway.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.lock.Metadata;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.lock.Rejection;
import io.rtmlocks.lock.Reply;
import io.rtmlocks.lock.Request;
import io.rtmlocks.lock.StampedReply;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.RequestFrame;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests for channels, sends them to their shards, and fails those that get no reply in time.
 *
 * <p>Checks in the order of protocol.md §4, after login, shape and {@link Admission}: names, other parameters, right. The shard checks
 * the rest: whether the lock exists, and who owns it.
 *
 * <p>A request that no shard has taken fails as not applied; at once, while its shard has no leader. Any other fails with an unknown
 * outcome, unless it waits for a lock.
 */
final class RequestHandler {

    private static final int LARGE_FRAME_BYTES = 1_024;

    /** A write of many small keys takes this many times the bytes of its frame. */
    private static final int DECODED_FACTOR = 5;

    private final Gateway gateway;
    private final ShardSender shardSender;
    private final Subscriptions subscriptions;
    private final GatewayMeters meters;
    private final TicketVerifier tickets;

    /** The requests whose timeout runs, in the order in which they came. */
    private final Queue<TrackedRequest> trackedRequests = new ArrayDeque<>();

    private record TrackedRequest(
            ClientConnection connection, ClientSession session, PendingRequest pending, long receivedMillis) {}

    RequestHandler(Gateway gateway, TicketVerifier tickets) {
        this.gateway = gateway;
        this.shardSender = gateway.shardSender();
        this.subscriptions = gateway.subscriptions();
        this.meters = gateway.meters();
        this.tickets = tickets;
    }

    /**
     * @param cost of the frame
     * @return whether the request is under way, and has been charged for; otherwise it has been refused
     */
    boolean onRequest(ClientConnection connection, ClientSession session, RequestFrame frame, int frameLength, int cost)
            throws BadFrameException {
        long receivedMillis = connection.socket().lastReceivedMillis();
        Request request = authorize(connection, session.access(), frame);
        if (request == null
                || !canBePending(connection, session, frame, request)
                || !isStorable(connection, session, frame, request)) {
            return false;
        }
        PendingRequest pending = session.requests().add(frame.id(), request, meters.nowNanos());
        pending.onAdmitted(gateway.admission().begin(session.account(), request, cost));
        countUntilReply(connection.socket(), pending, frameLength);
        track(new TrackedRequest(connection, session, pending, receivedMillis));
        subscriptions.submit(session, pending, frame.isCompact());
        return true;
    }

    /** A large request counts towards the buffer budget until its reply. */
    private static void countUntilReply(ClientSocket socket, PendingRequest pending, int frameLength) {
        if (frameLength >= LARGE_FRAME_BYTES) {
            long bytes = (long) DECODED_FACTOR * frameLength;
            socket.addRequestBytes(bytes);
            pending.afterReply(() -> socket.addRequestBytes(-bytes));
        }
    }

    /** @return the request as far as the rights and its ticket allow it; null when the gateway has refused it */
    private @Nullable Request authorize(ClientConnection connection, Access access, RequestFrame frame)
            throws BadFrameException {
        Request request = frame.toRequest();
        try {
            String ticket = request instanceof Request.WriteMetadata ? frame.ticket() : null;
            return access.authorize(request, ticket, tickets, gateway.timers().utcMillis());
        } catch (LoginRefusedException refusal) {
            connection.fail(frame, refusal.code(), refusal.reason());
            return null;
        }
    }

    /** Refuses a request whose id is taken, or that is one too many without a reply. */
    private boolean canBePending(
            ClientConnection connection, ClientSession session, RequestFrame frame, Request request) {
        PendingRequest earlier = session.requests().get(frame.id());
        if (earlier != null && !earlier.isSameRequest(request)) {
            connection.fail(frame, ErrorCode.MALFORMED, "another pending request has this id: use a new one");
            return false;
        }
        if (earlier == null && !gateway.admission().hasRoomFor(session, request)) {
            String reason = "too many requests in flight (limits.inFlightPerSession): wait for some replies first";
            connection.refuseForRate(
                    session,
                    frame,
                    new Admission.Refusal(Limit.IN_FLIGHT_PER_SESSION, reason, "TOO_MANY_IN_FLIGHT", 0));
            return false;
        }
        return true;
    }

    /** Refuses a write that no storage could take, in the words of the shard. */
    private boolean isStorable(
            ClientConnection connection, ClientSession session, RequestFrame frame, Request request) {
        Reply refusal = Metadata.validate(request, gateway.config().lockTable().metadataBytesMax());
        if (refusal == null) {
            return true;
        }
        Rejection rejection = Objects.requireNonNull(refusal.rejection());
        if (rejection.kind() == Rejection.Kind.METADATA_TOO_LARGE) {
            meters.limits().requestRefused(Limit.METADATA_BYTES, session.userId());
        }
        meters.countReply(frame.operation(), ErrorCode.of(rejection.kind()));
        StampedReply reply = new StampedReply(gateway.timers().utcMillis(), refusal);
        connection.socket().send(FrameWriter.reply(frame.id(), reply));
        return false;
    }

    // Timeouts

    /** Starts the time of a request. Also drops those with a reply here, so that they do not pile up between two checks. */
    private void track(TrackedRequest request) {
        while (!trackedRequests.isEmpty() && trackedRequests.element().pending.hasReply()) {
            trackedRequests.remove();
        }
        trackedRequests.add(request);
    }

    int trackedCount() {
        return trackedRequests.size();
    }

    void failLateRequests(long nowMillis) {
        failUndelivered(nowMillis, gateway.settings().deliveryTimeoutMs());
        failWithoutReply(nowMillis, gateway.settings().replyTimeoutMs());
    }

    private void failUndelivered(long nowMillis, int timeoutMs) {
        boolean isAnyLeaderLost = shardSender.isAnyLeaderLost(nowMillis);
        for (Iterator<TrackedRequest> each = trackedRequests.iterator(); each.hasNext(); ) {
            TrackedRequest next = each.next();
            boolean isLate = nowMillis - next.receivedMillis >= timeoutMs;
            if (!isLate && !isAnyLeaderLost) {
                return;
            }
            ShardStream stream = shardSender.streamOf(next.pending.request().channel());
            boolean shouldFail = isLate || stream.isLeaderLost(nowMillis);
            if (shouldFail && next.pending.isSurelyNotApplied() && !next.pending.hasReply()) {
                each.remove();
                if (failAsNotApplied(next, stream)) {
                    subscriptions.onReply(next.session, next.pending, true);
                }
            } else if (isLate && next.pending.isWaitingAcquire()) {
                each.remove();
            }
        }
    }

    private boolean failAsNotApplied(TrackedRequest tracked, ShardStream stream) {
        if (stream.hasLeader() && tracked.pending.forShard() == null) {
            String reason = "the request waited too long behind this session's requests to subscribe to the channel,"
                    + " so nothing changed: send it again after a pause";
            return fail(tracked, ErrorCode.UNAVAILABLE, reason, "OVERLOADED");
        }
        String reason = "no shard accepted the request, so nothing changed: send it again";
        return fail(tracked, ErrorCode.UNAVAILABLE, reason, null);
    }

    private void failWithoutReply(long nowMillis, int timeoutMs) {
        for (TrackedRequest oldest = trackedRequests.peek(); oldest != null; oldest = trackedRequests.peek()) {
            boolean isDue = nowMillis - oldest.receivedMillis >= timeoutMs;
            if (!oldest.pending.hasReply() && !isDue) {
                return;
            }
            trackedRequests.remove();
            if (!oldest.pending.hasReply() && !oldest.pending.isWaitingAcquire()) {
                oldest.session.requests().markOutcomeUnknown(oldest.pending.id());
                String reason = "the request timed out and may have been applied: send it again with the same id";
                if (fail(oldest, ErrorCode.OUTCOME_UNKNOWN, reason, null)) {
                    subscriptions.onOutcomeUnknown(oldest.session, oldest.pending);
                }
            }
        }
    }

    /**
     * Replies on the connection of the request only: on a later one the client has repeated the request, and that may succeed.
     *
     * @return false when the request is not pending there
     */
    private boolean fail(TrackedRequest tracked, ErrorCode code, String reason, @Nullable String cause) {
        boolean isPending = tracked.session.isConnectedBy(tracked.connection.socket())
                && tracked.session.requests().fail(tracked.pending);
        if (isPending) {
            Operation operation = tracked.pending.request().operation();
            tracked.connection.fail(tracked.pending.id(), operation, code, reason, cause);
        }
        return isPending;
    }
}
