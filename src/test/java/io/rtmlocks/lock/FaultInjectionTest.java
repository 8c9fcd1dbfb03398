// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.RandomRun.Check;
import io.rtmlocks.lock.RandomRun.Failure;
import io.rtmlocks.lock.RandomRun.TestSubject;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The property test finds planted faults. The invariant that a fault breaks finds it alone, and so does the oracle,
 * within the number of commands that {@link LockTablePropertyTest} runs in every build.
 */
@Tag(Tags.MUTATION)
@Tag(Tags.SIMULATION)
class FaultInjectionTest {

    enum Fault {
        TOKEN_NOT_INCREASED("FencingTokensIncrease", () -> new LockRules() {
            @Override
            long nextToken(long last, long utcMillis) {
                return Math.max(last, super.nextToken(0, utcMillis));
            }
        }),

        TOKEN_DECREASES_WITH_CLOCK("FencingTokensIncrease", () -> new LockRules() {
            @Override
            long nextToken(long last, long utcMillis) {
                return super.nextToken(0, utcMillis);
            }
        }),

        SEQ_GAP("SeqWithoutGaps", () -> new LockRules() {
            @Override
            long nextSeq(long last) {
                return last % 10 == 7 ? last + 2 : last + 1;
            }
        }),

        SEQ_REUSED("SeqWithoutGaps", () -> new LockRules() {
            @Override
            long nextSeq(long last) {
                return Math.min(last + 1, 20);
            }
        }),

        WAITER_SKIPPED("FirstComeFirstServed", () -> new LockRules() {
            @Override
            @Nullable
            Waiter nextWaiter(WaitQueue queue) {
                Waiter first = super.nextWaiter(queue);
                return queue.toList().stream()
                        .filter(waiter -> waiter != first && waiter.session.online)
                        .findFirst()
                        .orElse(first);
            }
        }),

        WAITER_NOT_GRANTED("NoFreeLockWithOnlineWaiter", () -> new LockRules() {
            @Override
            @Nullable
            Waiter nextWaiter(WaitQueue queue) {
                return queue.size() == 2 ? null : super.nextWaiter(queue);
            }
        }),

        OFFLINE_WAITER_GRANTED("OnlyOnlineSessionsAreGranted", () -> new LockRules() {
            @Override
            @Nullable
            Waiter nextWaiter(WaitQueue queue) {
                return queue.isEmpty() ? null : queue.iterator().next();
            }
        }),

        PART_OF_LIST_IS_BUSY("OneOwner", () -> new LockRules() {
            @Override
            boolean isAvailable(Lock lock, Session session, boolean isShared) {
                Waiter next = nextWaiter(lock.queue);
                return super.isAvailable(lock, session, isShared)
                        || (next != null && next.locks.size() > 1 && next.session == session);
            }
        }),

        LIST_IS_PASSED("FirstComeFirstServed", () -> new LockRules() {
            @Override
            boolean isAvailable(Lock lock, Session session, boolean isShared) {
                Waiter next = nextWaiter(lock.queue);
                return super.isAvailable(lock, session, isShared)
                        || (lock.hasRoom(isShared) && next != null && next.locks.size() > 1);
            }
        }),

        LIST_IS_NOT_GRANTED("NoFreeLockWithOnlineWaiter", () -> new LockRules() {
            @Override
            boolean isAvailable(Lock lock, Session session, boolean isShared) {
                Waiter next = nextWaiter(lock.queue);
                return super.isAvailable(lock, session, isShared) && (next == null || next.locks.size() != 3);
            }
        }),

        EXPIRY_WHILE_ONLINE("OnlineOwnersKeepTheirLock", () -> new LockRules() {
            @Override
            boolean isTtlRunning(Session owner, boolean ownerLeftChannel) {
                return true;
            }
        }),

        OFFLINE_SESSION_ACCEPTED("OnlyCurrentEpochIsAccepted", () -> new LockRules() {
            @Override
            boolean canRequest(@Nullable Session session, long epoch) {
                return session != null && session.epoch == epoch;
            }
        }),

        STALE_EPOCH_ACCEPTED("OnlyCurrentEpochIsAccepted", () -> new LockRules() {
            @Override
            boolean canRequest(@Nullable Session session, long epoch) {
                return session != null && session.online;
            }
        }),

        REPLY_LOST("OneReplyPerRequest", new TestSubject(LockRules::new, () -> new ReplyFilter() {
            @Override
            void filter(Effect.Replied reply, List<Effect> delivered) {
                if (!(reply.stampedReply().reply() instanceof Reply.LockList)) {
                    delivered.add(reply);
                }
            }
        })),

        LOGOUT_REPLY_LOST("OneReplyPerRequest", new TestSubject(LockRules::new, () -> new ReplyFilter() {
            /** Whoever is granted a lock in the same step would seem to pass the wait that ended. */
            @Override
            public List<Effect> apply(List<Effect> effects) {
                boolean hasGrant = effects.stream()
                        .anyMatch(effect -> effect instanceof Effect.LockEventPublished published
                                && published.event().type() == LockEvent.Type.ACQUIRED);
                return hasGrant ? effects : super.apply(effects);
            }

            @Override
            void filter(Effect.Replied reply, List<Effect> delivered) {
                Rejection rejection = reply.stampedReply().reply().rejection();
                Rejection.Detail detail = rejection == null ? null : rejection.detail();
                if (detail == null || detail.cause() != Rejection.Cause.LOGOUT) {
                    delivered.add(reply);
                }
            }
        })),

        REPLY_DUPLICATED("OneReplyPerRequest", new TestSubject(LockRules::new, () -> new ReplyFilter() {
            @Override
            void filter(Effect.Replied reply, List<Effect> delivered) {
                delivered.add(reply);
                if (replyCount % 20 == 0) {
                    delivered.add(reply);
                }
            }
        })),

        LOCK_LOST_NOT_SENT(
                "LockLostBeforeNextGrant",
                new TestSubject(
                        LockRules::new,
                        () -> effects -> effects.stream()
                                .filter(effect -> !(effect instanceof Effect.LockLost))
                                .toList())),

        LOCK_LOST_SENT_LAST("LockLostBeforeNextGrant", new TestSubject(LockRules::new, () -> effects -> {
            List<Effect> late = new ArrayList<>(effects);
            late.removeIf(effect -> effect instanceof Effect.LockLost);
            effects.stream().filter(effect -> effect instanceof Effect.LockLost).forEach(late::add);
            return late;
        }));

        private final String invariant;
        private final TestSubject subject;

        Fault(String invariant, Supplier<LockRules> rules) {
            this(invariant, TestSubject.of(rules));
        }

        Fault(String invariant, TestSubject subject) {
            this.invariant = invariant;
            this.subject = subject;
        }
    }

    /** Changes an effect before the checks see it; {@code count} is the number of effects before. */
    private abstract static class ReplyFilter implements UnaryOperator<List<Effect>> {
        int replyCount;

        abstract void filter(Effect.Replied replied, List<Effect> filtered);

        @Override
        public List<Effect> apply(List<Effect> effects) {
            List<Effect> filtered = new ArrayList<>();
            for (Effect effect : effects) {
                if (effect instanceof Effect.Replied replied) {
                    replyCount++;
                    filter(replied, filtered);
                } else {
                    filtered.add(effect);
                }
            }
            return filtered;
        }
    }

    @ParameterizedTest
    @EnumSource
    void injectedFault_isFoundByItsInvariant(Fault fault) {
        findFailure(fault, Set.of(Check.INVARIANTS), fault.invariant);
    }

    @Test
    void endOfAHoldIsLost_isFoundByItsInvariant() {
        TestSubject subject = new TestSubject(
                LockRules::new,
                () -> effects -> effects.stream()
                        .filter(effect -> !(effect instanceof Effect.HoldEnded ended
                                && ended.hold().start().id() != ended.hold().fencingToken()))
                        .toList());

        assertThat(LongStream.of(LockTablePropertyTest.SEEDS.fixed())
                        .mapToObj(seed -> RandomRun.run(
                                RunConfig.of(seed),
                                LockTablePropertyTest.COMMANDS_PER_RUN,
                                subject,
                                Set.of(Check.INVARIANTS)))
                        .filter(Objects::nonNull)
                        .map(Failure::invariant)
                        .findFirst())
                .contains("HoldsFollowEvents");
    }

    @ParameterizedTest
    @EnumSource
    void injectedFault_isFoundByOracleAlone(Fault fault) {
        findFailure(fault, Set.of(Check.ORACLE), "Oracle");
    }

    /** A fault may break others before this invariant. */
    private static void findFailure(Fault fault, Set<Check> checks, String invariant) {
        List<String> found = new ArrayList<>();
        for (long seed : LockTablePropertyTest.SEEDS.fixed()) {
            RunConfig config = RunConfig.of(seed);
            Failure failure = RandomRun.run(config, LockTablePropertyTest.COMMANDS_PER_RUN, fault.subject, checks);
            if (failure != null && failure.invariant().equals(invariant)) {
                return;
            }
            if (failure != null) {
                found.add(failure.invariant());
            }
        }
        throw new AssertionError(fault + " breaks " + found + ", not " + invariant);
    }
}
