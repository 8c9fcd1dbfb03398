// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.handler.PreVoteRequestHandler;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.rtmlocks.bus.NodePulses;
import io.rtmlocks.lock.model.Times;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps load from causing elections: counts the {@link NodePulses pulses} of a node as heartbeats of its replica, or as its responses.
 *
 * <pre>
 * the other replica, leader or follower                     | is given up
 * ----------------------------------------------------------+------------------------------------------------
 * sends nothing, and its node sends no pulses               | after the heartbeat timeout
 * sends nothing, but its node sends pulses                  | after {@link Times#BUSY_REPLICA_MILLIS}
 * last wrote in another term, as it does to ask for votes   | after the heartbeat timeout
 * leads, and its node has refused a connection              | at once
 * </pre>
 *
 * <p>The second limit is in real time, which includes pauses of this process. It bounds how long a leader that has been replaced can go
 * on acknowledging messages of gateways. Confined to the shard's context.
 */
final class PeerLiveness {

    /** Matches no request, so the leader keeps waiting for the real response. */
    private static final long NO_REQUEST = -1;

    /** All followers learn of a refusal at about the same moment. They ask for votes this far apart, so that they do not split them. */
    private static final long CANDIDACY_STEP_MILLIS = 80;

    private static final int NO_TERM = -1;

    private final RaftNodeImpl node;
    private final RaftPorts ports;
    private final ScaledExecutor executor;
    private final long timeoutMillis;
    private final Map<RaftEndpoint, LastMessage> lastMessages = new HashMap<>();
    private int termOfGoneLeader = NO_TERM;

    private record LastMessage(int term, long atMillis) {}

    PeerLiveness(RaftNodeImpl node, RaftPorts ports, RaftSettings settings, ScaledExecutor executor) {
        this.node = node;
        this.ports = ports;
        this.executor = executor;
        this.timeoutMillis = settings.heartbeatTimeoutMillis();
    }

    void onMessage(RaftMessage message) {
        lastMessages.put(
                message.getSender(),
                new LastMessage(message.getTerm(), ports.monotonicMillis().getAsLong()));
    }

    /** Brings MicroRaft's times of the last heartbeat and the last responses up to date. Call it before MicroRaft judges them. */
    void refresh() {
        long nowMillis = ports.monotonicMillis().getAsLong();
        lastMessages.values().removeIf(last -> nowMillis - last.atMillis >= Times.BUSY_REPLICA_MILLIS);
        lastMessages.forEach((peer, last) -> {
            long overdueMillis = nowMillis - last.atMillis - (Times.BUSY_REPLICA_MILLIS - timeoutMillis);
            long silentMillis = Math.max(overdueMillis, ports.transport().silentMillis((ReplicaEndpoint) peer));
            if (silentMillis < timeoutMillis && last.term == node.state().term()) {
                executor.runBackdated(silentMillis, () -> markHeard(peer));
            }
        });
    }

    /** Gives the leader up if it is on a node that is gone. The other voters must agree, and the leader's next message undoes it. */
    void onNodeGone() {
        if (node.state().role() != RaftRole.FOLLOWER
                || !(node.getLeaderEndpoint() instanceof ReplicaEndpoint leader)
                || !ports.transport().isGone(leader)) {
            return;
        }
        node.leader(null);
        termOfGoneLeader = node.state().term();
        ports.executor()
                .schedule(
                        rankBeside(leader) * CANDIDACY_STEP_MILLIS, () -> executor.runUnlessStopped(this::askForVotes));
    }

    /** The place of this replica among the other voters. It depends on the shard, so that the new leaders spread over the nodes. */
    private int rankBeside(ReplicaEndpoint leader) {
        List<String> voters = ReplicaEndpoint.listOf(node.getEffectiveMembers().getVotingMembers()).stream()
                .filter(each -> !each.equals(leader))
                .map(ReplicaEndpoint::node)
                .sorted()
                .toList();
        int place = voters.indexOf(((ReplicaEndpoint) node.getLocalEndpoint()).node());
        return Math.floorMod(place + node.getGroupId().hashCode(), Math.max(1, voters.size()));
    }

    private void askForVotes() {
        if (isLeaderGone()
                && node.state().role() == RaftRole.FOLLOWER
                && node.state().preCandidateState() == null) {
            node.runPreVote();
        }
    }

    private boolean isLeaderGone() {
        return termOfGoneLeader == node.state().term() && node.getLeaderEndpoint() == null;
    }

    /** MicroRaft refuses a candidate for as long as the leader's latest heartbeat is recent, even if that leader is gone. */
    void onCandidate(RaftMessage request) {
        refresh();
        if (!isLeaderGone()) {
            node.handle(request);
        } else if (request instanceof VoteRequest vote) {
            node.handle(RaftModelCodec.MODEL
                    .createVoteRequestBuilder()
                    .setGroupId(vote.getGroupId())
                    .setSender(vote.getSender())
                    .setTerm(vote.getTerm())
                    .setLastLogTerm(vote.getLastLogTerm())
                    .setLastLogIndex(vote.getLastLogIndex())
                    .setSticky(false)
                    .build());
        } else {
            executor.runBackdated(-timeoutMillis, new PreVoteRequestHandler(node, (PreVoteRequest) request));
        }
    }

    private void markHeard(RaftEndpoint peer) {
        LeaderState leader = node.state().leaderState();
        FollowerState follower = leader == null ? null : leader.getFollowerStateOrNull(peer);
        if (follower != null) {
            follower.responseReceived(NO_REQUEST, node.getClock().millis());
        } else if (peer.equals(node.getLeaderEndpoint()) && node.state().isKnownMember(peer)) {
            node.leaderHeartbeatReceived();
        }
    }
}
