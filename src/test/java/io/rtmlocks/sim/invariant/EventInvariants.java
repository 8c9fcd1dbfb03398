// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.client.HeldLocks;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedWebSocket;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Invariants of events and messages that clients did not request. */
final class EventInvariants {

    private EventInvariants() {}

    /** After its snapshot, a subscriber gets each committed event once and in order, including the last one. */
    static final class NoEventLost implements Invariant {
        private final Simulation simulation;
        private final Map<List<Object>, Long> lastSeqs = new HashMap<>();

        NoEventLost(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onSnapshot(Client client, ChannelKey channel, long seq, String frame) {
            lastSeqs.put(List.of(client, channel), seq);
            if (simulation.histories().stream().noneMatch(each -> each.isLockSnapshot(channel, seq, frame))) {
                fail("%s saw %s, which it never looked like", client.name(), frame);
            }
        }

        @Override
        public void onUnsubscribed(Client client, ChannelKey channel) {
            lastSeqs.remove(List.of(client, channel));
        }

        @Override
        public void onEvent(Client client, ChannelKey channel, long seq, String frame) {
            Long previousSeq = lastSeqs.put(List.of(client, channel), seq);
            if (previousSeq == null || previousSeq + 1 != seq) {
                fail("%s saw %d after %d", client.name(), seq, previousSeq);
            }
            if (simulation.histories().stream().noneMatch(each -> each.isLockEvent(channel, seq, frame))) {
                fail("%s saw %s, which was not committed", client.name(), frame);
            }
        }

        @Override
        public void checkAtEnd() {
            for (Client client : simulation.clients()) {
                for (ChannelKey channel : Simulation.CHANNELS) {
                    long lastSeq = simulation.historyOf(channel).lastSeq(channel);
                    if (client.observations().lastSeq(channel) != lastSeq) {
                        fail(
                                "%s saw %d of %d events of %s",
                                client.name(), client.observations().lastSeq(channel), lastSeq, channel);
                    }
                }
            }
        }
    }

    /** The snapshot of a new subscription follows its reply, and has all that was committed before the client asked. */
    static final class SnapshotsAreFresh implements Invariant {
        private final Simulation simulation;
        private final Map<List<Object>, Long> committedSeqs = new HashMap<>();
        private final Map<List<Object>, Long> repliedSeqs = new HashMap<>();

        SnapshotsAreFresh(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onRequest(Client client, JsonObject frame) {
            if (frame.getString("op").equals("subscribe")) {
                ChannelKey channel = Frames.channelOf(frame);
                committedSeqs.put(
                        List.of(client, frame.getLong("id")),
                        simulation.historyOf(channel).lastSeq(channel));
            }
        }

        @Override
        public void onSubscribed(Client client, JsonObject request, JsonObject reply) {
            long committedSeq = Objects.requireNonNull(committedSeqs.remove(List.of(client, request.getLong("id"))));
            if (reply.getLong("seq") < committedSeq) {
                fail("%s asked after event %d, and heard %s", client.name(), committedSeq, reply);
            }
            repliedSeqs.put(List.of(client, Frames.channelOf(request)), reply.getLong("seq"));
        }

        @Override
        public void onSnapshot(Client client, ChannelKey channel, long seq, String frame) {
            Long repliedSeq = repliedSeqs.remove(List.of(client, channel));
            if (repliedSeq != null && seq < repliedSeq) {
                fail("%s subscribed at event %d, and saw %s", client.name(), repliedSeq, frame);
            }
        }

        @Override
        public void onEvent(Client client, ChannelKey channel, long seq, String frame) {
            if (repliedSeqs.containsKey(List.of(client, channel))) {
                fail("%s saw %s before its snapshot", client.name(), frame);
            }
        }
    }

    /** A client that lost a lock without releasing it is told so at some time. */
    static final class LockLossesAreReported implements Invariant {
        private final Simulation simulation;
        private final Map<String, Set<Grant>> losses = new HashMap<>();

        LockLossesAreReported(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onGrantEnded(Command command, GrantLedger.Entry entry) {
            LockEvent.Cause cause = Objects.requireNonNull(entry.end).cause();
            if (cause != LockEvent.Cause.RELEASED && cause != LockEvent.Cause.LOGOUT) {
                losses.computeIfAbsent(entry.sessionId, none -> new HashSet<>()).add(entry.grant);
            }
        }

        @Override
        public void checkAtEnd() {
            for (Client client : simulation.clients()) {
                Set<Grant> missing = new HashSet<>(losses.getOrDefault(client.sessionId(), Set.of()));
                missing.removeAll(client.observations().lostGrants());
                if (!missing.isEmpty()) {
                    fail("%s (%s) was not told of %s", client.name(), client.sessionId(), missing);
                }
            }
        }
    }

    /**
     * A client that lost a lock is told so before any client sees the next owner, on all nodes. A gateway cannot write to a client over
     * HTTP between two of its requests, so this is about WebSockets.
     */
    static final class LockLostBeforeNextGrant implements Invariant {
        private static final String LOCK_LOST = "LOCK_LOST";
        private static final long STABLE_MILLIS = ObservedNode.OFFLINE_AFTER_MILLIS + ObservedNode.HEARTBEAT_MILLIS;

        private record Loser(Client client, @Nullable SimulatedConnection connection) {}

        private final Simulation simulation;
        private final Map<Grant, Loser> unreportedLosses = new HashMap<>();
        private final Set<Grant> reportedLosses = new HashSet<>();

        LockLostBeforeNextGrant(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.LockLost lost
                        && simulation.hasRecovered()
                        && !reportedLosses.contains(grantOf(lost.loss()))) {
                    simulation.clients().stream()
                            .filter(each -> each.sessionId().equals(lost.sessionId()) && isStable(each))
                            .forEach(each ->
                                    unreportedLosses.put(grantOf(lost.loss()), new Loser(each, each.connection())));
                }
            }
        }

        /** Whether the event is of a time when the lock was shared with the owner that has lost it since. */
        private static boolean isHolderIn(JsonObject event, long token) {
            return event.getJsonArray("holders", new JsonArray()).stream()
                    .anyMatch(each -> ((JsonObject) each).getLong("fencingToken") == token);
        }

        private boolean isStable(Client client) {
            return client.isLoggedIn()
                    && client.connection() instanceof SimulatedWebSocket
                    && client.isReading()
                    && simulation.nowMillis() - client.stableSinceMillis() > STABLE_MILLIS;
        }

        private static Grant grantOf(Effect.Loss loss) {
            return new Grant(new HeldLocks.LockRef(loss.channel(), loss.lockName()), loss.fencingToken());
        }

        @Override
        public void onFrameSent(Client client, String frame) {
            if (unreportedLosses.isEmpty() && !frame.contains(LOCK_LOST)) {
                return;
            }
            JsonObject event = new JsonObject(frame);
            if (LOCK_LOST.equals(event.getString("type"))) {
                Grant lostGrant = Frames.grantOf(event);
                unreportedLosses.remove(lostGrant);
                reportedLosses.add(lostGrant);
            } else if ("ACQUIRED".equals(event.getString("eventType"))) {
                Grant nextGrant = Frames.grantOf(event);
                unreportedLosses.forEach((grant, loser) -> {
                    if (grant.lock().equals(nextGrant.lock())
                            && grant.token() < nextGrant.token()
                            && !isHolderIn(event, grant.token())
                            && isStable(loser.client)
                            && loser.connection == loser.client.connection()) {
                        fail(
                                "%s is told %s, %s not yet of the loss of %d",
                                client.name(), frame, loser.client.name(), grant.token());
                    }
                });
            }
        }
    }

    /** After recovery, every subscriber has the last write to each channel's storage. */
    static final class StorageConverges implements Invariant {
        private final Simulation simulation;

        StorageConverges(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void checkAtEnd() {
            for (ChannelKey channel : Simulation.CHANNELS) {
                long lastRevision = simulation.historyOf(channel).snapshot().channels().stream()
                        .filter(each -> each.key().equals(channel))
                        .mapToLong(Snapshot.ChannelState::majorRevision)
                        .findAny()
                        .orElse(0);
                Map<String, Long> itemRevisions = new HashMap<>();
                simulation.historyOf(channel).snapshot().channels().stream()
                        .filter(each -> each.key().equals(channel))
                        .forEach(each -> each.items()
                                .forEach((key, item) ->
                                        itemRevisions.put(key, item.revision().revision())));
                for (Client client : simulation.clients()) {
                    if (!client.observations().itemRevisions(channel).equals(itemRevisions)) {
                        fail(
                                "%s has %s in place of %s",
                                client.name(), client.observations().itemRevisions(channel), itemRevisions);
                    }
                    if (client.observations().lastRevision(channel) != lastRevision) {
                        fail(
                                "%s saw %d of %d",
                                client.name(), client.observations().lastRevision(channel), lastRevision);
                    }
                }
            }
        }
    }
}
