// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.DataRestore.Purpose;
import io.rtmlocks.telemetry.ServiceState.Condition;
import io.rtmlocks.telemetry.ServiceState.Status;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster that may lack earlier grants makes no new ones for as long as such a grant can last. */
@Tag(Tags.SIMULATION)
class GrantPauseTest {
    private static final List<Integer> OLD = List.of(0, 1, 2);
    private static final List<Integer> RESTORED = List.of(3, 4, 5);
    private static final long PAUSE = Machines.PAUSE_SECONDS;

    private final Machines machines = new Machines(Long.getLong("rtm.seed", 0), 1);

    private long secondsUntilGranted(int machine) {
        long startMillis = machines.nowMillis();
        machines.await("a grant", () -> machines.grants(machine));
        return (machines.nowMillis() - startMillis) / 1_000;
    }

    private void restore(Purpose purpose) {
        machines.cutOff(OLD);
        machines.begin(OLD, "seat");
        machines.restore(machines.backUp(OLD), RESTORED, purpose);
    }

    private void startRestored() {
        machines.start(RESTORED);
        machines.awaitService(RESTORED);
    }

    @ParameterizedTest
    @CsvSource({"REPLACE, 0, 20", "REPLACE, 80, 80", "COPY, 80, 0"})
    void restore_pausesUnlessItIsACopy(Purpose purpose, String setting, long seconds) {
        restore(purpose);
        machines.cluster.configure("data.waitAfterLossSeconds", setting);
        machines.start(RESTORED);

        assertThat(secondsUntilGranted(3)).isBetween(seconds, seconds + 5);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void restore_pausesForTheLongestLeaseBeforeTheBackup(boolean isEarlierRelease) {
        machines.cutOff(OLD);
        machines.cluster.installFormat(isEarlierRelease ? FormatVersion.PREVIOUS : FormatVersion.CURRENT);
        machines.begin(OLD, "seat");
        machines.cluster.resultOf(machines.startLease(0, 0, "brief-door", 70));
        // An earlier release has no record of a lease that has ended.
        machines.runFor(isEarlierRelease ? 1_000 : 75_000);
        machines.cluster.installFormat(FormatVersion.CURRENT);
        machines.restore(machines.backUp(OLD), RESTORED, Purpose.REPLACE);

        machines.start(RESTORED);

        assertThat(secondsUntilGranted(3)).isBetween(70L, 75L);
    }

    @Test
    void rollingUpgradeDuringThePause_grantsNothingUntilItsEnd() {
        machines.cluster.configure("data.waitAfterLossSeconds", "100");
        machines.cluster.installFormat(FormatVersion.PREVIOUS);
        machines.install(OLD);
        machines.start(OLD);
        machines.init(0);
        long startMillis = machines.nowMillis();
        machines.awaitService(OLD);

        machines.cluster.installFormat(FormatVersion.CURRENT);
        for (int machine : OLD) {
            machines.restart(List.of(machine));
            machines.await("the node", () -> !machines.grants((machine + 1) % 3) && machines.serves(machine));
            machines.awaitService(OLD);
            assertThat(OLD).noneMatch(machines::grants);
        }

        secondsUntilGranted(0);
        assertThat(machines.nowMillis() - startMillis).isBetween(100_000L, 112_000L);
    }

    @Test
    void duringThePause_aRestoredLeaseIsNeitherExtendedNorCommitted() {
        machines.cutOff(OLD);
        machines.begin(OLD, "seat");
        String path = "leases/"
                + machines.cluster
                        .resultOf(machines.startLease(0, 0, "brief-door", 90))
                        .getString("id");
        machines.runFor(1_000);
        machines.restore(machines.backUp(OLD), RESTORED, Purpose.REPLACE);
        startRestored();

        assertThat(List.of(
                        call("PATCH", path, JsonObject.of("seconds", 600)),
                        call("POST", path + "/commit", new JsonObject())))
                .allSatisfy(refusal -> {
                    assertThat(refusal.getInteger("httpStatus")).isEqualTo(503);
                    assertThat(refusal.getString("cause")).isEqualTo("GRANTS_PAUSED");
                    assertThat(refusal.getLong("resumesInMs")).isBetween(60_000L, 90_000L);
                });

        machines.cluster.resultOf(machines.cluster.startAdminCall(3, "resume-grants", new JsonObject()));
        machines.runFor(1_000);
        assertThat(call("POST", path + "/commit", new JsonObject()).getInteger("httpStatus"))
                .isEqualTo(200);
    }

    private JsonObject call(String method, String path, JsonObject body) {
        return machines.cluster.resultOf(machines.startCall(3, method, path, body));
    }

    @Test
    void pauseStartsAgain_aWaiterGetsTheFreeLockOnlyAtItsEnd() {
        restore(Purpose.REPLACE);
        startRestored();
        secondsUntilGranted(3);
        TestClient alice = machines.cluster.login(3, "alice");
        alice.callLock("acquireLock", "l", "create", true);
        machines.cluster.login(4, "bob").queueFor("l");
        machines.meet();
        machines.runFor(2_000);

        alice.callLock("releaseLock", "l");
        machines.runFor((PAUSE - 5) * 1_000);
        assertThat(ownerOf(alice)).isEmpty();

        machines.runFor(7_000);
        assertThat(ownerOf(alice)).isEqualTo("bob");
    }

    private static String ownerOf(TestClient client) {
        return client.callLock("getLock", "l")
                .getJsonArray("locks")
                .getJsonObject(0)
                .getString("owner");
    }

    @Test
    void initWithoutNew_pauses() {
        machines.install(OLD);
        machines.start(OLD);

        assertThat(machines.init(2).getLong("grantsPausedMs")).isEqualTo(PAUSE * 1_000);
        assertThat(secondsUntilGranted(0)).isBetween(PAUSE, PAUSE + 5);
    }

    @Test
    void pause_countsFromTheFirstQuorum_andWorksWithANodeDown() {
        restore(Purpose.REPLACE);
        machines.start(List.of(3));
        machines.runFor(60_000);

        machines.start(List.of(4));

        assertThat(secondsUntilGranted(3)).isBetween(PAUSE, PAUSE + 5);
    }

    @Test
    void restartOfAllNodes_doesNotSkipThePause_andALateNodeDoesNotRepeatIt() {
        restore(Purpose.REPLACE);
        machines.start(List.of(3, 4));
        machines.runFor(5_000);
        machines.stop(RESTORED);
        machines.runFor(60_000);

        machines.start(List.of(3, 4));
        assertThat(secondsUntilGranted(3)).isBetween(PAUSE - 5, PAUSE + 5);

        startRestored();
        machines.restart(RESTORED);
        machines.awaitService(RESTORED);
        assertThat(RESTORED).allMatch(machine -> machines.stateOf(machine).status() == Status.READY);
    }

    @Test
    void duringThePause_newGrantsAreRefused_andHealthSaysWhenItEnds() {
        restore(Purpose.REPLACE);
        startRestored();
        TestClient bob = machines.cluster.login(4, "bob");

        bob.callLock("setLock", "l");
        JsonObject refusal =
                bob.callRefused(-14009, bob.lockRequest("acquireLock", "l").put("retry", true));

        assertThat(refusal.getJsonObject("detail").getString("cause")).isEqualTo("GRANTS_PAUSED");
        assertThat(refusal.getJsonObject("detail").getLong("resumesInMs")).isBetween(1L, PAUSE * 1_000);
        assertThat(machines.locksAt(3)).containsExactly("seat");
        assertThat(machines.stateOf(3).isServing()).isTrue();
        assertThat(machines.stateOf(3).problems()).singleElement().satisfies(problem -> {
            assertThat(problem.condition()).isEqualTo(Condition.GRANTS_HELD);
            assertThat(problem.remainingMillis()).isBetween(1L, PAUSE * 1_000);
        });
    }

    @Test
    void duringThePause_noLockIsRemovedForBeingFree() {
        restore(Purpose.REPLACE);
        startRestored();
        TestClient bob = machines.cluster.login(4, "bob");
        bob.callLock("setLock", "l");

        JsonObject refusal =
                bob.callRefused(-14009, bob.lockRequest("removeLock", "l").put("onlyIfFree", true));

        assertThat(refusal.getJsonObject("detail").getString("cause")).isEqualTo("GRANTS_PAUSED");
        bob.callLock("removeLock", "l");
    }

    /** As with the seats that were sold after the backup. The admin page always sends this guard. */
    @Test
    void duringThePause_anOperatorRemovesTheLocksThatTheAdminPageHasShown() {
        restore(Purpose.REPLACE);
        startRestored();
        TestClient bob = machines.cluster.login(4, "bob");
        bob.callLock("setLock", "l");

        JsonObject reply = machines.cluster.resultOf(
                machines.cluster.startAdminCall(5, "locks/MESSAGE/c/l/remove", JsonObject.of("maxFencingToken", 0)));

        assertThat(reply.getInteger("httpStatus")).as(reply.encode()).isEqualTo(200);
        bob.callRefused(-14008, bob.lockRequest("removeLock", "l"));
    }

    @Test
    void operatorEndsThePauseAtOneNode_itEndsOnAll() {
        restore(Purpose.REPLACE);
        startRestored();

        machines.cluster.resultOf(machines.cluster.startAdminCall(5, "resume-grants", new JsonObject()));
        machines.runFor(1_000);

        assertThat(RESTORED).allMatch(machines::grants);
    }

    @Test
    void replacedNodesWereStillServing_thePauseStartsAgain_butOwnersRenew() {
        restore(Purpose.REPLACE);
        startRestored();
        secondsUntilGranted(3);
        TestClient bob = machines.cluster.login(4, "bob");
        bob.callLock("acquireLock", "l", "create", true);

        machines.meet();
        machines.runFor(2_000);

        bob.callLock("acquireLock", "l");
        assertThat(secondsUntilGranted(3)).isBetween(PAUSE - 2, PAUSE + 2);
    }

    @Test
    void replacedNodesLeadForAnotherMoment_thePauseCountsFromItsEnd() {
        restore(Purpose.REPLACE);
        startRestored();
        secondsUntilGranted(3);

        machines.meet();
        machines.await("the end of the old leaders", () -> OLD.stream().noneMatch(machines::leads));

        assertThat(secondsUntilGranted(3)).isBetween(PAUSE, PAUSE + 3);
    }

    @Test
    void operatorEndsThePauseRightAfterTheMeeting_itDoesNotStartAgain() {
        restore(Purpose.REPLACE);
        startRestored();
        machines.meet();
        machines.awaitCondition(OLD, Condition.REPLACED);

        machines.cluster.resultOf(machines.cluster.startAdminCall(5, "resume-grants", new JsonObject()));
        machines.runFor(5_000);

        assertThat(RESTORED).allMatch(machines::grants);
    }

    @Test
    void oldNodesDieRightAfterTheirFirstGrant_thePauseStartsAgainWhenTheyReturn() {
        restore(Purpose.REPLACE);
        machines.stop(OLD);
        startRestored();
        secondsUntilGranted(3);
        machines.runFor(PAUSE * 1_000);
        machines.start(OLD);
        Future<JsonObject> lease = machines.startLease(0, 0, "brief-door", Machines.PAUSE_SECONDS);
        long endMillis = machines.nowMillis() + Machines.WAIT_MILLIS_MAX;
        while (!lease.isComplete() || lease.result().getInteger("httpStatus") != Machines.CREATED) {
            assertThat(machines.nowMillis()).as("the time of the first grant").isLessThan(endMillis);
            lease = lease.isComplete() ? machines.startLease(0, 0, "brief-door", Machines.PAUSE_SECONDS) : lease;
            machines.cluster.runFor(5);
        }
        machines.stop(OLD);

        machines.meet();
        for (int machine : OLD) {
            machines.start(List.of(machine));
            machines.awaitCondition(List.of(machine), Condition.REPLACED);
            machines.stop(List.of(machine));
        }

        assertThat(machines.grants(3)).isFalse();
    }

    @Test
    void duringThePause_aHostAdmitsNobody() {
        restore(Purpose.REPLACE);
        startRestored();
        secondsUntilGranted(3);
        TestClient host = machines.cluster.login(3, "host");
        host.callLock("setLock", "stage", "moderated", true);
        machines.cluster.login(4, "bob").queueFor("stage");

        machines.meet();
        machines.runFor(2_000);
        JsonObject refusal = host.callRefused(
                -14009, host.lockRequest("admitWaiter", "stage").put("userId", "bob"));

        assertThat(refusal.getJsonObject("detail").getString("cause")).isEqualTo("GRANTS_PAUSED");
        secondsUntilGranted(3);
        assertThat(host.callLock("admitWaiter", "stage", "userId", "bob").getString("owner"))
                .isEqualTo("bob");
    }

    @ParameterizedTest
    @CsvSource({"3, true", "40, false"})
    void replacedNodesReturn_thePauseStartsAgainOnlyIfTheyHaveServedRecently(long downSeconds, boolean pauses) {
        restore(Purpose.REPLACE);
        startRestored();
        secondsUntilGranted(3);
        machines.stop(OLD);
        machines.runFor(downSeconds * 1_000);

        machines.meet();
        machines.start(OLD);
        machines.awaitCondition(OLD, Condition.REPLACED);
        machines.runFor(1_000);

        assertThat(machines.grants(3)).isNotEqualTo(pauses);
    }
}
