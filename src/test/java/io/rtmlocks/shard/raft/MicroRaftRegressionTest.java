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
import static io.rtmlocks.shard.raft.RaftMessages.snapshot;
import static io.rtmlocks.shard.raft.RaftMessages.voteRequest;
import static io.rtmlocks.shard.raft.ScriptedReplica.SNAPSHOT_EVERY;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.MembershipChangeMode;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.PreVoteRequest;
import io.rtmlocks.lock.model.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Situations that the replica leaves to MicroRaft. Version 0.7 of the library fails each of these tests. */
class MicroRaftRegressionTest {

    private static final ReplicaEndpoint D = new ReplicaEndpoint("d", "i");
    private static final LogEntry D_IS_ADDED =
            change(2, MembershipChangeMode.ADD_LEARNER, D, List.of(A, B, C, D), INITIAL_MEMBERS);

    private final ScriptedReplica replica = new ScriptedReplica(null);
    private final ReplicatedLog log = replica.log();

    @Test
    void responseOfFormerTerm_commitsNothing() {
        replica.winElection(1);
        replica.receive(appendSuccess(B, 1, 1));
        for (int i = 0; i < 30; i++) { // entries 2 to 31 of term 1, which reach nobody
            log.append("g", new Command.Tick());
            replica.runFor(1);
        }
        replica.runFor(1_500);
        assertThat(log.isLeader()).isFalse();
        // c leads term 2 by the vote of b. Its entry 2 reaches nobody.
        replica.receive(voteRequest(2));
        replica.runFor(1_000);
        // b accepts entries 2 to 18 in term 3, but its response is delayed.
        replica.winElection(3);
        // c leads term 4, and replaces those entries on both followers.
        replica.receive(appendRequest(4, 1, 3, List.of(entry(2, 2), entry(3, 4))));
        replica.runFor(1_000);
        replica.winElection(5);
        replica.receive(appendSuccess(B, 5, 4));
        int appliedBefore = replica.appliedCommands();
        log.append("g", new Command.Tick()); // entry 5, on this replica alone
        replica.runFor(2);

        replica.receive(appendSuccess(B, 3, 18));

        assertThat(replica.appliedCommands()).isEqualTo(appliedBefore);
    }

    /** A response was lost, and a snapshot has replaced the entries since. */
    @Test
    void repeatedEntriesBeforeSnapshot_areAnsweredWithCommitIndex() {
        replica.receive(appendRequest(2, 0, SNAPSHOT_EVERY, entries(1, SNAPSHOT_EVERY, 1)));
        replica.receive(appendRequest(2, SNAPSHOT_EVERY, SNAPSHOT_EVERY, entries(2_001, 2_005, 1)));
        assertThat(replica.appliedCommands()).isEqualTo(SNAPSHOT_EVERY);

        replica.receive(appendRequest(2, 0, SNAPSHOT_EVERY, entries(1, 3, 1)));

        assertThat(replica.acknowledged()).containsExactly((long) SNAPSHOT_EVERY);
    }

    /** The previous entry is the last one of the snapshot, and the log goes on after it. */
    @Test
    void repeatedEntriesAfterSnapshot_areAccepted() {
        replica.receive(snapshot(2, 9, 1).build());
        replica.receive(appendRequest(2, 9, 9, entries(10, 11, 1)));

        replica.receive(appendRequest(2, 9, 9, entries(10, 13, 1)));

        assertThat(replica.acknowledged()).containsExactly(13L);
    }

    @Test
    void snapshotUpToEntryInLog_commitsItAndKeepsLaterChange() {
        replica.receive(appendRequest(2, 0, 0, List.of(entry(1, 1), D_IS_ADDED)));

        replica.receive(snapshot(2, 1, 1).build());

        assertThat(replica.acknowledged()).containsExactly(1L);
        assertThat(replica.appliedCommands()).isEqualTo(1);
        assertThat(replica.installedSnapshots()).isZero();
        replica.receive(appendRequest(2, 2, 2, List.of()));
        assertThat(log.membership().members()).contains(D);
    }

    /** An earlier leader had begun to add a member, and reached only this replica. */
    @Test
    void snapshotWithoutUncommittedChange_replacesIt() {
        replica.receive(appendRequest(2, 0, 1, List.of(entry(1, 1), D_IS_ADDED)));

        replica.receive(snapshot(3, 9, 3).build());

        assertThat(replica.acknowledged()).containsExactly(9L);
        assertThat(log.membership().members()).containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void leaderHeardDuringPreVoteFallsSilent_anotherPreVoteStarts() {
        replica.receive(appendRequest(2, 0, 1, entries(1, 1, 1)));
        replica.runFor(1_500);
        assertThat(replica.sent()).hasAtLeastOneElementOfType(PreVoteRequest.class);

        replica.receive(appendRequest(2, 1, 1, List.of()));
        replica.runFor(1_500);

        assertThat(replica.sent()).hasAtLeastOneElementOfType(PreVoteRequest.class);
    }
}
