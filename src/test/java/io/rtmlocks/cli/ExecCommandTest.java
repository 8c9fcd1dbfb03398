// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Main;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.OwnThread;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.support.text.SavedForm;
import io.rtmlocks.wire.CloseCode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command runs only while its lock is held. The lock is released afterwards, and the exit status tells the outcome. */
@Tag(Tags.SLOW)
class ExecCommandTest {
    private static final String SECRET = "0123456789012345678901234567890123456789";

    private static final JsonObject LOGGED_IN = new JsonObject("""
                    {"userId":"alice","sessionId":"s","resumeToken":"t","resumed":false,"held":[],"waiting":[],
                    "heartbeatMs":500,"offlineAfterMs":60000,"node":"n"}""");

    private final RunningNode node =
            RunningNode.withoutRateLimits("lock.ttlMinSeconds", "1", "session.heartbeatMs", "200");
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void command_getsTokenAndLockIsReleasedWhateverItsStatus() throws IOException {
        TestClient watcher = node.login("watcher");
        watcher.subscribe();

        assertThat(exec(
                        "--create",
                        "--ttl",
                        "7s",
                        "--user",
                        "alice",
                        "c/l",
                        "--",
                        "sh",
                        "-c",
                        echoTo("out", "$RTM_FENCING_TOKEN $RTM_LOCK_CHANNEL $RTM_LOCK_NAME") + "; exit 3"))
                .isEqualTo(3);

        JsonObject acquired = watcher.lockEvent("ACQUIRED");
        assertThat(acquired.getString("owner")).isEqualTo("alice");
        assertThat(acquired.getInteger("ttl")).isEqualTo(7);
        assertThat(readFile("out")).isEqualTo(acquired.getLong("fencingToken") + " c l");
        JsonObject released = watcher.lockEvent("RELEASED");
        assertThat(released.getString("cause")).isEqualTo("RELEASED");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void heldLock_isNotAcquiredWithoutWaitOrBeforeTimeout() {
        loginAsOwner("bob");

        assertThat(exec("--no-wait", "c/l", "--", "sh", "-c", echoTo("out", "ran")))
                .isEqualTo(ExitStatus.LOCK_BUSY);
        assertThat(err.toString()).contains("owned by 'bob'");
        assertThat(exec("--timeout", "1s", "c/l", "--", "sh", "-c", echoTo("out", "ran")))
                .isEqualTo(ExitStatus.LOCK_BUSY);
        assertThat(err.toString()).contains("in time: another client owns the lock");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void note_isShownWithTheLock_upToItsLimit() {
        TestClient watcher = node.login("watcher");
        watcher.subscribe();

        assertThat(exec("--create", "--note", "backup on db-1", "c/l", "--", "true"))
                .isZero();

        assertThat(watcher.lockEvent("ACQUIRED").getString("note")).isEqualTo("backup on db-1");
        assertThat(exec("--note", "x".repeat(201), "c/l", "--", "true")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
    }

    @Test
    void missingLock_isRefusedWithHintToCreate() {
        assertThat(exec("c/l", "--", "sh", "-c", echoTo("out", "ran"))).isEqualTo(ExitStatus.SERVICE_UNAVAILABLE);
        assertThat(err.toString()).contains("there is no lock 'l' in the channel. Use --create to create it.");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void heldLock_isAwaitedInQueue() throws Exception {
        TestClient bob = loginAsOwner("bob");
        CompletableFuture<Integer> status = start("c/l", "sh", "-c", echoTo("out", "ran"));
        bob.awaitLock("l", view -> view.getInteger("waiters") == 1);
        assertThat(directory.resolve("out")).doesNotExist();

        bob.callLock("releaseLock", "l");

        assertThat(status.get(60, TimeUnit.SECONDS)).isZero();
        assertThat(readFile("out")).isEqualTo("ran");
    }

    @Test
    void lockIsTakenOver_ownersCommandHearsOfItAndEndsFirst() throws Exception {
        CompletableFuture<Integer> owner = start("--create", "c/l", "sh", "-c", echoTo("out", "ran") + "; sleep 60");
        awaitFile("out");
        TestClient watcher = node.login("watcher");
        watcher.subscribe();

        assertThat(exec("--user", "bob", "--take-over", "10s", "--reason", "the \u001b[31mdisk", "c/l", "true"))
                .isZero();

        assertThat(owner.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        assertThat(watcher.lockEvent("RELEASED").getString("cause")).isEqualTo("RELEASED");
        assertThat(err.toString())
                .contains("Losing c/l in 10 s by bob, \"the \\u001b[31mdisk\".")
                .contains("Lost c/l: its maximum hold time or take-over notice is about to end")
                .doesNotContain("\u001b");
        assertThat(exec("--no-wait", "--take-over", "1s", "c/l", "true")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(exec("--reason", "why", "c/l", "true")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
    }

    @Test
    void takeOverBeyondTheLimitsOfTheProtocol_isAUsageError() {
        assertThat(exec("--create", "--take-over", "61s", "c/l", "true")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(exec("--create", "--take-over", "0s", "--reason", "x".repeat(201), "c/l", "true"))
                .isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(exec("--create", "--take-over", "60s", "--reason", "x".repeat(200), "c/l", "true"))
                .isZero();
    }

    /** Of several machines that start the same short job at the same time, one runs it. */
    @Test
    void failedJob_endsAtOnce_andTheServiceKeepsTheLockForTheShortestHold() {
        TestClient watcher = node.login("watcher");
        watcher.subscribe();

        assertThat(exec("--create", "--min-hold", "2", "c/l", "--", "sh", "-c", "exit 3"))
                .isEqualTo(3);

        long acquiredAt = watcher.lockEvent("ACQUIRED").getLong("timestamp");
        watcher.lockEvent("RELEASED");
        watcher.callLock("acquireLock", "l", "retry", true);
        // Timestamps and deadlines are on two clocks, each rounded down to a millisecond.
        assertThat(watcher.lockEvent("ACQUIRED").getLong("timestamp") - acquiredAt)
                .isGreaterThanOrEqualTo(2_000 - 1);

        assertThat(exec("--create", "--min-hold", "1m", "c/m", "--", "false")).isEqualTo(1);
        assertThat(watcher.lockEvent("RELEASED").getLong("expiresInMs")).isBetween(1L, 60_000L);
        assertThat(exec("--no-wait", "c/m", "--", "true")).isEqualTo(ExitStatus.LOCK_BUSY);
    }

    /** When exec is killed, the ttl alone keeps the lock. */
    @Test
    void longShortestHold_isAlsoTheTtlOfANewLock() throws Exception {
        CompletableFuture<Integer> status =
                start("--create", "--min-hold", "1m", "c/l", "--", "sh", "-c", echoTo("out", "ran"));

        assertThat(status.get(60, TimeUnit.SECONDS)).isZero();
        assertThat(node.login("bob").lockView("l").getInteger("ttl")).isEqualTo(60);
    }

    @Test
    void minHoldAboveTheLimitOfTheService_isHeldByExecItself() {
        try (RunningNode limited = RunningNode.with("lock.keepMaxSeconds", "1")) {
            TestClient watcher = limited.login("watcher");
            watcher.subscribe();
            String arguments = "exec --url ws://127.0.0.1:" + limited.port() + " --create --min-hold 4s c/l true";

            assertThat(run(Map.of(), arguments.split(" "))).isZero();

            long acquiredAt = watcher.lockEvent("ACQUIRED").getLong("timestamp");
            JsonObject released = watcher.lockEvent("RELEASED");
            long freeAt = released.getLong("timestamp") + released.getLong("expiresInMs", 0L);
            assertThat(freeAt - acquiredAt).isGreaterThan(3_900);
        }
    }

    @Test
    void minHoldAboveTheMaximumHoldTime_isLeftToTheService() throws Exception {
        node.login("bob").callLock("setLock", "l", "maxHoldSeconds", 300);

        assertThat(start("--min-hold", "1h", "c/l", "true").get(60, TimeUnit.SECONDS))
                .isZero();
    }

    @Test
    void jobThatDoesNotWait_keepsTheLockForAShortestHold() {
        TestClient watcher = node.login("watcher");
        watcher.subscribe();

        assertThat(exec("--create", "--no-wait", "c/l", "--", "true")).isZero();

        long acquiredAt = watcher.lockEvent("ACQUIRED").getLong("timestamp");
        JsonObject released = watcher.lockEvent("RELEASED");
        long freeAt = released.getLong("timestamp") + released.getLong("expiresInMs", 0L);
        assertThat(freeAt - acquiredAt).isGreaterThan(9_000);
    }

    @Test
    void shortestHold_refusesOtherJobs_untilTheLockIsRevoked() {
        assertThat(exec("--create", "--no-wait", "--min-hold", "5m", "c/l", "--", "true"))
                .isZero();

        assertThat(exec("--no-wait", "c/l", "--", "true")).isEqualTo(ExitStatus.LOCK_BUSY);
        assertThat(err.toString())
                .contains("'alice' has released the lock, but its minimum hold time has not passed yet");
        assertThat(exec("--no-wait", "-E", "0", "c/l", "--", "false")).isZero();

        node.login("bob").callLock("revokeLock", "l");
        assertThat(exec("--no-wait", "c/l", "--", "true")).isZero();
        assertThat(err.toString().lines()).hasSize(1);
    }

    @Test
    void lostLock_terminatesCommand() throws Exception {
        CompletableFuture<Integer> status = start(
                "--create",
                "c/l",
                "--",
                "sh",
                "-c",
                "trap '" + echoTo("out", "asked to end") + "; exit 0' TERM; " + echoTo("started", "x")
                        + "; while :; do sleep 0.1; done");
        awaitFile("started");

        node.login("bob").callLock("revokeLock", "l", "reason", "\u001b[2J disk full");

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        assertThat(readFile("out")).isEqualTo("asked to end");
        assertThat(err.toString()).contains("REVOKED by bob, \"\\u001b[2J disk full\"");
    }

    @Test
    void commandIgnoringTerm_isKilledWithItsDescendants() throws Exception {
        CompletableFuture<Integer> status = start(
                "--create",
                "--grace",
                "1s",
                "c/l",
                "--",
                "sh",
                "-c",
                "trap '' TERM; (trap '' TERM; while :; do sleep 0.1; done) & echo $! > " + directory.resolve("started")
                        + "; wait");
        awaitFile("started");
        long grandchild = Long.parseLong(readFile("started"));

        node.login("bob").callLock("revokeLock", "l");

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        awaitEnd(grandchild);
    }

    /** As with a full pipe, or a terminal after Ctrl-S. */
    @Test
    void blockedStandardError_doesNotKeepARevokedCommandAlive() throws Exception {
        String script = "trap '' TERM; " + echoTo("started", "$$") + "; exec sleep 120";
        CompletableFuture<Integer> status = start("--create", "--grace", "1s", "c/l", "--", "sh", "-c", script);
        awaitFile("started");

        synchronized (err.getBuffer()) {
            node.login("bob").callLock("revokeLock", "l");
            awaitEnd(Long.parseLong(readFile("started")));
        }

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        assertThat(err.toString()).contains("REVOKED by bob");
    }

    /** A process without a parent is there until the init process has noticed its end. */
    private static void awaitEnd(long pid) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> ProcessHandle.of(pid).isEmpty());
    }

    /** The child of the script has no parent any more when the lock is lost. */
    @Test
    void lostLock_terminatesOrphanedProcesses() throws Exception {
        CompletableFuture<Integer> status =
                start("--create", "c/l", "--", "sh", "-c", "(" + background("started") + "); exec sleep 600");
        awaitFile("started");

        node.login("bob").callLock("revokeLock", "l");

        assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        awaitEnd(Long.parseLong(readFile("started")));
    }

    /** An inner {@code exec} for a second lock replaces these variables, and may be killed before it has ended its own command. */
    @Test
    void lostLock_terminatesOrphansWithTheVariablesOfAnotherLock() throws Exception {
        String inner = "RTM_FENCING_TOKEN=1 RTM_LOCK_NAME=inner sh -c '" + background("started") + "'";
        CompletableFuture<Integer> status =
                start("--create", "c/l", "--", "sh", "-c", inner + "; " + echoTo("orphaned", "x") + "; exec sleep 600");
        awaitFile("orphaned");
        ProcessHandle orphan =
                ProcessHandle.of(Long.parseLong(readFile("started"))).orElseThrow();
        try {
            node.login("bob").callLock("revokeLock", "l");

            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
            awaitEnd(orphan.pid());
        } finally {
            orphan.destroyForcibly();
        }
    }

    @Test
    void endedCommand_backgroundProcessesEndBeforeTheRelease() throws Exception {
        assertThat(exec("--create", "c/l", "--", "sh", "-c", background("first") + "; exit 3"))
                .isEqualTo(3);
        awaitEnd(Long.parseLong(readFile("first")));
        assertThat(err.toString()).contains("Terminating 1 background process of the command", "--leave-running");

        assertThat(exec("--leave-running", "c/l", "--", "sh", "-c", background("second")))
                .isZero();
        ProcessHandle left =
                ProcessHandle.of(Long.parseLong(readFile("second"))).orElseThrow();
        assertThat(left.destroyForcibly()).isTrue();
    }

    private String background(String pidFile) {
        return "sleep 600 & echo $! > " + directory.resolve(pidFile);
    }

    @Test
    void brokenConnection_isResumedWithTheSameLock() throws Exception {
        try (NetworkLine proxy = NetworkLine.open(node.vertx(), node.port(), 0)) {
            CompletableFuture<Integer> status = startThrough(
                    proxy,
                    "300s",
                    echoTo("started", "x") + "; while [ ! -e " + directory.resolve("end") + " ]; do sleep 0.1; done");
            awaitFile("started");
            TestClient watcher = node.login("watcher");
            long token = watcher.lockView("l").getLong("fencingToken");

            proxy.disconnect();
            watcher.awaitLock("l", view -> !view.getBoolean("ownerOnline"));
            proxy.restore();
            JsonObject again = watcher.awaitLock("l", view -> view.getBoolean("ownerOnline"));

            assertThat(again.getLong("fencingToken")).isEqualTo(token);
            Files.createFile(directory.resolve("end"));
            assertThat(status.get(60, TimeUnit.SECONDS)).isZero();
            watcher.awaitLock("l", view -> view.getString("owner").isEmpty());
        }
    }

    @Test
    void expiredGrantValidity_terminatesCommand() throws Exception {
        try (NetworkLine proxy = NetworkLine.open(node.vertx(), node.port(), 0)) {
            CompletableFuture<Integer> status = startThrough(proxy, "5s", echoTo("started", "x") + "; exec sleep 600");
            awaitFile("started");

            proxy.disconnect();

            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
            assertThat(err.toString()).contains("no answer from the service");
        }
    }

    /** The node still counts the owner as online, so only the client itself can end the command in time. */
    @Test
    void commandIgnoringTerm_isKilledBeforeNextOwner() throws Exception {
        try (NetworkLine proxy = NetworkLine.open(node.vertx(), node.port(), 0)) {
            CompletableFuture<Integer> status = startThrough(
                    proxy,
                    "5s",
                    "trap '" + echoTo("asked", "x") + "' TERM; echo $$ > " + directory.resolve("started")
                            + "; while :; do sleep 0.1; done");
            awaitFile("started");
            long pid = Long.parseLong(readFile("started"));
            TestClient bob = node.login("bob");
            long acquireId = bob.sendLock("acquireLock", "l", "retry", true);
            bob.awaitReplies();

            proxy.fallSilent();
            awaitFile("asked");
            awaitEnd(pid);

            assertThat(bob.received()).isEmpty();
            assertThat(bob.lockView("l").getString("owner")).isEqualTo("alice");
            proxy.close();
            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
            bob.take("the grant", frame -> Long.valueOf(acquireId).equals(frame.getLong("id")));
        }
    }

    /** The command has exited, and what it has left behind ignores SIGTERM. */
    @Test
    void outageDuringTheGracePeriod_cutsItShort() throws Exception {
        try (NetworkLine proxy = NetworkLine.open(node.vertx(), node.port(), 0)) {
            String options = "exec --url ws://127.0.0.1:" + proxy.port() + " --create --ttl 5s --grace 1h c/l sh -c";
            String[] arguments = Stream.concat(
                            Stream.of(options.split(" ")), Stream.of("trap '' TERM; " + background("started")))
                    .toArray(String[]::new);
            CompletableFuture<Integer> status = OwnThread.supply(() -> run(Map.of(), arguments));
            awaitMessage("Terminating 1 background process");

            proxy.disconnect();

            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
            assertThat(err.toString()).contains("Lost c/l: no answer from the service", "Killing the command.");
            awaitEnd(Long.parseLong(readFile("started")));
        }
    }

    private void awaitMessage(String text) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(err.toString()).contains(text));
    }

    @Test
    void execUnderTheSameLock_saysThatItMayBeWaitingForItself() throws Exception {
        TestClient outer = loginAsOwner("alice");
        Map<String, String> inherited = Map.of("RTM_LOCK_CHANNEL", "c", "RTM_LOCK_NAME", "l");
        CompletableFuture<Integer> status =
                OwnThread.supply(() -> run(inherited, "exec", "--url", "ws://127.0.0.1:" + node.port(), "c/l", "true"));

        awaitMessage("started by a command that runs under the same lock");

        outer.callLock("releaseLock", "l");
        assertThat(status.get(60, TimeUnit.SECONDS)).isZero();
    }

    @Test
    void refusalThatIsRetried_isNamed() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            ScriptedGateway full = new ScriptedGateway(vertx, frame -> {});
            CompletableFuture<Integer> status = execAt(full, "--timeout=3s");
            full.reply(
                    full.nextFrame(Duration.ofSeconds(60)),
                    JsonObject.of("errorCode", -14009, "retryable", true, "reason", "the disk is full"));

            assertThat(status.get()).isEqualTo(ExitStatus.SERVICE_UNAVAILABLE);
            assertThat(err.toString()).contains("in time: the disk is full.");
        } finally {
            vertx.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r"})
    void tokenFile_isReadAgainBeforeTheTokenExpires_andItsRefusalIsNamed(String afterName) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            ScriptedGateway gateway = new ScriptedGateway(vertx, frame -> {});
            Path file = Files.writeString(directory.resolve("token"), "first");
            CompletableFuture<Integer> status = OwnThread.supply(() -> run(
                    Map.of("RTM_LOGIN_TOKEN_FILE", file + afterName), "exec", "--url", gateway.url(), "c/l", "true"));
            Duration limit = Duration.ofSeconds(60);
            assertThat(gateway.awaitConnection(limit)).isTrue();
            gateway.reply(gateway.nextFrame(limit), LOGGED_IN);
            gateway.startHeartbeats();
            assertThat(gateway.nextFrame(limit).getString("op")).isEqualTo("acquireLock");

            Files.writeString(file, "second");
            gateway.send(JsonObject.of("event", "session", "type", "TOKEN_WILL_EXPIRE"));
            assertThat(gateway.nextFrame(limit).getString("token")).isEqualTo("second");

            Files.delete(file);
            gateway.hangUp(CloseCode.TOKEN_REFUSED);
            assertThat(gateway.awaitConnection(limit)).isTrue();
            gateway.reply(gateway.nextFrame(limit), JsonObject.of("errorCode", -10009, "reason", "it has expired"));
            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOGIN_REFUSED);
            assertThat(err.toString()).contains("Could not renew the login token", "refused: it has expired");
        } finally {
            vertx.close();
        }
    }

    @Test
    void tokenThatExpiresDuringTheCommand_isNamedAsTheCauseOfTheLoss() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            ScriptedGateway gateway = new ScriptedGateway(vertx, frame -> {});
            CompletableFuture<Integer> status =
                    execAt(gateway, "--token=once", echoTo("started", "x") + "; exec sleep 600");
            gateway.reply(
                    gateway.nextFrame(Duration.ofSeconds(60)),
                    JsonObject.of("fencingToken", 7, "ttl", 5, "mode", "exclusive"));
            awaitFile("started");

            gateway.hangUp(CloseCode.TOKEN_REFUSED);

            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
            assertThat(err.toString()).contains("Lost c/l: the service no longer accepts the login");
        } finally {
            vertx.close();
        }
    }

    @Test
    void longestTimeToHold_endsTheCommandBeforeTheLock_alsoWhenTheNetworkStalls() throws Exception {
        TestClient bob = node.login("bob");
        bob.callLock("setLock", "l", "ttl", 60, "maxHoldSeconds", 4);
        try (NetworkLine proxy = NetworkLine.open(node.vertx(), node.port(), 0)) {
            String script = "trap '' TERM; " + echoTo("pid", "$$") + "; while :; do sleep 0.1; done";
            CompletableFuture<Integer> status = startThrough(proxy, "60s", script);
            awaitFile("pid");
            long pid = Long.parseLong(readFile("pid"));

            proxy.fallSilent();
            awaitEnd(pid);

            assertThat(err.toString()).contains("Lost c/l: its maximum hold time or take-over notice is about to end");
            proxy.close();
            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(ExitStatus.LOCK_LOST);
        }
    }

    @Test
    void unstartableCommand_releasesLock() throws IOException {
        Path file = Files.writeString(directory.resolve("no-program"), "text");

        assertThat(exec("--create", "c/l", "--", "/no/such/program")).isEqualTo(ExitStatus.COMMAND_NOT_FOUND);
        assertThat(exec("c/l", "--", file.toString())).isEqualTo(ExitStatus.COMMAND_NOT_EXECUTABLE);
        node.login("bob").awaitLock("l", view -> view.getString("owner").isEmpty());
    }

    @Test
    void watchdogThatCannotStart_leavesTheLockToOthers_andRunsNothing() {
        String classPath = System.setProperty("java.class.path", directory.toString());
        try {
            assertThat(exec("--create", "--no-wait", "c/l", "--", "sh", "-c", echoTo("out", "ran")))
                    .isEqualTo(ExitStatus.NO_WATCHDOG);
        } finally {
            System.setProperty("java.class.path", classPath);
        }

        assertThat(err.toString()).contains("The command was not started, because its watchdog could not start");
        assertThat(directory.resolve("out")).doesNotExist();
        assertThat(exec("--create", "--no-wait", "--user", "bob", "c/l", "--", "true"))
                .isZero();
    }

    @Test
    void unstartableCommandWithEqualsSignInName_hasTheSameStatuses() throws IOException {
        Path file = Files.writeString(directory.resolve("a=b"), "text");

        assertThat(exec("--create", "c/l", "--", "/no/such/a=b")).isEqualTo(ExitStatus.COMMAND_NOT_FOUND);
        assertThat(exec("c/l", "--", file.toString())).isEqualTo(ExitStatus.COMMAND_NOT_EXECUTABLE);
    }

    @Test
    void unreachableService_isReported() {
        assertThat(run(
                        Map.of(),
                        "exec",
                        "--url",
                        "ws://127.0.0.1:1",
                        "--timeout",
                        "1s",
                        "--user",
                        "alice",
                        "c/l",
                        "--",
                        "true"))
                .isEqualTo(ExitStatus.SERVICE_UNAVAILABLE);
        assertThat(err.toString()).contains("cannot connect to ws://127.0.0.1:1/rtm");
    }

    @Test
    void severalUrls_areTriedInTurn() {
        String dead = "ws://127.0.0.1:" + FreePorts.one();
        String live = "ws://127.0.0.1:" + node.port();
        String end = " --timeout 30s --user alice --create c/l -- true";

        assertThat(run(Map.of(), ("exec --url " + dead + "," + live + end).split(" ")))
                .isZero();
        assertThat(run(Map.of(), ("exec --url " + dead + " --url " + live + end).split(" ")))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "'ws://127.0.0.1:1,b', '--url b: expected ws://HOST:PORT/rtm or wss://HOST:PORT/rtm'",
        "',', '--url : expected ws://HOST:PORT/rtm'",
        "'ws://127.0.0.1:70000', '--url ws://127.0.0.1:70000: expected HOST:PORT after ws://'",
        "'wss://node_1:8080', '--url wss://node_1:8080: expected HOST:PORT after wss://'"
    })
    void impossibleUrl_isNamed(String urls, String message) {
        assertThat(run(Map.of(), "exec", "--url", urls, "c/l", "--", "true")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains(message);
    }

    @Test
    void unreachableServiceWithoutTimeout_isReportedAndRetried() throws Exception {
        int port = FreePorts.one();
        CompletableFuture<Integer> status = OwnThread.supply(
                () -> run(Map.of(), "exec", "--url", "ws://127.0.0.1:" + port, "--create", "c/l", "--", "true"));
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> err.toString().contains("cannot connect to ws://127.0.0.1:" + port + "/rtm"));

        try (RunningNode late = RunningNode.with("http.port", String.valueOf(port))) {
            assertThat(status.get()).isZero();
            assertThat(err.toString()).endsWith("Retrying." + System.lineSeparator());
            assertThat(late.port()).isEqualTo(port);
        }
    }

    @Test
    void serviceThatDoesNotDecide_isNotTakenForAnotherOwner() throws Exception {
        String reason = "the service has not answered the request. See: rtm-locks nodes list";
        Vertx vertx = Vertx.vertx();
        try {
            ScriptedGateway withoutQuorum = new ScriptedGateway(vertx, frame -> {});
            CompletableFuture<Integer> waiting = execAt(withoutQuorum, "--wait");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> err.toString().contains("Waiting: " + reason));
            withoutQuorum.hangUp(CloseCode.TOO_MANY_BAD_FRAMES);
            assertThat(waiting.get()).isNotZero();

            assertThat(execAt(withoutQuorum, "--timeout=2s").get()).isEqualTo(ExitStatus.SERVICE_UNAVAILABLE);
            assertThat(err.toString()).contains("in time: " + reason);
        } finally {
            vertx.close();
        }
    }

    /** The node accepts the login, and then answers heartbeats only. */
    private CompletableFuture<Integer> execAt(ScriptedGateway node, String option) throws InterruptedException {
        return execAt(node, option, "true");
    }

    private CompletableFuture<Integer> execAt(ScriptedGateway node, String option, String script)
            throws InterruptedException {
        CompletableFuture<Integer> status = OwnThread.supply(() -> run(
                Map.of(),
                "exec",
                "--url",
                node.url(),
                "--user",
                "alice",
                option,
                "--create",
                "c/l",
                "sh",
                "-c",
                script));
        Duration limit = Duration.ofSeconds(60);
        assertThat(node.awaitConnection(limit)).isTrue();
        node.reply(node.nextFrame(limit), LOGGED_IN);
        node.startHeartbeats();
        return status;
    }

    @Test
    void refusedLogin_hasItsOwnExitStatus() throws IOException {
        try (RunningNode guarded = RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", SECRET)) {
            String url = "ws://127.0.0.1:" + guarded.port();
            String[] arguments = {
                "exec",
                "--url",
                url,
                "--create",
                "--user",
                "alice",
                "c/l",
                "--",
                "sh",
                "-c",
                "test -z \"$RTM_LOGIN_TOKEN\""
            };
            assertThat(run(Map.of(), arguments)).isEqualTo(ExitStatus.LOGIN_REFUSED);
            assertThat(err.toString()).contains("--token");

            StringWriter token = new StringWriter();
            Main.commandLine(Map.of("RTM_AUTH_HMAC_SECRET", SECRET))
                    .setOut(new PrintWriter(token, true))
                    .execute("token", "create", "-u", "alice");
            assertThat(run(Map.of("RTM_LOGIN_TOKEN", token.toString().strip() + "\r"), arguments))
                    .isZero();
            Path file = SavedForm.POWERSHELL.write(directory.resolve("token"), token.toString());
            assertThat(run(Map.of("RTM_LOGIN_TOKEN_FILE", file.toString()), arguments))
                    .isZero();
            assertThat(run(Map.of("RTM_LOGIN_TOKEN", "", "RTM_LOGIN_TOKEN_FILE", file.toString()), arguments))
                    .isZero();
            assertThat(err.toString()).doesNotContain("Could not renew");
            assertThat(run(Map.of("RTM_LOGIN_TOKEN", "", "RTM_LOGIN_TOKEN_FILE", ""), arguments))
                    .isEqualTo(ExitStatus.LOGIN_REFUSED);
            Files.writeString(file, "wrong");
            assertThat(run(Map.of("RTM_LOGIN_TOKEN_FILE", file.toString()), arguments))
                    .isEqualTo(ExitStatus.LOGIN_REFUSED);
            assertThat(err.toString()).doesNotContain("Retrying");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "l -- true",
                "_admin/l -- true",
                "c/ -- true",
                "c/l",
                "c/l --",
                "--no-wait --wait c/l -- true",
                "--url http://x c/l -- true",
                "--user _admin c/l -- true",
                "--ttl x c/l -- true",
                "-w . c/l -- true",
                "-E 256 c/l -- true"
            })
    void invalidArguments_exitWith2(String arguments) {
        assertThat(run(Map.of(), ("exec " + arguments).split(" "))).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("See: rtm-locks exec --help");
    }

    @Test
    void signal_terminatesCommandAndReleasesLock() throws Exception {
        Process process = new ProcessBuilder(
                        PackagedJar.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.rtmlocks.Main",
                        "exec",
                        "--url",
                        "ws://127.0.0.1:" + node.port(),
                        "--user",
                        "alice",
                        "--create",
                        "--ttl",
                        "300s",
                        "c/l",
                        "--",
                        "sh",
                        "-c",
                        echoTo("started", "x") + "; exec sleep 600")
                .inheritIO()
                .start();
        try {
            awaitFile("started");
            process.destroy();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(128 + 15);
            node.login("bob").awaitLock("l", view -> view.getString("owner").isEmpty());
        } finally {
            process.destroyForcibly();
        }
    }

    private TestClient loginAsOwner(String user) {
        TestClient client = node.login(user);
        client.callLock("setLock", "l");
        client.callLock("acquireLock", "l");
        return client;
    }

    private String echoTo(String file, String text) {
        return "echo \"" + text + "\" > " + directory.resolve(file);
    }

    private String readFile(String file) throws IOException {
        return Files.readString(directory.resolve(file)).strip();
    }

    private void awaitFile(String file) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        Files.exists(directory.resolve(file)) && !readFile(file).isEmpty());
    }

    /** Runs a script under the lock as alice, connected through the proxy. */
    private CompletableFuture<Integer> startThrough(NetworkLine proxy, String ttl, String script) {
        String url = "ws://127.0.0.1:" + proxy.port();
        return OwnThread.supply(() -> run(
                Map.of(),
                "exec",
                "--url",
                url,
                "--user",
                "alice",
                "--create",
                "--ttl",
                ttl,
                "c/l",
                "--",
                "sh",
                "-c",
                script));
    }

    private CompletableFuture<Integer> start(String... arguments) {
        return OwnThread.supply(() -> exec(arguments));
    }

    private int exec(String... arguments) {
        List<String> all = new ArrayList<>(List.of("exec", "--url", "ws://127.0.0.1:" + node.port()));
        if (!List.of(arguments).contains("--user")) {
            all.addAll(List.of("--user", "alice"));
        }
        all.addAll(List.of(arguments));
        return run(Map.of(), all.toArray(String[]::new));
    }

    private int run(Map<String, String> environment, String... arguments) {
        return Commands.run(environment, System.in, Writer.nullWriter(), err, arguments);
    }
}
