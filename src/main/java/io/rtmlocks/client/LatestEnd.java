// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a grant ends even though its owner is online, because the maximum hold time or the notice period of a take-over runs out.
 * Heartbeats do not postpone this end.
 *
 * <pre>
 * input                         | the end moves
 * ------------------------------+---------------------------------------------------------------------------
 * a reply with endsInMs         | earlier, if the reply shows that less time is left; later, unless it may be outdated
 * LOCK_ENDING                   | earlier
 * LOCK_KEPT                     | earlier or later
 * a renewal with a shorter hold | earlier as soon as the renewal is requested, and back if it is refused
 * </pre>
 *
 * <p>The remaining time in a reply is counted from when the request was first sent, so the computed end is never too late. A reply may be
 * outdated, unless its request was first sent after the client last learned something about the end. The first send matters because a retry
 * gets a cached reply, with the original times. An event has no request to count from, so it yields only an estimate, which is stored
 * separately.
 *
 * <p>Only the event loop changes this object, but any thread may read it.
 */
final class LatestEnd {
    static final long NONE = Long.MAX_VALUE;

    /** If the computed end may be off by more than this, the client asks the shard for the remaining time. */
    private static final long TOLERANCE_MILLIS = 500;

    private final EventLoop loop;
    private final Requests requests;
    private final long fencingToken;

    /** For each unanswered renewal, the end that it would set. */
    private final Map<Requests.Request, Long> renewalEnds = new HashMap<>();

    private boolean isRough;
    private boolean isDeadline;
    private long provenMillis = NONE;
    private long estimatedMillis = NONE;

    // The value of Requests.sendCount() when the latest reply and the latest event arrived
    private long sendsAtReply;
    private long sendsAtEvent;

    private @Nullable Revocation takeOver;

    LatestEnd(EventLoop loop, Requests requests, long fencingToken) {
        this.loop = loop;
        this.requests = requests;
        this.fencingToken = fencingToken;
    }

    long fencingToken() {
        return fencingToken;
    }

    /** When the service takes the grant back, on this client's clock; {@link #NONE} if no such time is known. */
    synchronized long millis() {
        long millis = Math.min(provenMillis, estimatedMillis);
        for (long renewalEnd : renewalEnds.values()) {
            millis = Math.min(millis, renewalEnd);
        }
        return millis;
    }

    /** Whether the end is a fixed deadline, because the lock is not renewable. */
    synchronized boolean isDeadline() {
        return isDeadline;
    }

    /** The cause of loss to report to the application when this end is reached. */
    synchronized Validity.Loss loss() {
        return new Validity.Loss(takeOver != null ? "REVOKED" : isDeadline ? "DEADLINE" : "MAX_HOLD", takeOver);
    }

    /** Whether the latest reply or event left the end so uncertain that a query would improve it. */
    synchronized boolean isRough() {
        return isRough;
    }

    /**
     * Updates the end from the reply to {@code acquireLock}.
     *
     * @param grant the reply, or its entry for this lock
     */
    synchronized void onGranted(Requests.Request request, Frame reply, Frame grant) {
        Long renewalEnd = renewalEnds.remove(request);
        if (renewalEnd != null) {
            provenMillis = Math.min(provenMillis, renewalEnd);
        }
        isDeadline = Boolean.FALSE.equals(grant.fields().get("renewable"));
        onReply(grant, request.sentMillis() + Validity.withDriftMargin(reply.number("waitedMs")), request.sendNumber());
        sendsAtReply = requests.sendCount();
    }

    /** Updates the end from an entry of a login reply's {@code held} list. A login reply is never cached, so it is up to date. */
    synchronized void onResumed(Frame grant, long sentMillis) {
        onReply(grant, sentMillis, Long.MAX_VALUE);
    }

    /**
     * How many requests had been sent when the client last learned something about the end. A request with a higher
     * {@linkplain Requests.Request#sendNumber number} gets an up-to-date reply.
     */
    synchronized long knownSends() {
        return Math.max(sendsAtReply, sendsAtEvent);
    }

    /** Updates the end from a reply to {@code getLock} or {@code getTicket}. After an up-to-date reply, no further query is needed. */
    synchronized void onQueried(Requests.Request request, Frame grant) {
        boolean isUpToDate = request.sendNumber() > knownSends();
        onReply(grant, request.sentMillis(), request.sendNumber());
        isRough &= !isUpToDate;
    }

    /** @param earliestMillis a time before the shard made the reply */
    private void onReply(Frame grant, long earliestMillis, long sendNumber) {
        long nowMillis = loop.nowMillis();
        long endMillis = endOf(grant, earliestMillis);
        boolean isUpToDate = sendNumber > sendsAtReply;
        boolean isRuledOut = endMillis != NONE && provenMillis > nowMillis + grant.number("endsInMs");
        if (isUpToDate || isRuledOut) {
            provenMillis = isRuledOut ? endMillis : Math.max(provenMillis, endMillis);
            sendsAtReply = requests.sendCount();
        }
        if (sendNumber > sendsAtEvent) {
            estimatedMillis = Math.max(estimatedMillis, endMillis);
        }
        if (millis() == NONE) {
            takeOver = null;
        }
        isRough = differsFrom(endOf(grant, nowMillis));
    }

    /** Handles the event {@code LOCK_ENDING}, which can only bring the end forward. */
    synchronized void onEnding(Frame event) {
        long endMillis = estimateOf(event);
        isRough = differsFrom(endMillis);
        estimatedMillis = Math.min(estimatedMillis, endMillis);
        takeOver = Revocation.of(event);
        sendsAtEvent = requests.sendCount();
    }

    /**
     * Handles the event {@code LOCK_KEPT}: a take-over was withdrawn, or the maximum hold time has changed.
     *
     * @param earliestMillis a time before the shard made the event
     */
    synchronized void onKept(Frame event, long earliestMillis) {
        provenMillis = Math.max(provenMillis, endOf(event, earliestMillis));
        estimatedMillis = estimateOf(event);
        isRough = estimatedMillis != NONE;
        takeOver = null;
        sendsAtEvent = requests.sendCount();
    }

    /** Applies a renewal's hold time as soon as it is requested, because the service may shorten the hold before its reply arrives. */
    synchronized void onRenewing(Requests.Request request, long maxHoldMillis) {
        if (maxHoldMillis > 0) {
            renewalEnds.put(request, loop.nowMillis() + Validity.withDriftMargin(maxHoldMillis));
        }
    }

    synchronized void onRenewalRefused(Requests.Request request) {
        renewalEnds.remove(request);
    }

    /**
     * Estimates the end from an event, allowing one round trip for its delivery. The allowance is at most half of the remaining time, so
     * that one unusually slow round trip does not use up a short notice period.
     */
    private long estimateOf(Frame event) {
        long delayMillis = Math.min(requests.roundTripMillis(), event.number("endsInMs") / 2);
        return endOf(event, loop.nowMillis() - delayMillis);
    }

    private static long endOf(Frame frame, long fromMillis) {
        long leftMillis = frame.number("endsInMs");
        return leftMillis == 0 ? NONE : fromMillis + Validity.withDriftMargin(leftMillis);
    }

    private boolean differsFrom(long endMillis) {
        long presentMillis = millis();
        return Math.max(endMillis, presentMillis) - TOLERANCE_MILLIS > Math.min(endMillis, presentMillis);
    }
}
