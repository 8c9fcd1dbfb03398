// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.client.Worker;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** A guarantee to clients, checked from outside. Throws an {@link InvariantViolation} when a run breaks it. */
public interface Invariant {

    /** A possible leader is asked to append a command. */
    default void onAppendRequested(int shard, Command command) {}

    /** A replica is the first to apply an entry. */
    default void onApplied(int shard, Command command, List<Effect> effects) {}

    /** A committed command ends a grant. Comes after {@link #onApplied} for that command. */
    default void onGrantEnded(Command command, GrantLedger.Entry entry) {}

    /** A client makes a request, which it sends until it has a reply. */
    default void onRequest(Client client, JsonObject frame) {}

    /** A client got a final reply of a shard. */
    default void onReply(Client client, long requestId, String frame) {}

    /** A client is told of a grant, by the reply to an acquire or by an entry of a login's {@code held}. */
    default void onGranted(Client client, Grant grant, JsonObject statement) {}

    /** A client gets a heartbeat with {@code held}, which acknowledges what it sent at that time. */
    default void onHeld(Client client, List<Grant> held, long acknowledgedMillis) {}

    /** A client has drawn its conclusions from a frame. */
    default void onFrameHandled(Client client) {}

    /** A client sends a login on a new connection. */
    default void onLoginSent(Client client) {}

    /** A client got its session back. */
    default void onResumed(Client client, JsonObject reply) {}

    /** A client got the reply to a login that it sent at that time. */
    default void onLoggedIn(Client client, long sentMillis) {}

    /** A client is about to send a token with other rights. */
    default void onRightsChanged(Client client) {}

    /** The service closed the connection of a client, because another one has its session. */
    default void onDisplaced(Client client) {}

    /** A client was told that its request had no effect. */
    default void onRefused(Client client, long requestId) {}

    /** A request of a client was refused for a rate or for the allowance. */
    default void onRateLimited(Client client, JsonObject request, JsonObject reply) {}

    /** A client got a new session, although it may have asked for its former one. */
    default void onNewSession(Client client, String formerSessionId) {}

    /** The server sends a frame to a client. */
    default void onFrameSent(Client client, String frame) {}

    /** A client got the reply to a request to subscribe, which has succeeded. */
    default void onSubscribed(Client client, JsonObject request, JsonObject reply) {}

    /** A client has unsubscribed from a channel. */
    default void onUnsubscribed(Client client, ChannelKey channel) {}

    /** A subscriber got an event. */
    default void onEvent(Client client, ChannelKey channel, long seq, String frame) {}

    /** A subscriber got a snapshot. */
    default void onSnapshot(Client client, ChannelKey channel, long seq, String frame) {}

    /** An attempt of a worker, which it began at that time, has ended. */
    default void onResponse(Worker.Job job, long sentMillis, int status, JsonObject body) {}

    /** The faults are over, and the system has had time to recover. */
    default void checkAtEnd() {}

    default void fail(String message, Object... arguments) {
        throw new InvariantViolation(getClass().getSimpleName(), message.formatted(arguments));
    }
}
