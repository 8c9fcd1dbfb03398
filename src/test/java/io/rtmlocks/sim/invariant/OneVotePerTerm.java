// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.shard.raft.ReplicaEndpoint;
import io.rtmlocks.shard.raft.Vote;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** No replica votes for two candidates in one term, however often its node starts. */
public final class OneVotePerTerm {

    private record Ballot(int shard, ReplicaEndpoint voter, int term) {}

    private final Map<Ballot, ReplicaEndpoint> candidates = new HashMap<>();

    /**
     * Looks at what a replica sends.
     *
     * @return the vote in it, or null
     */
    public @Nullable Vote onMessage(byte[] message) {
        Vote vote = Vote.in((ReplicaMessage) NodeMessages.decode(message).get(0));
        if (vote != null) {
            Ballot ballot = new Ballot(vote.shard(), vote.voter(), vote.term());
            ReplicaEndpoint former = candidates.putIfAbsent(ballot, vote.candidate());
            if (former != null && !former.equals(vote.candidate())) {
                throw new InvariantViolation("OneVotePerTerm", vote + " after one for " + former);
            }
        }
        return vote;
    }
}
