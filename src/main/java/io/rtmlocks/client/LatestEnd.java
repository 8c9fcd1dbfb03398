// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * When the service takes a grant back although its owner is online: at the end of the longest time to hold, or of the notice of a
 * take-over. Heartbeats do not move it.
 *
 * <pre>
 * input                        | the end moves
 * -----------------------------+---------------------------------------------------------------------------
 * a reply with endsInMs        | earlier, if the reply rules out the present end; later, if it is up to date
 * LOCK_ENDING                  | earlier
 * LOCK_KEPT                    | earlier or later
 * a renewal with a shorter one | earlier at once, until it is refused
 * </pre>
 *
 * <p>A reply counts from the moment when its request was first sent, so its end is never too late. It is up to date if that was after the
 * client last learned something: a reply from the cache has the times of the first one. An event has no such moment, so its end is an
 * estimate, which is kept apart.
 *
 * <p>There is no end until a reply has stated the mode of the grant: earlier releases do not report when an end moves later.
 *
 * <p>The event loop changes it, any thread reads it.
 */
final class LatestEnd {
    static final long NONE = Long.MAX_VALUE;

    /** An end that may be wrong by more than this is worth a query of the shard. */
    private static final long TOLERANCE_MILLIS = 500;

    private final EventLoop loop;
    private final Requests requests;
    private final long fencingToken;

    /** The ends that renewals without a reply ask for. */
    private final Map<Requests.Request, Long> renewalEnds = new HashMap<>();

    private boolean isStated;
    private boolean isRough;
    private boolean isDeadline;
    private long provenMillis = NONE;
    private long estimatedMillis = NONE;

    // How many requests had been sent at the latest reply and event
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

    /** The end on the clock of this client, or {@link #NONE}. */
    synchronized long millis() {
        long millis = Math.min(provenMillis, estimatedMillis);
        for (long renewalEnd : renewalEnds.values()) {
            millis = Math.min(millis, renewalEnd);
        }
        return isStated ? millis : NONE;
    }

    /** Whether no renewal moves the end. */
    synchronized boolean isDeadline() {
        return isDeadline;
    }

    /** What the owner is told at the end. */
    synchronized Validity.Loss loss() {
        return new Validity.Loss(takeOver != null ? "REVOKED" : isDeadline ? "DEADLINE" : "MAX_HOLD", takeOver);
    }

    /** Whether the latest reply or event left the end so uncertain that a query would improve it. */
    synchronized boolean isRough() {
        return isStated && isRough;
    }

    /**
     * Takes the reply to {@code acquireLock}.
     *
     * @param grant the reply, or its entry for this lock
     */
    synchronized void onGranted(Requests.Request request, Frame reply, Frame grant) {
        Long renewalEnd = renewalEnds.remove(request);
        if (renewalEnd != null) {
            provenMillis = Math.min(provenMillis, renewalEnd);
        }
        if (reply.text("mode").isEmpty()) {
            isRough = true;
        } else {
            isStated = true;
            isDeadline = Boolean.FALSE.equals(grant.fields().get("renewable"));
            onReply(grant, request.sentMillis() + Validity.surely(reply.number("waitedMs")), request.sendNumber());
        }
        sendsAtReply = requests.sendCount();
    }

    /** Takes an entry of {@code held}. The reply to a login is never a repeated one. */
    synchronized void onResumed(Frame grant, long sentMillis) {
        if (!grant.text("mode").isEmpty()) {
            isStated = true;
            onReply(grant, sentMillis, Long.MAX_VALUE);
        }
    }

    /** A request with a higher {@linkplain Requests.Request#sendNumber number} is up to date. */
    synchronized long knownSends() {
        return Math.max(sendsAtReply, sendsAtEvent);
    }

    /** Takes what {@code getLock} or {@code getTicket} says about this grant. If that is up to date, another query is of no use. */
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

    /** Takes {@code LOCK_ENDING}. */
    synchronized void onEnding(Frame event) {
        long endMillis = estimateOf(event);
        isRough = differsFrom(endMillis);
        estimatedMillis = Math.min(estimatedMillis, endMillis);
        takeOver = Revocation.of(event);
        sendsAtEvent = requests.sendCount();
    }

    /**
     * Takes {@code LOCK_KEPT}.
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

    /** The owner acquires the lock again. The service may shorten the hold long before its reply is here. */
    synchronized void onRenewing(Requests.Request request, long maxHoldMillis) {
        if (maxHoldMillis > 0) {
            renewalEnds.put(request, loop.nowMillis() + Validity.surely(maxHoldMillis));
        }
    }

    synchronized void onRenewalRefused(Requests.Request request) {
        renewalEnds.remove(request);
    }

    /** A round trip that was slow by chance must not use up a short notice. */
    private long estimateOf(Frame event) {
        long delayMillis = Math.min(requests.roundTripMillis(), event.number("endsInMs") / 2);
        return endOf(event, loop.nowMillis() - delayMillis);
    }

    private static long endOf(Frame frame, long fromMillis) {
        long leftMillis = frame.number("endsInMs");
        return leftMillis == 0 ? NONE : fromMillis + Validity.surely(leftMillis);
    }

    private boolean differsFrom(long endMillis) {
        long presentMillis = millis();
        return Math.max(endMillis, presentMillis) - TOLERANCE_MILLIS > Math.min(endMillis, presentMillis);
    }
}
