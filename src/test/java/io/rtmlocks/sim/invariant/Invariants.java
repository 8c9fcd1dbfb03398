// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.client.HeldLocks;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.invariant.CommittedHistory.RequestKey;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The invariants of requests, locks and sessions. {@link CommittedHistory} checks those of the order of commands. */
public final class Invariants {

    private Invariants() {}

    public static List<Invariant> all(Simulation simulation) {
        return List.of(
                new GrantInvariants.OnlyOwnersTrust(simulation),
                new GrantInvariants.NoticesAreKept(simulation),
                new GrantInvariants.HeartbeatsListGrants(simulation),
                new GrantInvariants.LaterAcquiresAreSpared(simulation),
                new GrantInvariants.WaitsNeedTheirRights(simulation),
                new FencingTokensIncrease(),
                new RepliesAreCommitted(simulation),
                new RefusedRequestsHaveNoEffect(simulation),
                new RequestsAreIdempotent(simulation),
                new EventInvariants.NoEventLost(simulation),
                new EventInvariants.SnapshotsAreFresh(simulation),
                new NoLockExpiresBeforeTtl(simulation),
                new SessionsAreResumed(simulation),
                new LateLoginsDisplaceNobody(),
                new EveryRequestIsAnswered(simulation),
                new EventInvariants.LockLossesAreReported(simulation),
                new EventInvariants.LockLostBeforeNextGrant(simulation),
                new EventInvariants.StorageConverges(simulation),
                new CallInvariants(simulation),
                new GuardsSpareHonestClients(simulation),
                simulation.signOuts(),
                simulation.receiver().invariant(),
                new ReplicasAgree(simulation));
    }

    /** Each grant has a higher fencing token than the one before, also after a change of leader or clock. */
    static final class FencingTokensIncrease implements Invariant {
        private final Map<HeldLocks.LockRef, Long> lastTokens = new HashMap<>();

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.LockEventPublished published
                        && published.event().type() == LockEvent.Type.ACQUIRED) {
                    Grant grant = GrantLedger.grantOf(published.event());
                    Long previousToken = lastTokens.put(grant.lock(), grant.token());
                    if (previousToken != null && previousToken >= grant.token()) {
                        fail("%s after %d", grant, previousToken);
                    }
                }
            }
        }
    }

    /** Each reply equals the committed outcome of its request. */
    static final class RepliesAreCommitted implements Invariant {

        private static final Set<String> READS = Set.of("getLock", "getTicket", "getChannelMetadata");
        private final Simulation simulation;

        private final Map<List<Object>, Predicate<String>> checksOfReads = new HashMap<>();

        RepliesAreCommitted(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onRequest(Client client, JsonObject frame) {
            if (READS.contains(frame.getString("op"))) {
                long id = frame.getLong("id");
                CommittedHistory history = simulation.historyOf(Frames.channelOf(frame));
                int earlierReads = history.readCount();
                checksOfReads.put(
                        List.of(client, id),
                        reply -> history.isReplyToRead(new RequestKey(client.sessionId(), id), earlierReads, reply));
            }
        }

        @Override
        public void onReply(Client client, long requestId, String frame) {
            RequestKey request = new RequestKey(client.sessionId(), requestId);
            Predicate<String> isCommitted = checksOfReads.getOrDefault(
                    List.of(client, requestId),
                    reply -> simulation.histories().stream().anyMatch(each -> each.isReply(request, reply)));
            if (!isCommitted.test(frame)) {
                fail("%s was answered %s, which was not committed", request, frame);
            }
        }
    }

    /** A request whose reply says that it had no effect is never applied. */
    static final class RefusedRequestsHaveNoEffect implements Invariant {
        private final Simulation simulation;
        private final Set<RequestKey> refusedRequests = new HashSet<>();

        RefusedRequestsHaveNoEffect(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onRefused(Client client, long requestId) {
            RequestKey request = new RequestKey(client.sessionId(), requestId);
            refusedRequests.add(request);
            if (simulation.histories().stream().anyMatch(each -> each.hasReply(request))) {
                fail("%s was said not to have happened, and had", request);
            }
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.Replied reply
                        && refusedRequests.contains(new RequestKey(reply.sessionId(), reply.requestId()))) {
                    fail("%s was said not to have happened, and did", reply);
                }
            }
        }
    }

    /** A repeated write is applied once. */
    static final class RequestsAreIdempotent implements Invariant {
        private final Simulation simulation;
        private final Set<RequestKey> appliedWrites = new HashSet<>();

        RequestsAreIdempotent(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            boolean isApplied = effects.stream().anyMatch(effect -> effect instanceof Effect.StorageEventPublished);
            if (command instanceof Command.ClientRequest client
                    && isApplied
                    && !appliedWrites.add(RequestKey.of(client))) {
                fail("%s was done before", client);
            }
        }
    }

    /** No lock of an offline owner expires before its ttl has passed. */
    static final class NoLockExpiresBeforeTtl implements Invariant {
        private static final long MILLIS_PER_SECOND = 1_000;

        private record Epoch(int shard, String sessionId, long number) {}

        private record SessionInShard(int shard, String sessionId) {}

        private record SessionInChannel(ChannelKey channel, String sessionId) {}

        private final Simulation simulation;
        private final Map<Epoch, Long> offlineRequestedMillis = new HashMap<>();
        private final Map<SessionInShard, Long> offlineSinceMillis = new HashMap<>();
        private final Map<RequestKey, Long> unsubscribeRequestedMillis = new HashMap<>();
        private final Map<SessionInChannel, Long> unsubscribedSinceMillis = new HashMap<>();

        NoLockExpiresBeforeTtl(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onAppendRequested(int shard, Command command) {
            if (command instanceof Command.SessionOffline offline) {
                offlineRequestedMillis.putIfAbsent(
                        new Epoch(shard, offline.sessionId(), offline.epoch()), simulation.nowMillis());
            } else if (command instanceof Command.ClientRequest client
                    && client.request() instanceof Request.Unsubscribe) {
                unsubscribeRequestedMillis.putIfAbsent(RequestKey.of(client), simulation.nowMillis());
            }
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            if (command instanceof Command.SessionOffline offline) {
                Epoch epoch = new Epoch(shard, offline.sessionId(), offline.epoch());
                offlineSinceMillis.putIfAbsent(
                        new SessionInShard(shard, offline.sessionId()), offlineRequestedMillis.get(epoch));
            } else if (command instanceof Command.ClientRequest client && hasReply(effects)) {
                onRequest(client);
            }
            for (Effect effect : effects) {
                if (effect instanceof Effect.Resumed resumed) {
                    offlineSinceMillis.remove(new SessionInShard(shard, resumed.sessionId()));
                } else if (effect instanceof Effect.LockEventPublished published
                        && published.event().type() == LockEvent.Type.EXPIRED
                        && published.event().cause() == LockEvent.Cause.OFFLINE
                        && hasOwner(published.event())) {
                    check(shard, published.event());
                }
            }
        }

        /** The session of a lock that was kept has left it before. */
        private static boolean hasOwner(LockEvent event) {
            return event.fencingToken() != 0;
        }

        private void onRequest(Command.ClientRequest client) {
            Request request = client.request();
            SessionInChannel sessionInChannel =
                    new SessionInChannel(request.channel(), client.caller().sessionId());
            if (request instanceof Request.Unsubscribe) {
                unsubscribedSinceMillis.putIfAbsent(
                        sessionInChannel, unsubscribeRequestedMillis.get(RequestKey.of(client)));
            } else if (request instanceof Request.Subscribe) {
                unsubscribedSinceMillis.remove(sessionInChannel);
            }
        }

        private static boolean hasReply(List<Effect> effects) {
            return effects.stream().anyMatch(effect -> effect instanceof Effect.Replied);
        }

        private void check(int shard, LockEvent event) {
            Grant grant = GrantLedger.grantOf(event);
            String ownerSessionId = simulation.grants().get(grant).sessionId;
            Long awaySinceMillis = Stream.of(
                            offlineSinceMillis.get(new SessionInShard(shard, ownerSessionId)),
                            unsubscribedSinceMillis.get(new SessionInChannel(event.channel(), ownerSessionId)))
                    .filter(Objects::nonNull)
                    .min(Comparator.naturalOrder())
                    .orElse(null);
            if (awaySinceMillis == null
                    || simulation.nowMillis() - awaySinceMillis < event.ttlSeconds() * MILLIS_PER_SECOND) {
                fail("at %d, %s, whose owner is offline since %s", simulation.nowMillis(), event, awaySinceMillis);
            }
        }
    }

    /** A client that counts its attempts keeps its connection when one of its earlier logins arrives. Nobody else has its resume token. */
    static final class LateLoginsDisplaceNobody implements Invariant {
        @Override
        public void onDisplaced(Client client) {
            if (client.logins().countsAttempts()) {
                fail("%s is closed with 4409", client.name());
            }
        }
    }

    /** After recovery, every request gets its reply. */
    static final class EveryRequestIsAnswered implements Invariant {
        private final Simulation simulation;

        EveryRequestIsAnswered(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void checkAtEnd() {
            for (Client client : simulation.clients()) {
                if (client.requests().pendingCount() > 0 || !client.isLoggedIn()) {
                    fail("at %d, %s", simulation.nowMillis(), client.describe());
                }
            }
        }
    }

    /** After recovery, all replicas vote and have the same table. */
    static final class ReplicasAgree implements Invariant {
        private final Simulation simulation;

        ReplicasAgree(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void checkAtEnd() {
            if (!simulation.isHealthy()) {
                fail("a replica does not vote: %s", simulation.describeReplicas());
            }
            List<Snapshot> committed = simulation.histories().stream()
                    .map(CommittedHistory::snapshot)
                    .toList();
            TableLimits strictest = simulation.nodeNames().stream()
                    .map(node -> simulation.node(node).limits())
                    .reduce(TableLimits::strictest)
                    .orElseThrow();
            for (Snapshot snapshot : committed) {
                if (!snapshot.header().limits().equals(strictest)) {
                    fail("%s apply, the strictest are %s", snapshot.header().limits(), strictest);
                }
            }
            for (String node : simulation.nodeNames()) {
                simulation.node(node).votingStateMachines().forEach((shard, host) -> {
                    if (!host.scan().toSnapshot().equals(committed.get(shard))) {
                        fail("%s has %s, committed is %s", node, host.scan().toSnapshot(), committed.get(shard));
                    }
                });
            }
        }
    }
}
