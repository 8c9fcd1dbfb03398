// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.VoteRequest;
import java.util.function.LongSupplier;

/**
 * Keeps replicas from spoiling each other's elections. It affects only who asks for votes and when, never who may get them.
 *
 * <p>MicroRaft 0.9 relies on jitter for that, which is at most 25 ms of real time here. If a vote request needs longer to be synced and
 * delivered, two candidates split the vote again and again. A follower also starts an election while its own vote is still on the way.
 *
 * <pre>
 * state     | input                                                          | next state | effect
 * ----------+----------------------------------------------------------------+------------+------------------------------------------
 * CANDIDATE | a pre-vote request of a rival with the same log                | CANDIDATE  | the request is dropped
 * CANDIDATE | a vote request in the same term, from a node with a lower name | YIELDING   | the rival can win the next term
 * any       | this replica votes for another                                 | YIELDING   |
 * YIELDING  | a response to this replica's pre-vote request                  | YIELDING   | it is dropped; MicroRaft asks again later
 * YIELDING  | the heartbeat timeout passes                                   | FOLLOWER   |
 * </pre>
 *
 * <p>A replica is <em>yielding</em> while it starts no election of its own, to let a rival win. A candidate that can send but not receive
 * cannot keep the others yielding for ever, because {@link ScaledExecutor} soon spaces its attempts further apart than the heartbeat
 * timeout. Confined to the shard's context.
 */
final class Candidacy {

    private final RaftInternals raft;
    private final PeerLiveness liveness;
    private final LongSupplier monotonicMillis;
    private final long yieldMillis;
    private long yieldsUntilMillis = Long.MIN_VALUE;

    Candidacy(RaftInternals raft, RaftPorts ports, RaftSettings settings, PeerLiveness liveness) {
        this.raft = raft;
        this.liveness = liveness;
        this.monotonicMillis = ports.monotonicMillis();
        this.yieldMillis = settings.heartbeatTimeoutMillis();
    }

    /**
     * A candidate ignores the pre-vote request of a rival with the same log. Other rivals get an answer, because a rival with a later log
     * may be the only replica that can win.
     */
    void handle(PreVoteRequest request) {
        boolean hasSameLog =
                request.getLastLogTerm() == raft.lastTerm() && request.getLastLogIndex() == raft.lastIndex();
        if (!raft.isCandidate() || !hasSameLog) {
            liveness.onCandidate(request);
        }
    }

    void handle(PreVoteResponse response) {
        if (monotonicMillis.getAsLong() >= yieldsUntilMillis) {
            raft.node().handle(response);
        }
    }

    void handle(VoteRequest request) {
        liveness.onCandidate(request);
        // MicroRaft handles the request in a queued task, so queue the check of its vote after that.
        raft.execute(() -> afterDecision(request));
    }

    private void afterDecision(VoteRequest request) {
        if (request.getTerm() != raft.term()) {
            return;
        }
        ReplicaEndpoint rival = (ReplicaEndpoint) request.getSender();
        ReplicaEndpoint self = (ReplicaEndpoint) raft.node().getLocalEndpoint();
        boolean losesTie = raft.isCandidate() && rival.node().compareTo(self.node()) < 0;
        if (losesTie) {
            raft.toFollower(raft.term());
        }
        if (losesTie || rival.equals(raft.node().getTerm().getVotedEndpoint())) {
            yieldsUntilMillis = monotonicMillis.getAsLong() + yieldMillis;
        }
    }
}
