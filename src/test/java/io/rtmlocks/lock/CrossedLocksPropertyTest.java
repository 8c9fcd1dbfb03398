// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Sessions acquire some locks, one request after the other, and release all when they have all. No model is needed to say which waits
 * cannot end: those that are left when nobody can do anything.
 */
class CrossedLocksPropertyTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final Seeds SEEDS = new Seeds(500, 3_000, 3_000);
    private static final int SESSIONS = 6;
    private static final int LOCKS = 6;

    @Test
    void locksInTheOrderOfTheirNames_alwaysComeToAnEnd() {
        SEEDS.forEach(seed -> {
            assertThat(run(new Random(seed), true)).noneMatch(worker -> worker.isWaiting || worker.wasTold);
        });
    }

    @Test
    void locksInAnyOrder_comeToAnEndUnlessADeadlockIsReported() {
        AtomicInteger deadlocks = new AtomicInteger();
        SEEDS.forEach(seed -> {
            List<Worker> workers = run(new Random(seed), false);
            boolean isStuck = workers.stream().anyMatch(worker -> worker.isWaiting);
            deadlocks.addAndGet(isStuck ? 1 : 0);

            assertThat(workers.stream().anyMatch(worker -> worker.wasTold)).isEqualTo(isStuck);
            assertThat(workers).noneMatch(worker -> worker.wasTold && !worker.isWaiting);
        });
        assertThat(deadlocks).hasValueBetween(SEEDS.count() / 10, SEEDS.count() - SEEDS.count() / 10);
    }

    private static List<Worker> run(Random random, boolean isInOrder) {
        LockTable table = new LockTable(TableLimits.STANDARD);
        table.raiseVersion(FormatVersion.CURRENT);
        List<Worker> workers = IntStream.range(0, SESSIONS)
                .mapToObj(i -> new Worker(i, random, isInOrder))
                .toList();
        workers.forEach(worker -> apply(table, new Command.SessionOnline(worker.id, 1, worker.id, "g"), workers));
        for (List<Worker> able = workers;
                !able.isEmpty();
                able = workers.stream().filter(Worker::canGoOn).toList()) {
            apply(table, able.get(random.nextInt(able.size())).next(), workers);
        }
        return workers;
    }

    private static void apply(LockTable table, Command command, List<Worker> workers) {
        for (Effect effect : table.apply(table.lastIndex() + 1, new Moment(1_000, 1_000), command)) {
            if (effect instanceof Effect.Replied replied) {
                assertThat(replied.stampedReply().reply().rejection()).isNull();
                workers.get(Integer.parseInt(effect.sessionId())).isWaiting = false;
            } else if (effect instanceof Effect.Deadlocked) {
                workers.get(Integer.parseInt(effect.sessionId())).wasTold = true;
            }
        }
    }

    private static final class Worker {
        private final String id;
        private final Deque<Request> plan = new ArrayDeque<>();
        private long lastRequestId;
        private boolean isWaiting;
        private boolean wasTold;

        /** Asks for single locks and for lists, alone and shared. */
        Worker(int number, Random random, boolean isInOrder) {
            id = String.valueOf(number);
            List<String> names = new ArrayList<>(
                    IntStream.range(0, LOCKS).mapToObj(i -> "l" + i).toList());
            Collections.shuffle(names, random);
            List<String> wanted = names.subList(0, 1 + random.nextInt(3));
            if (isInOrder) {
                Collections.sort(wanted);
            }
            for (int from = 0, to; from < wanted.size(); from = to) {
                to = Math.min(wanted.size(), from + 1 + random.nextInt(2));
                plan.add(new Request.AcquireLock(
                        CHANNEL,
                        wanted.get(from),
                        to == from + 1 ? List.of() : List.copyOf(wanted.subList(from, to)),
                        new GrantTerms(random.nextInt(3) == 0, 0, false, 0, 0, null, false, null, null),
                        new Request.WaitTerms(true, 0, false),
                        new Request.NewLock(true, 0, random.nextInt(3)),
                        null));
            }
            plan.add(new Request.ReleaseLock(CHANNEL, wanted.get(0), 0, List.copyOf(wanted), "", false, 0));
        }

        boolean canGoOn() {
            return !isWaiting && !plan.isEmpty();
        }

        Command next() {
            isWaiting = true;
            return new Command.ClientRequest(new Caller(id, 1, ++lastRequestId), plan.remove());
        }
    }
}
