// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftMessages.A;
import static io.rtmlocks.shard.raft.RaftMessages.B;
import static io.rtmlocks.shard.raft.RaftMessages.C;
import static io.rtmlocks.shard.raft.RaftMessages.INITIAL_MEMBERS;
import static io.rtmlocks.shard.raft.RaftMessages.appendRequest;
import static io.rtmlocks.shard.raft.RaftMessages.appendSuccess;
import static io.rtmlocks.shard.raft.RaftMessages.change;
import static io.rtmlocks.shard.raft.RaftMessages.entries;
import static io.rtmlocks.shard.raft.RaftMessages.entry;
import static io.rtmlocks.shard.raft.RaftMessages.preVoteResponse;
import static io.rtmlocks.shard.raft.RaftMessages.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.MembershipChangeMode;
import io.microraft.model.log.LogEntry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Messages that MicroRaft alone would handle wrongly, and that {@link RaftMessageHandler} or {@link QuorumCheck} deals with. */
class RaftMessageHandlerTest {

    private final ScriptedReplica replica = new ScriptedReplica(null);
    private final ReplicatedLog log = replica.log();

    /** Otherwise each rejection would raise the term, and end the leadership of another replica. */
    @Test
    void preVoteRejectedForItsLog_leavesTheTerm() {
        int term = log.term();

        replica.receive(preVoteResponse(term + 1, false)); // the voter repeats the term that was asked for
        assertThat(log.term()).isEqualTo(term);

        replica.receive(preVoteResponse(term + 2, false)); // the voter has a later term
        assertThat(log.term()).isEqualTo(term + 2);
    }

    /** Voters a, b, c; c has died and is back as a learner; then b falls silent: no majority is left. */
    @Test
    void onlyLearnerResponds_leaderStepsDown() {
        replica.winElection(1);
        replica.receive(appendSuccess(B, 1, 1));
        ReplicaEndpoint restarted = new ReplicaEndpoint("c", "ii");
        log.membership().updateEndpoints(Map.of("a", A, "b", B, "c", restarted));
        for (int i = 0; i < 10; i++) {
            replica.runFor(100);
            replica.receive(appendSuccess(B, 1, i < 8 ? 1 : 2)); // entry 2 adds the learner
        }
        assertThat(log.membership().members()).contains(restarted);
        assertThat(log.membership().voters()).containsExactlyInAnyOrder(A, B, C);

        for (int i = 0; i < 300; i++) { // thirty seconds without b
            replica.runFor(100);
            replica.receive(appendSuccess(restarted, 1, 2));
        }

        assertThat(log.isLeader()).as("leads").isFalse();
    }

    /** It has been added again before it could restart: the leader sends it what happened since. */
    @Test
    void removalOfThisReplica_endsItBeforeTheNextEntries() {
        LogEntry removal = change(2, MembershipChangeMode.REMOVE_MEMBER, A, List.of(B, C), List.of(B, C));

        replica.receive(appendRequest(2, 0, 2, List.of(entry(1, 1), removal, entry(3, 1))));

        assertThat(replica.removals()).isEqualTo(1);
        assertThat(replica.appliedCommands()).isZero();
        assertThat(replica.sent()).isEmpty();
    }

    @Test
    void snapshotInWhichThisVoterIsLearner_endsIt() {
        replica.receive(snapshot(2, 9, 2, RaftModelCodec.membersView(8, INITIAL_MEMBERS, List.of(B, C)))
                .build());

        assertThat(replica.removals()).isEqualTo(1);
        assertThat(replica.installedSnapshots()).isZero();
    }

    /** The replica may know no leader, so its response would have no receiver. */
    @Test
    void snapshotOfFormerLeader_isIgnored() {
        replica.receive(snapshot(log.term(), 9, 0).setSenderLeader(false).build());

        assertThat(replica.installedSnapshots()).isZero();
    }

    /** Without a response the leader would offer the same snapshot again and again. */
    @Test
    void snapshotBeforeCommitIndex_isAnsweredWithCommitIndex() {
        replica.receive(appendRequest(2, 0, 12, entries(1, 12, 1)));

        replica.receive(snapshot(2, 9, 1).build());

        assertThat(replica.acknowledged()).containsExactly(12L);
        assertThat(replica.installedSnapshots()).isZero();
    }

    @Test
    void probeBeyondTheLog_isOnlyRejected() {
        replica.receive(appendRequest(2, 9, 9, List.of()));

        assertThat(replica.sent()).singleElement().isInstanceOf(AppendRejection.class);
        assertThat(replica.isOutdated()).isFalse();
    }

    @Test
    void missingAcknowledgedEntries_markTheReplicaOutdatedUnlessTheLeaderIsDeposed() {
        replica.receive(appendRequest(3, 0, 2, entries(1, 2, 1)));

        replica.receive(appendRequest(2, 9, 9, entries(10, 11, 1)));
        assertThat(replica.isOutdated()).isFalse();

        replica.receive(appendRequest(3, 9, 9, entries(10, 11, 1)));
        assertThat(replica.isOutdated()).isTrue();
        assertThat(replica.sent()).isEmpty();
    }

    @Test
    void onlyVoterHearsAnotherLeader_itIsOutdated() {
        ScriptedReplica alone = new ScriptedReplica(null, List.of(A));
        alone.runFor(1_000);

        alone.receive(appendRequest(alone.log().term(), 1, 1, List.of()));

        assertThat(alone.isOutdated()).isTrue();
    }

    /** A follower of release 1.1.0 does this after its disk was reverted. */
    @Test
    void followerRejectsWhatItHasAcknowledged_itCountsAsLagging() {
        replica.winElection(1);
        replica.receive(appendSuccess(B, 1, 1));
        assertThat(log.membership().laggingVoters()).doesNotContain("b");

        replica.receive(new AppendRejection(
                RaftInternals.MODEL
                        .createAppendEntriesFailureResponseBuilder()
                        .setGroupId(0)
                        .setSender(B)
                        .setTerm(1)
                        .setExpectedNextIndex(2)
                        .build(),
                0));

        assertThat(log.membership().laggingVoters()).contains("b");
    }

    /** MicroRaft throws if two offers give different terms for the same snapshot. */
    @Test
    void handlerOfMicroRaftThrows_replicaStops() {
        replica.receive(snapshot(2, 9, 1)
                .setSnapshotChunk(null)
                .setSnapshottedMembers(List.of(C))
                .build());
        assertThat(replica.failures()).isZero();

        replica.receive(snapshot(2, 9, 2).build());

        assertThat(replica.failures()).isOne();
        assertThat(replica.removals()).isZero();
    }
}
