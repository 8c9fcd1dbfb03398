// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.LoadFault;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Alice's acquire throws on some of three replicas, after it has given her the lock. Bob asks for the same lock in the same log entry. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class FailingCommandReplicasTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final Command ALICE_ACQUIRES = acquire("alice", 1);
    private static final Command BOB_ACQUIRES = acquire("bob", 1);

    private final PlantedFailures failures = new PlantedFailures();

    @Parameter
    private boolean hasDisks;

    private GroupSimulation simulation;
    private String leader;
    private Runnable onThrow = () -> {};

    private static Command acquire(String user, long requestId) {
        return new Command.ClientRequest(new Caller(user, 1, requestId), Requests.acquire(CHANNEL, "l", false, 60));
    }

    @BeforeEach
    void start() {
        simulation = new GroupSimulation(1, hasDisks, failures);
        Simulation.NODES.forEach(simulation::start);
        simulation.runFor(5_000);
        leader = simulation.leader();
        simulation.append(new Command.VersionRaised(FormatVersion.CURRENT));
        simulation.runFor(500);
        List.of("alice", "bob").forEach(user -> simulation.append(new Command.SessionOnline(user, 1, user, "g")));
        simulation.runFor(500);
    }

    private void acquireThrowingOn(Predicate<String> isThrowingNode) {
        failures.plant((process, index, command) -> {
            boolean isThrowing = command.equals(ALICE_ACQUIRES) && isThrowingNode.test(process.name());
            if (isThrowing) {
                onThrow.run();
            }
            return isThrowing;
        });
        simulation.append(ALICE_ACQUIRES);
        simulation.append(BOB_ACQUIRES);
    }

    private Reply replyTo(Command command) {
        List<Reply> replies = failures.toldOf(command).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .distinct()
                .toList();
        assertThat(replies).hasSize(1);
        return replies.get(0);
    }

    /** Both send their requests again, as their gateways do for a new leader. */
    private void assertOutcome(boolean isSkipped) {
        simulation.runFor(8_000);
        failures.stop();
        simulation.append(ALICE_ACQUIRES);
        simulation.append(BOB_ACQUIRES);
        simulation.runFor(1_000);

        assertThat(replyTo(isSkipped ? BOB_ACQUIRES : ALICE_ACQUIRES)).isInstanceOf(Reply.Granted.class);
        assertThat(replyTo(isSkipped ? ALICE_ACQUIRES : BOB_ACQUIRES)
                        .rejection()
                        .detail()
                        .cause())
                .isEqualTo(isSkipped ? Rejection.Cause.INTERNAL_ERROR : Rejection.Cause.BUSY);
        assertThat(failures.confirmedCount()).isEqualTo(isSkipped ? 1 : 0);
        assertThat(simulation.hasAgreed()).isTrue();
        assertThat(simulation.nodes())
                .allMatch(each -> each.log().isVoter() && each.log().status().restarts() == 0);
        failures.check(simulation.counts());
    }

    @Test
    void throwsEverywhere_isSkippedAtOnce() {
        acquireThrowingOn(node -> true);
        simulation.runFor(100);

        assertThat(replyTo(BOB_ACQUIRES)).isInstanceOf(Reply.Granted.class);
        assertOutcome(true);
    }

    @Test
    void throwsOnlyOnTheLeader_followersTakeItBack() {
        acquireThrowingOn(leader::equals);

        assertOutcome(true);
    }

    @Test
    void throwsOnOneFollower_takesEffect() {
        String follower = leader.equals("n0") ? "n1" : "n0";
        acquireThrowingOn(follower::equals);

        assertOutcome(false);
    }

    @Test
    void throwsOnBothFollowers_takesEffectAtOnce() {
        acquireThrowingOn(node -> !node.equals(leader));
        simulation.runFor(100);

        assertThat(replyTo(ALICE_ACQUIRES)).isInstanceOf(Reply.Granted.class);
        assertOutcome(false);
    }

    @Test
    void throwsEverywhereAndTheLeaderIsLost_nextLeaderSkipsIt() {
        acquireThrowingOn(node -> true);
        loseLeaderWhenItApplies();

        assertOutcome(true);
    }

    @Test
    void throwsOnlyOnALeaderThatIsLost_takesEffect() {
        acquireThrowingOn(leader::equals);
        loseLeaderWhenItApplies();

        assertOutcome(false);
    }

    /** The leader is cut off before it can confirm the skip. */
    private void loseLeaderWhenItApplies() {
        onThrow = () -> {
            simulation.isolate(leader, 4_000);
            onThrow = () -> {};
        };
        simulation.runFor(1_000);
        assertThat(failures.toldOf(BOB_ACQUIRES)).isEmpty();
        assertThat(failures.confirmedCount()).isZero();
    }

    @Test
    void throwsOnTheNextLeader_whichCopiesTheTableOfAFollower() {
        String next = leader.equals("n0") ? "n1" : "n0";
        acquireThrowingOn(next::equals);
        simulation.runFor(100);
        simulation.node(leader).log().transferLeadershipTo(List.of(next));
        simulation.runFor(300);

        assertThat(simulation.leader()).isEqualTo(next);
        assertOutcome(false);
    }

    /** Neither follower has a better table than the other, but only one of them has seen each command throw. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachFollowerThrowsOnAnotherCommand_andTheLeaderIsCutOff_bothTakeEffect(int first) {
        acquireThrowingOnOneFollowerEach(first);

        simulation.isolate(leader, 7_000);
        simulation.runFor(5_000);

        assertOutcome(false);
    }

    /** Without a disk, the former leader returns as a learner, and is the only replica on which nothing has thrown. */
    @ParameterizedTest
    @ValueSource(ints = {3_007, 3_057, 3_107, 3_157, 3_207})
    void eachFollowerThrowsOnAnotherCommand_andTheLeaderRestarts_bothTakeEffect(int downMillis) {
        acquireThrowingOnOneFollowerEach(1);

        simulation.kill(leader);
        simulation.runFor(downMillis);
        simulation.start(leader);

        assertOutcome(false);
    }

    /** Without a disk, the follower returns as a learner. It dies again, and then neither votes nor answers. */
    @Test
    void throwsOnBothRunningVoters_whileALearnerIsDead_theNextLeaderServes() {
        List<String> followers =
                Simulation.NODES.stream().filter(node -> !node.equals(leader)).toList();
        simulation.kill(followers.get(0));
        simulation.start(followers.get(0));
        simulation.millisUntil(() -> hasDisks || !simulation.group().learners().isEmpty());
        simulation.kill(followers.get(0));
        onThrow = () -> simulation.node(leader).log().transferLeadershipTo(List.of(followers.get(1)));

        acquireThrowingOn(node -> true);
        simulation.runFor(8_000);

        assertThat(simulation.node(followers.get(1)).replica().isServing()).isTrue();
        failures.check(simulation.counts());
    }

    private void acquireThrowingOnOneFollowerEach(int first) {
        List<String> followers =
                Simulation.NODES.stream().filter(node -> !node.equals(leader)).toList();
        failures.plant((process, index, command) ->
                command.equals(process.name().equals(followers.get(first)) ? ALICE_ACQUIRES : BOB_ACQUIRES)
                        && !process.name().equals(leader));
        simulation.append(ALICE_ACQUIRES);
        simulation.append(BOB_ACQUIRES);
        simulation.runFor(100);
    }

    /** Without disks the nodes are upgraded one by one, and copy the table. With disks, all start again at once. */
    @Test
    void upgradeToAReleaseThatThrows_neverSkipsWhatWasAcknowledged() {
        acquireThrowingOn(node -> false);
        simulation.runFor(1_000);
        List<String> restarted = hasDisks ? Simulation.NODES : List.of(leader);
        failures.plant(
                (process, index, command) -> process.fault() == LoadFault.REPLAY && command.equals(ALICE_ACQUIRES));
        restarted.forEach(node -> simulation.setFault(node, LoadFault.REPLAY));
        simulation.runFor(30_000);

        assertThat(simulation.nodes())
                .filteredOn(each -> each.replica().isServing())
                .hasSize(hasDisks ? 0 : 1);
        restarted.forEach(node -> simulation.setFault(node, LoadFault.NONE));
        assertOutcome(false);
    }

    @Test
    void restartWithAReleaseThatDoesNotThrow_staysSkipped() {
        acquireThrowingOn(node -> true);
        simulation.runFor(1_000);
        failures.plant((process, index, command) -> false);
        List<String> restarted = hasDisks ? Simulation.NODES : List.of(leader);
        restarted.forEach(simulation::kill);
        restarted.forEach(simulation::start);
        simulation.runFor(10_000);

        assertOutcome(true);
    }
}
