// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.sim.client.ClientLogins;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.client.HeldLocks;
import io.rtmlocks.sim.invariant.CommittedHistory.RequestKey;
import io.rtmlocks.sim.invariant.GrantLedger;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each invariant of {@link Simulation} can fail: it detects a planted {@link Defect}. {@code FaultInjectionTest} shows the same for the
 * invariants of the lock table.
 */
@Tag(Tags.MUTATION)
@Tag(Tags.SIMULATION)
class SimulationMutationTest {

    private static final int RATE_LIMITED = -10_021;
    private static final int UNAVAILABLE = -14_009;

    static Stream<Arguments> mutations() {
        return Stream.of(
                mutation("a proxy can end a session", "OnlyOwnersTrust", run -> ignoring("announcesLeave")),
                mutation("acquireId is ignored", "LaterAcquiresAreSpared", run -> ignoring("acquireId")),
                mutation("attempt is ignored", "LateLoginsDisplaceNobody", run -> ignoring("attempt")),
                mutation("the resume token is ignored", "SessionsAreResumed", run -> ignoring("resumeToken")),
                mutation("only owners are resumed", "SessionsAreResumed", SimulationMutationTest::unresumedWaiters),
                mutation("a login reply omits the waits", "SessionsAreResumed", run -> omittedWaits()),
                mutation("getLock is never answered", "EveryRequestIsAnswered", run -> ignoringRequests("getLock")),
                mutation("a reply differs from the log", "RepliesAreCommitted", run -> changedReplies()),
                mutation("a grant is called a refusal", "RefusedRequestsHaveNoEffect", run -> falseRefusals()),
                mutation("the allowance refuses releases", "GuardsSpareHonestClients", run -> rateLimitedReplies()),
                mutation("a reply is sent twice", "OneReply", run -> doubledReplies()),
                mutation("a repeated request gets another reply", "OneOutcome", run -> changedSecondReplies()),
                mutation("a heartbeat omits grants", "HeartbeatsListGrants", run -> emptyHeartbeats()),
                mutation("a heartbeat lists ended grants", "HeartbeatsListGrants", run -> staleHeartbeats()),
                mutation("a subscription begins in the past", "SnapshotsAreFresh", run -> staleSubscriptions()),
                mutation("an event is lost", "NoEventLost", run -> dropping(frame -> isEvent(frame, "lock", "SET"))),
                mutation(
                        "a storage event is lost",
                        "StorageInOrder",
                        run -> dropping(SimulationMutationTest::isOddRevision)),
                mutation(
                        "storage is never published",
                        "StorageConverges",
                        run -> dropping(frame -> "storage".equals(frame.getString("event")))),
                mutation(
                        "LOCK_LOST is not sent during faults",
                        "LockLossesAreReported",
                        run -> dropping(frame -> isLoss(frame) && !run.hasRecovered())),
                mutation(
                        "the next grant does not wait for LOCK_LOST",
                        "LockLostBeforeNextGrant",
                        run -> dropping(frame -> isLoss(frame) && run.hasRecovered())),
                mutation("a notice is shorter than stated", "NoticesAreKept", run -> overstatedNotices()),
                mutation("a fencing token is used twice", "FencingTokensIncrease", run -> repeatedTokens()),
                mutation("a repeated write is applied again", "RequestsAreIdempotent", run -> repeatedWrites()),
                mutation("the rights of a token are ignored", "WaitsNeedTheirRights", run -> unenforcedRights()),
                mutation("the version is raised too early", "NodesKnowWhatTheyApply", run -> earlyUpgrade()),
                mutation("the position of a webhook runs ahead", "EndedHoldsArrive", run -> overstatedDeliveries()),
                mutation("the clock of a shard runs fast", "NoLockExpiresBeforeTtl", run -> fastClock()),
                mutation("one replica applies other commands", "ReplicasAgree", run -> divergingReplica()));
    }

    private static Arguments mutation(String name, String invariant, Function<Simulation, Defect> defect) {
        return argumentSet(name, invariant, defect);
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void defect_violatesItsInvariant(String invariant, Function<Simulation, Defect> defect) {
        DefectSearch.assertViolates(invariant, SimulationTest.SEEDS, seed -> {
            Simulation simulation = new Simulation(seed);
            simulation.plant(defect.apply(simulation));
            simulation.run();
        });
    }

    // --- frames from clients

    private static Defect ignoring(String field) {
        return new Defect() {
            @Override
            public List<String> fromClient(String frame) {
                JsonObject request = new JsonObject(frame);
                request.remove(field);
                return List.of(request.encode());
            }
        };
    }

    private static Defect ignoringRequests(String op) {
        return new Defect() {
            @Override
            public List<String> fromClient(String frame) {
                return op.equals(new JsonObject(frame).getString("op")) ? List.of() : List.of(frame);
            }
        };
    }

    private static Defect unenforcedRights() {
        return new Defect() {
            @Override
            public List<String> fromClient(String frame) {
                String token = new JsonObject(frame).getString("token");
                return token == null
                        ? List.of(frame)
                        : with(frame, "token", token.replaceFirst("[^@]*", ClientLogins.ALL_RIGHTS));
            }
        };
    }

    // --- frames to clients

    /** @param change gets the name of the client and a frame that matches. The other frames stay as they are, to the letter. */
    private static Defect replacing(Predicate<JsonObject> matches, BiFunction<String, String, List<String>> change) {
        return new Defect() {
            @Override
            public List<String> toClient(String client, String frame) {
                return matches.test(new JsonObject(frame)) ? change.apply(client, frame) : List.of(frame);
            }
        };
    }

    private static Defect unresumedWaiters(Simulation run) {
        return replacing(
                frame -> frame.containsKey("resumed") && !hasOwner(run, frame.getString("sessionId")),
                (client, frame) ->
                        Frames.objectsOf(new JsonObject(frame), "waiting").isEmpty()
                                ? List.of(frame)
                                : with(frame, "resumed", false));
    }

    private static boolean hasOwner(Simulation run, String sessionId) {
        return run.histories().stream()
                .flatMap(history -> history.snapshot().channels().stream())
                .flatMap(channel -> channel.locks().stream())
                .flatMap(lock -> lock.owners().stream())
                .anyMatch(owner -> owner.sessionId().equals(sessionId));
    }

    private static Defect omittedWaits() {
        return replacing(
                frame -> frame.containsKey("resumed"), (client, frame) -> with(frame, "waiting", JsonArray.of()));
    }

    private static Defect staleSubscriptions() {
        return replacing(
                frame -> frame.containsKey("id") && frame.containsKey("seq") && !frame.containsKey("locks"),
                (client, frame) -> with(frame, "seq", 0));
    }

    private static Defect dropping(Predicate<JsonObject> matches) {
        return replacing(matches, (client, frame) -> List.of());
    }

    private static List<String> with(String frame, String field, Object value) {
        return List.of(new JsonObject(frame).put(field, value).encode());
    }

    private static boolean isGrant(JsonObject frame) {
        return frame.containsKey("id") && frame.containsKey("waitedMs") && frame.getInteger("errorCode") == 0;
    }

    private static boolean isHeartbeatWithGrants(JsonObject frame) {
        return "heartbeat".equals(frame.getString("event")) && frame.containsKey("held");
    }

    private static boolean isEvent(JsonObject frame, String event, String eventType) {
        return event.equals(frame.getString("event")) && eventType.equals(frame.getString("eventType"));
    }

    private static boolean isOddRevision(JsonObject frame) {
        return "storage".equals(frame.getString("event")) && frame.getLong("majorRevision") % 2 == 1;
    }

    private static boolean isLoss(JsonObject frame) {
        return "LOCK_LOST".equals(frame.getString("type"));
    }

    private static Defect rateLimitedReplies() {
        return replacing(
                frame -> "RTMReleaseLockOperation".equals(frame.getString("operation")),
                (client, frame) -> with(with(frame, "errorCode", RATE_LIMITED).get(0), "retryAfterMs", 1));
    }

    private static Defect changedReplies() {
        return replacing(SimulationMutationTest::isGrant, (client, frame) -> with(frame, "owner", "nobody"));
    }

    private static Defect falseRefusals() {
        return replacing(SimulationMutationTest::isGrant, (client, frame) -> with(frame, "errorCode", UNAVAILABLE));
    }

    private static Defect doubledReplies() {
        return replacing(SimulationMutationTest::isGrant, (client, frame) -> List.of(frame, frame));
    }

    private static Defect changedSecondReplies() {
        Set<String> sent = new HashSet<>();
        return replacing(
                SimulationMutationTest::isGrant,
                (client, frame) -> sent.add(frame) ? List.of(frame) : with(frame, "owner", "nobody"));
    }

    private static Defect emptyHeartbeats() {
        return replacing(
                SimulationMutationTest::isHeartbeatWithGrants, (client, frame) -> with(frame, "held", JsonArray.of()));
    }

    private static Defect staleHeartbeats() {
        Map<String, JsonArray> everHeld = new HashMap<>();
        return replacing(SimulationMutationTest::isHeartbeatWithGrants, (client, frame) -> {
            JsonArray held = everHeld.computeIfAbsent(client, none -> new JsonArray());
            return with(frame, "held", held.addAll(new JsonObject(frame).getJsonArray("held")));
        });
    }

    // --- effects

    private static Defect replacingEffects(Function<Effect, Stream<Effect>> change) {
        return new Defect() {
            @Override
            public List<Effect> effects(Command command, List<Effect> effects) {
                return effects.stream().flatMap(change).toList();
            }
        };
    }

    private static Defect overstatedNotices() {
        return replacingEffects(effect -> Stream.of(
                effect instanceof Effect.LockEnding notice
                        ? new Effect.LockEnding(
                                notice.gateway(),
                                notice.sessionId(),
                                notice.channel(),
                                notice.lockName(),
                                notice.fencingToken(),
                                2 * notice.endsInMillis(),
                                notice.utcMillis(),
                                notice.revocation(),
                                notice.holdLeftMillis())
                        : effect));
    }

    /** The next owner of a lock gets the token of its first owner. */
    private static Defect repeatedTokens() {
        Map<HeldLocks.LockRef, Long> firstTokens = new HashMap<>();
        return replacingEffects(effect -> {
            if (effect instanceof Effect.LockEventPublished published
                    && published.event().type() == LockEvent.Type.ACQUIRED) {
                LockEvent event = published.event();
                long token =
                        firstTokens.computeIfAbsent(GrantLedger.grantOf(event).lock(), lock -> event.fencingToken());
                return Stream.of(new Effect.LockEventPublished(withToken(event, token)));
            }
            return Stream.of(effect);
        });
    }

    private static LockEvent withToken(LockEvent event, long token) {
        return new LockEvent(
                event.type(),
                event.channel(),
                event.lockName(),
                event.owner(),
                event.ttlSeconds(),
                token,
                event.publisher(),
                event.previousOwner(),
                event.cause(),
                event.seq(),
                event.utcMillis(),
                event.isShared(),
                event.holderCount(),
                event.holders(),
                event.revocation(),
                event.limits(),
                event.expiresInMillis(),
                event.note(),
                event.profile(),
                event.isKeptForUser(),
                event.takenBy());
    }

    private static Defect repeatedWrites() {
        Map<RequestKey, List<Effect>> writes = new HashMap<>();
        return new Defect() {
            @Override
            public List<Effect> effects(Command command, List<Effect> effects) {
                if (!(command instanceof Command.ClientRequest request)) {
                    return effects;
                }
                List<Effect> all = new ArrayList<>(effects);
                all.addAll(writes.getOrDefault(RequestKey.of(request), List.of()));
                writes.putIfAbsent(
                        RequestKey.of(request),
                        effects.stream()
                                .filter(Effect.StorageEventPublished.class::isInstance)
                                .toList());
                return all;
            }
        };
    }

    // --- the log and its clock

    private static Defect earlyUpgrade() {
        return new Defect() {
            @Override
            public Command appended(Command command) {
                return command instanceof Command.Tick ? new Command.VersionRaised(FormatVersion.CURRENT) : command;
            }
        };
    }

    private static Defect overstatedDeliveries() {
        return new Defect() {
            @Override
            public Command appended(Command command) {
                return command instanceof Command.WebhookDelivered delivered
                        ? new Command.WebhookDelivered(delivered.webhook(), delivered.seq() + 5, delivered.gapSeq())
                        : command;
            }
        };
    }

    private static Defect fastClock() {
        return new Defect() {
            @Override
            public long shardNanos(long nanos) {
                return 2 * nanos;
            }
        };
    }

    private static Defect divergingReplica() {
        return new Defect() {
            @Override
            public Command applied(String replica, Command command) {
                return replica.endsWith("n2") && command instanceof Command.ClientRequest
                        ? new Command.Tick()
                        : command;
            }
        };
    }
}
