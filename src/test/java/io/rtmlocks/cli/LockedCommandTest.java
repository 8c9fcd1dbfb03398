// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cli.process.ChildProcess;
import io.rtmlocks.cli.process.ProcessSignals;
import io.rtmlocks.cli.process.Watchdog;
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.OwnThread;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.support.time.BootClock;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The lock is kept for processes that cannot be ended, such as those of sudo, and the user learns of them. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs sleep and false")
class LockedCommandTest {
    /** Signals do not reach the processes of other users. */
    private static final class ForeignProcess extends ChildProcess {
        ForeignProcess(Process process, Watchdog watchdog) {
            super(process, List.of("NO=SUCH VARIABLE".getBytes()), watchdog);
        }

        @Override
        public void askToEnd(Duration grace) {}

        @Override
        public void kill() {}
    }

    private final RunningNode node = RunningNode.with();
    private final LocksClient client = LocksClient.connect("ws://127.0.0.1:" + node.port() + "/rtm", "alice", null);
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();
    private final LockedCommand command = new LockedCommand(
            "c/l", new ExecMachine.Options(Duration.ofMillis(100), Duration.ZERO, false), messages::add);
    private final Watchdog watchdog = new Watchdog(new ProcessBuilder("false"), messages::add);
    private Process process;
    private CompletableFuture<Integer> status;

    @BeforeEach
    void start() throws Exception {
        process = new ProcessBuilder("sleep", "600").start();
        Grant grant = client.acquire("c", "l", AcquireOptions.CREATE);
        GrantWatch watch = new GrantWatch(grant, 0, new ServiceLink(1), BootClock.systemMillis());
        command.begin();
        status = OwnThread.supply(() -> {
            try {
                return command.run(new ForeignProcess(process, watchdog), watch);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @AfterEach
    void close() {
        process.destroyForcibly();
        client.close();
        node.close();
    }

    private void awaitMessage(String text) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> messages.stream().anyMatch(each -> each.contains(text)));
    }

    @Test
    void terminated_lockIsKeptUntilTheProcessEnds() throws Exception {
        command.onSignal(new ProcessSignals.Received(ProcessSignals.Kind.TERM, false), client::close);
        awaitMessage("Could not terminate process " + process.pid());
        assertThat(status).isNotDone();

        process.destroy();

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(128 + 15);
    }

    @Test
    @Tag(Tags.SLOW)
    void failedWatchdog_endsTheCommandLikeSigterm_withItsOwnStatus() throws Exception {
        watchdog.start();
        awaitMessage("The watchdog could not be replaced (Java exited with status 1). Terminating the command.");
        awaitMessage("keeping c/l");

        process.destroy();

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.NO_WATCHDOG);
    }

    @Test
    @Tag(Tags.SLOW)
    void lockRevoked_userLearnsThatTheProcessGoesOn() throws Exception {
        node.login("bob").callLock("revokeLock", "l");

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        awaitMessage("Could not terminate process " + process.pid());
        assertThat(process.isAlive()).isTrue();
    }

    @Test
    @Tag(Tags.SLOW)
    void terminatedThenRevoked_userLearnsThatTheProcessHasNoLockAnyMore() throws Exception {
        command.onSignal(new ProcessSignals.Received(ProcessSignals.Kind.TERM, false), client::close);
        awaitMessage("keeping c/l");

        node.login("bob").callLock("revokeLock", "l");

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        awaitMessage("Still running without it");
    }
}
