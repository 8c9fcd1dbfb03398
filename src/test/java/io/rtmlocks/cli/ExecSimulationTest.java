// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cli.ExecMachine.State;
import io.rtmlocks.cli.process.ProcessSignals.Kind;
import io.rtmlocks.cli.process.ProcessSignals.Received;
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.testing.MemoryNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Drives the states of {@code exec} with random signals, exits, outages and losses, against the service in memory with a rival who waits.
 *
 * <p>Invariants: when the rival gets the lock, the command has been killed, unless the lock was taken away without notice, and then it is
 * killed after its grace period; the lock is not released while a process runs; SIGTERM is sent once, and SIGKILL early only for a loss;
 * a loss is reported once, with a cause that happened; {@code exec} ends.
 */
class ExecSimulationTest {
    private static final Seeds SEEDS = new Seeds(150, 500, 5_000);
    private static final long STEP_MILLIS = 50;
    private static final long NEVER = Long.MAX_VALUE / 2;
    private static final long TROUBLED_MILLIS = 60_000;

    private final Set<String> reached = new TreeSet<>();

    @Test
    void commandEndsBeforeItsLockCanPassOn() {
        SEEDS.forEach(seed -> {
            try (MemoryNode node = new MemoryNode()) {
                new Run(node, new SplittableRandom(seed)).play();
            }
        });

        if (Seeds.ARE_FIXED) {
            assertThat(reached)
                    .contains("RUNNING", "TERMINATING", "KILLING", "SURVIVED", "HOLDING", "DONE", "EXIT")
                    .contains("lost while RUNNING", "lost while TERMINATING", "lost while SURVIVED");
        }
    }

    private final class Run implements ExecMachine.Job {
        private final MemoryNode node;
        private final SplittableRandom random;
        private final ExecMachine.Options options;
        private final ExecMachine machine;
        private final GrantWatch watch;
        private final LocksClient rival;
        private final CompletableFuture<Grant> next;
        private final List<String> messages = new ArrayList<>();

        /** What a message may give as the cause of a loss. */
        private final List<String> causes = new ArrayList<>();

        private final long cleanUpMillis;
        private final boolean survivesKill;
        private long nowMillis;
        private long commandEndMillis = NEVER;
        private long backgroundEndMillis;
        private long terminatedMillis = NEVER;
        private long killedMillis = NEVER;
        private boolean hasKilledAProcess;
        private long takenAwayMillis = NEVER;
        private boolean hasWatchdog = true;
        private boolean isDismissed;
        private boolean hasExecExited;

        Run(MemoryNode node, SplittableRandom random) {
            this.node = node;
            this.random = random;
            this.options = new ExecMachine.Options(seconds(1, 5, 25, 60), seconds(0, 0, 30), random.nextInt(6) == 0);
            this.machine = new ExecMachine("c/l", options, messages::add);
            this.cleanUpMillis = seconds(0, 2, 20, 3_600).toMillis();
            this.survivesKill = random.nextInt(4) == 0;
            this.backgroundEndMillis = random.nextBoolean() ? NEVER : 0;
            ServiceLink link = new ServiceLink(1);
            LocksClient client = node.connect(LocksClient.builder("ws://in-memory/rtm", "exec")
                    .onLinkChange(link::onLinkChange)
                    .onRetry(link::onRetry));
            AcquireOptions terms = AcquireOptions.CREATE.ttl(seconds(10, 10, 30));
            if (random.nextInt(4) == 0) {
                terms = terms.maxHold(seconds(4, 20, 50));
                causes.add("maximum hold time");
            }
            this.watch = new GrantWatch(
                    client.acquireUninterruptibly("c", "l", terms),
                    options.grace().toMillis(),
                    link,
                    0);
            this.rival = node.connect("rival");
            this.next = rival.acquireAsync("c", "l", AcquireOptions.EXISTING);
        }

        private Duration seconds(int... choices) {
            return Duration.ofSeconds(choices[random.nextInt(choices.length)]);
        }

        void play() {
            machine.onGranted(0);
            int stepsPerEvent = 20 << random.nextInt(3);
            while (machine.state() != State.DONE && !hasExecExited) {
                if (nowMillis >= TROUBLED_MILLIS) {
                    commandEndMillis = Math.min(commandEndMillis, nowMillis);
                    backgroundEndMillis = Math.min(backgroundEndMillis, nowMillis);
                } else if (random.nextInt(stepsPerEvent) == 0) {
                    happen();
                }
                step();
                assertThat(nowMillis).as("the time until exec ends").isLessThan(2 * TROUBLED_MILLIS);
            }
            assertThat(isDismissed).as("the watchdog is dismissed").isTrue();
            if (machine.state() == State.DONE) {
                checkEnd();
            }
        }

        private void happen() {
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> signal(Kind.TERM);
                case 3, 4, 5 -> signal(Kind.values()[random.nextInt(Kind.values().length)]);
                case 6 -> commandEndMillis = Math.min(commandEndMillis, nowMillis);
                case 7, 8, 9 -> {
                    causes.add("no answer from the service");
                    node.disconnect("exec");
                }
                case 10, 11 -> node.reconnect("exec");
                case 12 -> takeAway();
                case 13, 14 -> {
                    causes.addAll(List.of("take-over notice", "REVOKED"));
                    // An owner that is offline does not hear the notice.
                    takenAwayMillis = causes.contains("no answer from the service") ? 0 : takenAwayMillis;
                    rival.promoteWaitAsync("c", "l", seconds(2, 8, 30), "");
                }
                default -> hasWatchdog &= random.nextBoolean();
            }
        }

        private void takeAway() {
            boolean removes = random.nextBoolean();
            causes.add(removes ? "REMOVED" : "REVOKED");
            takenAwayMillis = Math.min(takenAwayMillis, nowMillis);
            if (removes && random.nextBoolean()) {
                causes.add("CHANNEL_REMOVED");
                rival.removeChannelAsync("c");
                return;
            }
            rival.request(removes ? "removeLock" : "revokeLock", Map.of("channel", "c", "lockName", "l"));
        }

        private void signal(Kind kind) {
            boolean isFromKeyboard = (kind == Kind.INT || kind == Kind.TSTP) && random.nextBoolean();
            ExecMachine.Reaction reaction = machine.onSignal(new Received(kind, isFromKeyboard));
            reached.add(reaction.name());
            hasExecExited = reaction == ExecMachine.Reaction.EXIT;
            assertThat(reaction).isNotEqualTo(ExecMachine.Reaction.LOG_OUT_AND_EXIT);
            assertThat(hasExecExited && isRunningUnderLock() && killedMillis == NEVER)
                    .as("exec leaves a command that it could have ended")
                    .isFalse();
        }

        private void step() {
            node.advance(Duration.ofMillis(STEP_MILLIS));
            nowMillis += STEP_MILLIS;
            if (next.isDone() && takenAwayMillis == NEVER && killedMillis == NEVER) {
                assertThat(isRunningUnderLock())
                        .as("runs beside the next owner at %d ms, %s", nowMillis, machine.state())
                        .isFalse();
            }
            State before = machine.state();
            boolean wasLost = isLost();
            machine.advance(nowMillis, watch.poll(nowMillis), this);
            reached.add(machine.state().name());
            if (isLost() && !wasLost) {
                reached.add("lost while " + before);
            }
            if (next.isDone() && isRunningUnderLock() && !causes.contains("no answer from the service")) {
                assertThat(isLost()).as("the loss is reported at once").isTrue();
            }
            if (killedMillis == NEVER && isRunningUnderLock()) {
                assertThat(nowMillis - terminatedMillis)
                        .isLessThan(options.grace().toMillis());
            }
        }

        private boolean isLost() {
            return machine.failure().equals(Optional.of(ExitStatus.LOCK_LOST));
        }

        private boolean isRunningUnderLock() {
            boolean mayBeLeft = options.leavesRunning() && terminatedMillis == NEVER;
            return mayBeLeft ? !hasExited() : !running().isEmpty();
        }

        private void checkEnd() {
            List<String> losses =
                    messages.stream().filter(line -> line.startsWith("Lost")).toList();
            assertThat(losses).hasSize(isLost() ? 1 : 0);
            losses.forEach(loss -> assertThat(loss).containsAnyOf(causes.toArray(String[]::new)));
            if (isRunningUnderLock()) {
                assertThat(next).as("the lock is released while a process runs").isDone();
                assertThat(messages).anyMatch(line -> line.startsWith("Could not terminate"));
            }
            if (killedMillis != NEVER && !isLost()) {
                assertThat(killedMillis - terminatedMillis)
                        .isEqualTo(options.grace().toMillis());
            }
            if (hasKilledAProcess && !isLost()) {
                assertThat(messages).anyMatch(line -> line.contains("within its grace period"));
            }
            if (causes.isEmpty()) {
                assertThat(nowMillis).isGreaterThanOrEqualTo(options.minHold().toMillis());
            }
        }

        @Override
        public boolean hasExited() {
            return nowMillis >= commandEndMillis;
        }

        @Override
        public List<String> running() {
            return nowMillis < Math.max(commandEndMillis, backgroundEndMillis) ? List.of("process 7") : List.of();
        }

        @Override
        public void terminate(long graceMillis) {
            assertThat(terminatedMillis).as("an earlier SIGTERM").isEqualTo(NEVER);
            terminatedMillis = nowMillis;
            endBy(nowMillis + cleanUpMillis);
        }

        @Override
        public void kill() {
            hasKilledAProcess |= !running().isEmpty();
            killedMillis = Math.min(killedMillis, nowMillis);
            endBy(survivesKill ? NEVER : nowMillis);
        }

        private void endBy(long millis) {
            commandEndMillis = Math.min(commandEndMillis, millis);
            backgroundEndMillis = Math.min(backgroundEndMillis, millis);
        }

        @Override
        public Optional<String> watchdogFailure() {
            return hasWatchdog ? Optional.empty() : Optional.of("out of memory");
        }

        @Override
        public void dismissWatchdog() {
            assertThat(isRunningUnderLock() && killedMillis == NEVER)
                    .as("a command without a watchdog")
                    .isFalse();
            isDismissed = true;
        }

        @Override
        public boolean isInForeground() {
            return true;
        }
    }
}
