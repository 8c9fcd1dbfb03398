// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static io.rtmlocks.shard.raft.RaftMessages.A;
import static io.rtmlocks.shard.raft.RaftMessages.B;
import static io.rtmlocks.shard.raft.RaftMessages.C;
import static io.rtmlocks.shard.raft.RaftMessages.INITIAL_MEMBERS;
import static io.rtmlocks.shard.raft.RaftMessages.appendRequest;
import static io.rtmlocks.shard.raft.RaftMessages.change;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.MembershipChangeMode;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The leader changes the voters, and falls silent before this replica hears of the commit. */
class GroupMembershipTest {

    @Test
    void promotionKnownAsCommittedElsewhere_countsAsVoter() {
        ScriptedReplica replica = new ScriptedReplica(null, List.of(B, C));
        replica.receive(appendRequest(
                1,
                0,
                1,
                List.of(
                        change(1, MembershipChangeMode.ADD_LEARNER, A, INITIAL_MEMBERS, List.of(B, C)),
                        change(
                                2,
                                MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER,
                                A,
                                INITIAL_MEMBERS,
                                INITIAL_MEMBERS))));

        replica.log().membership().plan(new ReplicaGroup(1, List.of("b", "c"), List.of("a")), Set.of());
        assertThat(replica.log().membership().isVoter()).isFalse();

        replica.log().membership().plan(new ReplicaGroup(2, List.of("a", "b", "c"), List.of()), Set.of());
        assertThat(replica.log().membership().isVoter()).isTrue();
    }
}
