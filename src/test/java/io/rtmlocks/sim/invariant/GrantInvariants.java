// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.ClientLogins;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.client.HeldLocks.LockRef;
import io.rtmlocks.sim.invariant.CommittedHistory.RequestKey;
import io.rtmlocks.sim.invariant.GrantLedger.Entry;
import io.rtmlocks.wire.NameRules;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Invariants of what clients believe about their grants, and of the requests that may end a grant. */
final class GrantInvariants {

    private GrantInvariants() {}

    /**
     * A client trusts a grant only while its session has it, and is told its true mode. The table never has conflicting owners, so no
     * client trusts a grant beside one.
     *
     * <p>The exceptions are those of "Not promised" in guarantees.md.
     */
    static final class OnlyOwnersTrust implements Invariant {
        private final Simulation simulation;

        /** Grants whose longest time to hold a {@code setLock} has shortened. */
        private final Set<Grant> limitedGrants = new HashSet<>();

        private final Map<LockRef, Long> maxHoldSecondsByLock = new HashMap<>();

        OnlyOwnersTrust(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.LockEventPublished published
                        && published.event().type() == LockEvent.Type.SET) {
                    onSet(published.event());
                }
            }
        }

        private void onSet(LockEvent event) {
            LockRef lock = new LockRef(event.channel(), event.lockName());
            long limitSeconds = event.limits() == null ? 0 : event.limits().maxHoldSeconds();
            long seconds = limitSeconds == 0 ? Long.MAX_VALUE : limitSeconds;
            Long secondsBefore = maxHoldSecondsByLock.put(lock, seconds);
            if (secondsBefore != null && seconds < secondsBefore) {
                simulation.grants().present(lock).forEach(entry -> limitedGrants.add(entry.grant));
            }
        }

        @Override
        public void onGrantEnded(Command command, Entry entry) {
            simulation.clients().forEach(client -> check(client, entry));
        }

        @Override
        public void onFrameHandled(Client client) {
            client.heldLocks()
                    .grants()
                    .forEach(grant -> check(client, simulation.grants().get(grant)));
        }

        @Override
        public void onGranted(Client client, Grant grant, JsonObject statement) {
            Entry entry = simulation.grants().get(grant);
            String mode = entry.isShared ? "shared" : "exclusive";
            if (!entry.sessionId.equals(client.sessionId())
                    || !statement.getString("mode", mode).equals(mode)) {
                fail("%s is told %s, and %s has it %s", client.describe(), statement, entry.sessionId, mode);
            }
        }

        private void check(Client client, Entry entry) {
            LockEvent end = entry.end;
            if (end != null
                    && client.heldLocks().isTrusted(entry.grant, simulation.nowMillis())
                    && !isNotPromised(client, entry.grant, end)) {
                fail("%s trusts %s, which ended at %d: %s", client.name(), entry.grant, entry.endedMillis, end);
            }
        }

        /** {@link NoticesAreKept} checks the time that a take-over leaves. */
        private boolean isNotPromised(Client client, Grant grant, LockEvent end) {
            boolean isEndUnknown =
                    limitedGrants.contains(grant) || !client.heldLocks().ends().isStated(grant);
            return end.cause() == LockEvent.Cause.REVOKED
                    || end.cause() == LockEvent.Cause.REMOVED
                    || end.cause() == LockEvent.Cause.CHANNEL_REMOVED
                    || ((end.cause() == LockEvent.Cause.MAX_HOLD || end.cause() == LockEvent.Cause.DEADLINE)
                            && isEndUnknown);
        }
    }

    /** The time alone ends no grant before the end in the last {@code LOCK_ENDING} or {@code LOCK_KEPT} to an owner that stays online. */
    static final class NoticesAreKept implements Invariant {
        private final Simulation simulation;
        private final Map<String, Map<Grant, Long>> endsBySession = new HashMap<>();

        NoticesAreKept(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            if (command instanceof Command.SessionOffline offline) {
                endsBySession.remove(offline.sessionId());
            }
            for (Effect effect : effects) {
                if (effect instanceof Effect.LockEnding ending) {
                    Grant grant = new Grant(new LockRef(ending.channel(), ending.lockName()), ending.fencingToken());
                    long nowMillis = simulation.historyOf(ending.channel()).shardMillis();
                    endsBySession
                            .computeIfAbsent(ending.sessionId(), none -> new HashMap<>())
                            .put(grant, nowMillis + ending.endsInMillis());
                }
            }
        }

        @Override
        public void onGrantEnded(Command command, Entry entry) {
            Long endMillis =
                    endsBySession.getOrDefault(entry.sessionId, Map.of()).get(entry.grant);
            long nowMillis = simulation.historyOf(entry.grant.lock().channel()).shardMillis();
            boolean isTakenOver = command instanceof Command.Tick
                    && entry.end != null
                    && entry.end.cause() == LockEvent.Cause.REVOKED;
            if (isTakenOver && endMillis != null && nowMillis < endMillis - 1) {
                fail("%s is taken over %d ms before the end of its notice", entry.grant, endMillis - nowMillis);
            }
        }
    }

    /** {@code held} of a heartbeat has every grant that the client knows and still has, and none that has ended for some time. */
    static final class HeartbeatsListGrants implements Invariant {

        /** For so long a gateway counts its sessions as online without a word from their shards. */
        private static final long DELAY_MILLIS_MAX = 3_000;

        private final Simulation simulation;

        HeartbeatsListGrants(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onHeld(Client client, List<Grant> held, long acknowledgedMillis) {
            for (Grant grant : client.heldLocks().grants()) {
                if (!held.contains(grant) && simulation.grants().get(grant).end == null) {
                    fail("%s has %s, and hears only of %s", client.name(), grant, held);
                }
            }
            for (Grant grant : held) {
                Entry entry = simulation.grants().get(grant);
                boolean hasEnded = entry.end != null && entry.endedMillis < acknowledgedMillis - DELAY_MILLIS_MAX;
                if (hasEnded || !entry.sessionId.equals(client.sessionId())) {
                    fail("%s hears of %s, which ended at %d: %s", client.name(), grant, entry.endedMillis, entry.end);
                }
            }
        }
    }

    /** A release or cancel with {@code acquireId} ends nothing that a later acquire has got, renewed or waits for. */
    static final class LaterAcquiresAreSpared implements Invariant {
        private final Simulation simulation;
        private final Map<RequestKey, Long> namedIds = new HashMap<>();
        private final Map<Grant, Long> acquireIds = new HashMap<>();

        LaterAcquiresAreSpared(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onRequest(Client client, JsonObject frame) {
            if (frame.containsKey("acquireId")
                    && simulation.historyOf(Frames.channelOf(frame)).isUpgraded()) {
                namedIds.put(new RequestKey(client.sessionId(), frame.getLong("id")), frame.getLong("acquireId"));
            }
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.Replied replied) {
                    onReplied(command, replied, simulation.histories().get(shard));
                }
            }
        }

        private void onReplied(Command command, Effect.Replied replied, CommittedHistory history) {
            GrantLedger.grantsIn(replied).forEach(grant -> acquireIds.merge(grant, replied.requestId(), Math::max));
            Rejection rejection = replied.stampedReply().reply().rejection();
            if (rejection != null
                    && rejection.detail() != null
                    && rejection.detail().cause() == Rejection.Cause.CANCELLED) {
                check(command, Operation.CANCEL_ACQUIRE, replied.requestId());
            }
        }

        @Override
        public void onGrantEnded(Command command, Entry entry) {
            if (entry.end != null && entry.end.cause() != LockEvent.Cause.REVOKED) {
                check(command, Operation.RELEASE_LOCK, acquireIds.getOrDefault(entry.grant, 0L));
            }
        }

        private void check(Command command, Operation operation, long endedId) {
            if (command instanceof Command.ClientRequest client
                    && client.request().operation() == operation
                    && endedId > namedIds.getOrDefault(RequestKey.of(client), Long.MAX_VALUE)) {
                fail("%s ends what the acquire %d has got", client, endedId);
            }
        }
    }

    /**
     * From the reply to a login until the next token, a session gets no lock and takes none over without the right to do so, in each shard
     * that has heard of the token (protocol/tokens.md). A complete login reaches the shards that knew the session before it was sent,
     * and a later request reaches its own.
     */
    static final class WaitsNeedTheirRights implements Invariant {
        private final Simulation simulation;
        private final Map<String, AcceptedToken> tokensBySession = new HashMap<>();
        private final Map<String, Map<Integer, Long>> knownSinceMillis = new HashMap<>();

        /** @param lastIdBefore the requests with higher ids were made after the login reply */
        private record AcceptedToken(Rights rights, long lastIdBefore, Set<Integer> reachedShards) {}

        WaitsNeedTheirRights(Simulation simulation) {
            this.simulation = simulation;
        }

        @Override
        public void onLoggedIn(Client client, long sentMillis) {
            if (simulation.wasUpgradedAt(sentMillis)) {
                Rights rights = ClientLogins.rightsOf(client.logins().token());
                AcceptedToken token = tokensBySession.computeIfAbsent(
                        client.sessionId(), id -> new AcceptedToken(rights, client.lastId(), new HashSet<>()));
                knownSinceMillis.getOrDefault(client.sessionId(), Map.of()).forEach((shard, sinceMillis) -> {
                    if (sinceMillis < sentMillis && !client.isLoginPartial()) {
                        token.reachedShards.add(shard);
                    }
                });
            }
        }

        @Override
        public void onRightsChanged(Client client) {
            tokensBySession.remove(client.sessionId());
        }

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            if (command instanceof Command.SessionOnline online) {
                knownSinceMillis
                        .computeIfAbsent(online.sessionId(), id -> new HashMap<>())
                        .putIfAbsent(shard, simulation.nowMillis());
            } else if (command instanceof Command.ClientRequest request
                    && effects.stream().noneMatch(Effect.SessionNotOnline.class::isInstance)) {
                AcceptedToken token = tokensBySession.get(request.sessionId());
                if (token != null && request.caller().requestId() > token.lastIdBefore) {
                    token.reachedShards.add(shard);
                }
            }
            boolean isRevocation = command instanceof Command.ClientRequest client
                    && client.request().operation() == Operation.REVOKE_LOCK;
            for (Effect effect : effects) {
                if (effect instanceof Effect.LockEventPublished published
                        && published.event().type() == LockEvent.Type.ACQUIRED) {
                    LockEvent event = published.event();
                    check(shard, event, Operation.ACQUIRE_LOCK);
                    boolean isFromOtherUser = !event.publisher().equals(event.previousOwner());
                    boolean isTakeOver = event.cause() == LockEvent.Cause.REVOKED
                            && !isRevocation
                            && !isRevokedByOperator(event, effects);
                    if (isTakeOver && isFromOtherUser) {
                        check(shard, event, Operation.REVOKE_LOCK);
                    }
                }
            }
        }

        /** A take-over revokes in the name of its caller, which is never that of the operator. */
        private static boolean isRevokedByOperator(LockEvent acquired, List<Effect> effects) {
            String revoker = "";
            for (Effect effect : effects) {
                if (effect instanceof Effect.LockEventPublished published
                        && published.event().type() == LockEvent.Type.RELEASED
                        && published.event().channel().equals(acquired.channel())
                        && published.event().lockName().equals(acquired.lockName())
                        && published.event().seq() < acquired.seq()) {
                    revoker = published.event().publisher();
                }
            }
            return revoker.equals(NameRules.OPERATOR);
        }

        private void check(int shard, LockEvent acquired, Operation operation) {
            String sessionId = simulation.grants().get(GrantLedger.grantOf(acquired)).sessionId;
            AcceptedToken token = tokensBySession.get(sessionId);
            Rights rights = token != null && token.reachedShards.contains(shard) ? token.rights : Rights.ALL;
            if (!rights.allows(operation, acquired.channel().name(), acquired.lockName())) {
                fail("%s has no right to %s: %s", sessionId, operation.op(), acquired);
            }
        }
    }
}
