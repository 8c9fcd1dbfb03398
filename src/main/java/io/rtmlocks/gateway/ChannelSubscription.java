// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.gateway.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.socket.TextFrame;
import io.rtmlocks.lock.Described;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.EventKind;
import io.rtmlocks.lock.Request;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A subscription of a session to a channel. The client gets a snapshot, then every event after it, in order and once. When events are
 * missing, it gets a new snapshot.
 *
 * <pre>
 * state    | input                                    | next state | the client gets
 * ---------+------------------------------------------+------------+----------------
 * AWAITING | snapshot                                 | CURRENT    | the snapshot
 * AWAITING | event                                    | AWAITING   |
 * CURRENT  | the next event                           | CURRENT    | the event
 * CURRENT  | an event that the snapshot contains      | CURRENT    |
 * CURRENT  | an event after a gap                     | STALE      |
 * CURRENT  | an event while the client reads slowly   | STALE      |
 * CURRENT  | an event while the session is offline    | STALE      |
 * STALE    | event                                    | STALE      |
 * STALE    | the gateway asks for a new snapshot, and | AWAITING   |
 *          |   no request to unsubscribe is pending   |            |
 * AWAITING | the session is online again              | STALE      |
 * any      | the stream from the shard starts anew    | STALE      |
 * </pre>
 */
final class ChannelSubscription {

    private enum State {
        AWAITING,
        CURRENT,
        STALE
    }

    enum Outcome {
        WRITTEN,
        /** The subscription does not include the event, or a snapshot does. */
        SKIPPED,
        /** The client is slow or offline, and gets a new snapshot later. */
        FELL_BEHIND,
        /** An event is missing, so the client needs a new snapshot now. */
        NEEDS_SNAPSHOT
    }

    /** Stands for all requests to unsubscribe whose outcome is unknown. No client uses this id. */
    private static final long UNKNOWN_REQUEST = 0;

    final ClientSession session;
    private final long requestId;
    final Request.Subscribe request;
    private State state = State.AWAITING;

    /** The pending requests to unsubscribe. A new snapshot would undo them, because the gateway subscribes again to get it. */
    private final Set<Long> pendingUnsubscribes = new HashSet<>();

    /** The former subscription to the channel, which comes back if the shard refuses this one; null once it has accepted. */
    @Nullable
    ChannelSubscription previous;

    private long seq;

    ChannelSubscription(ClientSession session, long requestId, Request.Subscribe request) {
        this.session = session;
        this.requestId = requestId;
        this.request = request;
    }

    /**
     * Whether the snapshot is for this subscription. While the request has no reply, a snapshot that the gateway asked for belongs to an
     * earlier subscription.
     */
    boolean isExpecting(Effect.SubscriptionStarted snapshot) {
        return snapshot.requestId() == requestId || (snapshot.requestId() == 0 && pendingRequest() == null);
    }

    /** The request while it has no reply, else null. The shard sends a snapshot with the reply. */
    @Nullable
    PendingRequest pendingRequest() {
        return session.requests().get(requestId);
    }

    /** The client gets the snapshot, and every event after it. */
    void onSnapshot(Effect.SubscriptionStarted snapshot) {
        seq = snapshot.seq();
        state = State.CURRENT;
    }

    /** @param frame the event as text */
    Outcome onEvent(Effect.Published event, TextFrame frame) {
        if (state != State.CURRENT || !isSubscribedTo(event.kind())) {
            return Outcome.SKIPPED;
        }
        boolean isNumbered = event.kind() == EventKind.LOCK;
        if (isNumbered && event.seq() <= seq) {
            return Outcome.SKIPPED;
        }
        boolean isGap = isNumbered && event.seq() != seq + 1;
        boolean isSlowOrOffline = !session.keepsUp();
        if (isGap || isSlowOrOffline) {
            state = State.STALE;
            return isSlowOrOffline ? Outcome.FELL_BEHIND : Outcome.NEEDS_SNAPSHOT;
        }
        seq = isNumbered ? event.seq() : seq;
        session.delivery().send(frame);
        return Outcome.WRITTEN;
    }

    /** The event for the client when it loses the right to this subscription. */
    void describeEnd(Described.FieldWriter out) {
        out.text("event", "session").text("type", "SUBSCRIPTION_ENDED").channel(request.channel());
    }

    /** The session is online again. A snapshot that it awaited while it was offline may never come. */
    void onBackOnline() {
        state = state == State.AWAITING ? State.STALE : state;
    }

    /** Events may be missing. */
    void markStale() {
        state = State.STALE;
    }

    void onUnsubscribeSent(long requestId) {
        pendingUnsubscribes.add(requestId);
    }

    /** @return whether this was a pending request to unsubscribe */
    boolean onUnsubscribeReply(long requestId) {
        return pendingUnsubscribes.remove(requestId);
    }

    /** The shard may have applied this request to unsubscribe. */
    void onUnsubscribeOutcomeUnknown(long requestId) {
        if (pendingUnsubscribes.remove(requestId)) {
            pendingUnsubscribes.add(UNKNOWN_REQUEST);
        }
    }

    /** @return whether the gateway has to ask for a new snapshot */
    boolean startRenewal() {
        boolean isStale = state == State.STALE && pendingUnsubscribes.isEmpty();
        state = isStale ? State.AWAITING : state;
        return isStale;
    }

    private boolean isSubscribedTo(EventKind kind) {
        return switch (kind) {
            case LOCK -> request.withLock();
            case STORAGE -> request.withStorage();
            case QUEUE -> request.withQueue();
        };
    }
}
