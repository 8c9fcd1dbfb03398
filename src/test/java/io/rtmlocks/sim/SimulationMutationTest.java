// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation finds each of these planted faults within a few seeds, by an expected invariant. */
@Tag(Tags.MUTATION)
class SimulationMutationTest {

    /** A search with {@link SimulationTest} runs as many in a minute. */
    private static final int SEEDS_MAX = 60;

    /** With it, the first seeds find every fault, so that a build takes no longer than needed. */
    private static final int FIRST_SEED = 1001;

    /** For a rare fault, how many seeds come before the first one that finds it. */
    private static final Map<Mutation, Integer> SKIPPED_SEEDS = Map.of(
            Mutation.FORMER_INCARNATION_KEEPS_VOTE, 2,
            Mutation.DEADLINES_BY_FORMER_LEADERS_CLOCK, 1,
            Mutation.SESSIONS_OF_A_STOPPED_NODE_HAVE_THE_TTL_ALONE, 21,
            Mutation.QUORUM_WITHOUT_LEADER_CONFIRMATION, 2);

    enum Mutation {
        REPLY_BEFORE_COMMIT(
                Set.of("RepliesAreCommitted"),
                new Mutant.SourceChange(
                        "shard/ShardLeader.java",
                        "if (log.append(batch.gateway(), next.command) != ShardLog.AppendResult.ACCEPTED) {",
                        """
                        if (log.append(batch.gateway(), next.command) == ShardLog.AppendResult.ACCEPTED) {
                            LockTable ahead = table.snapshot().toTable();
                            effectRouter.route(
                                    batch.gateway(),
                                    ahead.apply(ahead.lastIndex() + 1, clock.now(), next.command).stream()
                                            .filter(each -> each instanceof io.rtmlocks.lock.Effect.Replied)
                                            .toList());
                        } else {""")),

        GRANT_TO_OFFLINE_SESSION(
                Set.of("OnlyOnlineSessionsAreGranted", "FirstComeFirstServed"),
                new Mutant.SourceChange(
                        "lock/LockRules.java",
                        "return queue.firstOnline();",
                        "return queue.isEmpty() ? null : queue.iterator().next();")),

        EXPIRY_TIMER_NOT_CANCELLED(
                Set.of("OnlineOwnersKeepTheirLock", "NoLockExpiresBeforeTtl"),
                new Mutant.SourceChange(
                        "lock/Owner.java",
                        "context.deadlines.cancel(expiry);\n        expiry = isAway",
                        "expiry = isAway"),
                new Mutant.SourceChange(
                        "lock/Owner.java",
                        "return context -> lock.expire(this, LockEvent.Cause.OFFLINE, context);",
                        """
                        return context -> {
                            if (session.ownedLocks.get(lock) == this) {
                                lock.expire(this, LockEvent.Cause.OFFLINE, context);
                            }
                        };""")),

        LIST_GRANTED_WHEN_ONE_LOCK_IS_FREE(
                Set.of("OneOwner", "OnlyOwnersTrust", "FirstComeFirstServed"),
                new Mutant.SourceChange(
                        "lock/Waiter.java",
                        "if (!context.rules.isAvailable(each, session, terms.isShared())) {",
                        "if (each == lock && !context.rules.isAvailable(each, session, terms.isShared())) {")),

        LIST_STAYS_IN_OTHER_QUEUES(
                Set.of(
                        "NoFreeLockWithOnlineWaiter",
                        "FirstComeFirstServed",
                        "EveryRequestIsAnswered",
                        "OneReplyPerRequest"),
                new Mutant.SourceChange("lock/Waiter.java", "            each.queue.remove(this);", """
                                    if (each == lock || terms.isShared()) { // else a shared lock would be granted to it for ever
                                        each.queue.remove(this);
                                    }""")),

        SHARED_REQUEST_JOINS_EXCLUSIVE_OWNER(
                Set.of("OneOwner", "OnlyOwnersTrust"),
                new Mutant.SourceChange(
                        "lock/Owners.java", "(isShared && first.terms.isShared() && (limits", "(isShared && (limits")),

        NO_DEDUPLICATION(
                Set.of("RequestsAreIdempotent", "OneReplyPerRequest", "OneOutcome"),
                new Mutant.SourceChange(
                        "lock/CommandHandler.java",
                        "command.isDeduplicated() ? session.replyCache.get(caller.requestId()) : null",
                        "null")),

        EVENT_GAP_AT_FAILOVER(
                Set.of("NoEventLost"),
                new Mutant.SourceChange(
                        "gateway/ChannelSubscription.java",
                        "boolean isGap = isNumbered && event.seq() != seq + 1;",
                        "boolean isGap = false;"),
                new Mutant.SourceChange(
                        "gateway/Presence.java", "            subscriptions.renewSnapshots(session, shard);\n", "")),

        NOTIFY_ONLY_LOCAL_NODE(
                Set.of("NoEventLost"),
                new Mutant.SourceChange("shard/GatewayStreams.java", "EffectBatch batch =", """
                        boolean isHere = gateway.equals(bus.address());
                        effects.removeIf(each -> !isHere && each instanceof Effect.ChannelEvent);
                        EffectBatch batch =""")),

        FORMER_INCARNATION_KEEPS_VOTE(
                Set.of("ReplicasAgree", "RepliesAreCommitted", "SessionsAreResumed"),
                new Mutant.SourceChange("sim/Simulation.java", "\"i\" + number", "\"i1\"")),

        DEADLINES_BY_FORMER_LEADERS_CLOCK(
                Set.of("NoLockExpiresBeforeTtl", "OnlineOwnersKeepTheirLock", "EveryRequestIsAnswered"),
                new Mutant.SourceChange(
                        "lock/LeaderClockChange.java",
                        "            owner.expiry = shift(owner.expiry, announcementMillis);\n",
                        "")),

        SESSIONS_OF_A_STOPPED_NODE_HAVE_THE_TTL_ALONE(
                Set.of("NoLockExpiresBeforeTtl", "OnlyOwnersTrust"),
                new Mutant.SourceChange(
                        "lock/Sessions.java", "if (millis > 0 && context", "if (millis < 0 && context")),

        QUORUM_WITHOUT_LEADER_CONFIRMATION(
                Set.of("NoLockExpiresBeforeTtl", "OnlyOwnersTrust", "HeartbeatsListGrants", "LossFirst"),
                new Mutant.SourceChange(
                        "gateway/ShardSender.java",
                        "return bus.liveNodes().hasQuorum()",
                        "return true || bus.liveNodes().hasQuorum()"),
                // Else the locks wait for longer than clients trust them, and hide the fault.
                new Mutant.SourceChange(
                        "lock/LockTable.java", "session.epoch, Times.RETURN_MILLIS)", "session.epoch, 0)"),
                // A lock has to expire at a node that is cut off, while its client still trusts it.
                new Mutant.SourceChange("sim/ClientWorkload.java", "IDLE_MILLIS_MAX = 900", "IDLE_MILLIS_MAX = 9_000"),
                new Mutant.SourceChange(
                        "sim/FaultInjector.java", " PARTITION_MILLIS_MAX = 9_000", " PARTITION_MILLIS_MAX = 30_000")),

        NO_LOCK_LOST_BARRIER(
                Set.of("LockLostBeforeNextGrant"),
                new Mutant.SourceChange(
                        "shard/LockLostBarrier.java", "return !unacknowledged.isEmpty();", "return false;")),

        END_OF_HOLD_NOT_STATED(
                Set.of("OnlyOwnersTrust"),
                new Mutant.SourceChange(
                        "lock/Owner.java", "context.hasExplicitGrants() ? leftMillis(", "false ? leftMillis(")),

        NOTICE_SHORTER_THAN_STATED(
                Set.of("NoticesAreKept"),
                new Mutant.SourceChange(
                        "lock/TakeOver.java",
                        "noticeEnd.dueMillis() - nowMillis",
                        "2 * (noticeEnd.dueMillis() - nowMillis)")),

        ACQUIRE_ID_IGNORED(
                Set.of("LaterAcquiresAreSpared"),
                new Mutant.SourceChange("lock/Request.java", "return meantId != 0 &&", "return meantId < 0 &&")),

        HEARTBEAT_LISTS_ENDED_GRANT(
                Set.of("HeartbeatsListGrants"),
                new Mutant.SourceChange("gateway/SessionGrants.java", "shardsByGrant.remove(change.grant());", "")),

        ATTEMPT_IGNORED(
                Set.of("LateLoginsDisplaceNobody"),
                new Mutant.SourceChange("gateway/Login.java", "frame.loginAttempt()", "0")),

        PROXY_ENDS_SESSION(
                Set.of("OnlyOwnersTrust"),
                new Mutant.SourceChange("gateway/Presence.java", "closure != Closure.ANNOUNCED", "false")),

        WAITS_OUTLIVE_THEIR_RIGHTS(
                Set.of("WaitsNeedTheirRights"), new Mutant.SourceChange("lock/Waiter.java", "void forbid(", """
                        void forbid(Command.WaitForbidden verdict, ApplyContext context) {}

                        void unused(""")),

        LIMITS_DIFFER_PER_NODE(
                Set.of("ReplicasAgree", "RepliesAreCommitted", "NoEventLost"),
                new Mutant.SourceChange("lock/CommandHandler.java", "        table.limits = newLimits;\n", ""));

        private final Set<String> expectedInvariants;
        private final Mutant.SourceChange[] changes;

        Mutation(Set<String> expectedInvariants, Mutant.SourceChange... changes) {
            this.expectedInvariants = expectedInvariants;
            this.changes = changes;
        }
    }

    @ParameterizedTest
    @EnumSource
    void mutation_violatesExpectedInvariant(Mutation mutation, @TempDir Path directory) throws Exception {
        try (Mutant mutant = Mutant.compile(directory, mutation.changes)) {
            SplittableRandom seeds = new SplittableRandom(FIRST_SEED);
            for (int i = 0; i < SKIPPED_SEEDS.getOrDefault(mutation, 0); i++) {
                seeds.nextLong();
            }
            Set<String> violatedInvariants = new TreeSet<>();
            for (int i = 0;
                    i < SEEDS_MAX && Collections.disjoint(violatedInvariants, mutation.expectedInvariants);
                    i++) {
                String violation = mutant.findViolation(Simulation.class, seeds.nextLong());
                if (violation != null) {
                    System.out.printf("%s: %.60s at seed %d%n", mutation, violation, i + 1);
                    violatedInvariants.add(violation.substring(0, violation.indexOf(':')));
                }
            }
            assertThat(violatedInvariants).as("%s breaks", mutation).containsAnyElementsOf(mutation.expectedInvariants);
        }
    }
}
