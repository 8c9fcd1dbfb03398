// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leaders on one event loop replicate in step, so that their entries share messages and syncs. In each round, every leader
 * that has commands proposes one entry. Commands that arrive meanwhile wait for the next round, so entries grow with the load, and a lone
 * request never waits. Commands that no client is waiting for start no round for up to {@link #PATIENCE_MILLIS}, because most of the cost
 * is for each round, and a crowd that leaves would otherwise cause one for each page.
 *
 * <p>A round ends when all its entries are committed or lost. A shard that is slow or has no quorum delays the others by at most
 * {@link #WAIT_MILLIS_MAX}.
 *
 * <p>Under load, a round is followed by a pause. The clients that it has answered are about to send their next requests, and would just
 * miss a round that started at once, so the load would split into many small rounds. The pause ends when as many requests have arrived as
 * were answered, and lasts no longer than the round did, which is what those clients would have waited otherwise. Confined to the event
 * loop.
 */
final class ReplicationRounds {

    static final long WAIT_MILLIS_MAX = 10;

    static final long PATIENCE_MILLIS = 25;

    /** With fewer requests in a round and behind it, a pause would save too little. */
    static final int BUSY_REQUESTS = 8;

    /** This many waiting requests end any pause. Larger rounds save little, and would keep the gateways and the disks idle in turn. */
    static final int ENOUGH_REQUESTS = 64;

    private final LongSupplier monotonicMillis;
    private final Map<String, String> fasterNodes = new HashMap<>();
    private List<Participant> waiting = new ArrayList<>();
    private int round;
    private int unfinished;
    private boolean isNextRoundUrgent;
    private long startedMillis;
    private int requestsInRound;
    private int waitingRequests;

    /** The number of waiting requests that ends the pause; 0 if there is no pause. */
    private int expectedRequests;

    /** @param turn proposes the leader's entry. Its argument is the number of the round, which it must pass to {@link #onFinished} */
    private record Participant(RaftPorts.ShardExecutor executor, IntConsumer turn) {}

    ReplicationRounds(LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
    }

    /**
     * Runs {@code turn} on the executor when the next round starts. The caller must then call {@link #onFinished} or
     * {@link #onReplicaStopped}. Unless somebody calls {@link #hurry}, the round starts after {@link #PATIENCE_MILLIS}.
     */
    void joinPatiently(RaftPorts.ShardExecutor executor, IntConsumer turn) {
        waiting.add(new Participant(executor, turn));
        if (waiting.size() == 1) {
            int current = round;
            executor.schedule(PATIENCE_MILLIS, () -> startAfter(current));
        }
    }

    /** Like {@link #joinPatiently}, followed by {@link #hurry}. */
    void join(RaftPorts.ShardExecutor executor, IntConsumer turn) {
        waiting.add(new Participant(executor, turn));
        hurry(executor);
    }

    /** Starts the next round as soon as the current one and its pause have ended. */
    void hurry(RaftPorts.ShardExecutor executor) {
        if (isNextRoundUrgent || waiting.isEmpty()) {
            return;
        }
        isNextRoundUrgent = true;
        if (unfinished == 0) {
            startIfDue();
        } else {
            int current = round;
            executor.schedule(WAIT_MILLIS_MAX, () -> startAfter(current));
        }
    }

    /** Counts a command for the next round that a client is waiting for. */
    void onRequest() {
        if (++waitingRequests == expectedRequests) {
            endPause(round);
        }
    }

    void onFinished(RaftPorts.ShardExecutor executor, int finishedRound) {
        if (finishedRound != round || --unfinished > 0) {
            return;
        }
        int requests = Math.min(requestsInRound + waitingRequests, ENOUGH_REQUESTS);
        long pauseMillis = Math.min(monotonicMillis.getAsLong() - startedMillis, WAIT_MILLIS_MAX);
        if (requests >= BUSY_REQUESTS && requests > waitingRequests && pauseMillis > 0) {
            expectedRequests = requests;
            executor.schedule(pauseMillis, () -> endPause(finishedRound));
        }
        startIfDue();
    }

    private void endPause(int previousRound) {
        if (round == previousRound) {
            expectedRequests = 0;
            startIfDue();
        }
    }

    private void startIfDue() {
        if (isNextRoundUrgent && expectedRequests == 0) {
            int current = round;
            waiting.getFirst().executor.execute(() -> startAfter(current));
        }
    }

    /** Starts the next round at once: a stopped replica may never finish its turn, and its timers no longer fire. */
    void onReplicaStopped() {
        startAfter(round);
    }

    /** Starts the round after this one, unless it has started already. */
    private void startAfter(int previousRound) {
        if (round != previousRound) {
            return;
        }
        List<Participant> participants = waiting;
        int started = ++round;
        waiting = new ArrayList<>();
        unfinished = participants.size();
        isNextRoundUrgent = false;
        startedMillis = monotonicMillis.getAsLong();
        requestsInRound = waitingRequests;
        waitingRequests = 0;
        expectedRequests = 0;
        participants.forEach(each -> each.executor.execute(() -> each.turn.accept(started)));
    }

    /**
     * Which of two follower nodes was first to acknowledge the latest request, or null if that is unknown. Leaders with followers on the
     * same two nodes share the answer, so that they all wait for the same node. See {@link SlowFollowerBatcher}.
     *
     * @param pair names both nodes
     */
    @Nullable
    String fasterOf(String pair) {
        return fasterNodes.get(pair);
    }

    void setFaster(String pair, String node) {
        fasterNodes.put(pair, node);
    }
}
