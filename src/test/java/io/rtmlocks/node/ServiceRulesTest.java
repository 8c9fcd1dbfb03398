// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.rtmlocks.cluster.ClusterHealth;
import io.rtmlocks.gateway.upstream.ShardHealth;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.ServiceRules.Observation;
import io.rtmlocks.node.ServiceRules.Peers;
import io.rtmlocks.telemetry.ServiceState;
import io.rtmlocks.telemetry.ServiceState.Condition;
import io.rtmlocks.telemetry.ServiceState.Problem;
import io.rtmlocks.telemetry.ServiceState.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A node that grants nothing never says that it is ready. It says why at once, and logs the reason if it stays not ready. */
class ServiceRulesTest {

    private static final long INTERVAL_MILLIS = 250;
    private static final ShardHealth GOOD = new ShardHealth(4, 0, 0, 0, 0);
    private static final ShardHealth FULL = new ShardHealth(4, 0, 0, 1, 0);
    private static final ClusterHealth CONFIRMED = new ClusterHealth(4, true, "");
    private static final Observation HEALTHY = member(true, true, Set.of());
    private static final Observation WITHOUT_QUORUM = member(false, true, Set.of());
    private static final Observation LOADING =
            new Observation(DiskState.GOOD, true, Set.of(), false, GOOD, 0, HEALTHY.peers());

    private final ServiceRules rules = new ServiceRules(0);

    @AutoClose
    private final CapturedLog log = CapturedLog.of(ServiceRules.class).at(Level.INFO);

    private long nowMillis;

    private static Observation member(boolean hasQuorum, boolean isVoting, Set<String> missing) {
        Peers peers = new Peers(hasQuorum, false, missing, isVoting, "", "", Set.of(), Map.of(), CONFIRMED);
        return new Observation(DiskState.GOOD, false, Set.of(), false, GOOD, 0, peers);
    }

    private static Observation alone(boolean isDiskStalled, ShardHealth shards, long grantPauseMillis) {
        return new Observation(
                isDiskStalled ? DiskState.STALLED : DiskState.GOOD,
                false,
                Set.of(),
                false,
                shards,
                grantPauseMillis,
                Peers.ofSingleNode(true));
    }

    @Test
    void outage_isNotReadyWithItsReason() {
        expect(WITHOUT_QUORUM, Status.NOT_READY, "no quorum of nodes is reachable");
        expect(member(false, true, Set.of("d", "c")), Status.NOT_READY, "missing: [c, d]. Start them.");
        Peers withOlderNode =
                new Peers(false, false, Set.of("b"), true, "", "the nodes [b]", Set.of(), Map.of(), CONFIRMED);
        expect(
                new Observation(DiskState.GOOD, false, Set.of(), false, GOOD, 0, withOlderNode),
                Status.NOT_READY,
                "the nodes [b] are too old; a rolling upgrade starts from format " + FormatVersion.PREVIOUS);
        expect(member(true, false, Set.of()), Status.NOT_READY, "catching up with the other nodes");
        expect(alone(false, new ShardHealth(4, 3, 0, 0, 0), 0), Status.NOT_READY, "3 shards have no leader");
        expect(alone(true, FULL, 1), Status.NOT_READY, "the disk with data.dir is not responding");
        expect(
                new Observation(DiskState.GOOD, false, Set.of(), true, GOOD, 0, Peers.ofSingleNode(true)),
                Status.NOT_READY,
                "auth.keysUrl");
        expect(
                new Observation(DiskState.GOOD, true, Set.of(3, 1), false, GOOD, 0, WITHOUT_QUORUM.peers()),
                Status.NOT_READY,
                "the replicas of shards [1, 3] have stopped, and their data is kept");
        assertThat(evaluateFor(HEALTHY, INTERVAL_MILLIS)).isEqualTo(ServiceState.READY);
    }

    @Test
    void nodeThatServesButDoesNotGrant_isLimited() {
        expect(alone(false, GOOD, 299_500), Status.LIMITED, "granting no locks for another 300 s");
        expect(alone(false, new ShardHealth(4, 0, 2, 0, 0), 0), Status.LIMITED, "the disk of their leader is full");
        expect(alone(false, FULL, 0), Status.LIMITED, "memory");
    }

    @Test
    void eachProblem_saysHowLongItHasLastedAndWillLast() {
        evaluateFor(alone(false, FULL, 0), 1_000);
        assertThat(evaluateFor(alone(false, FULL, 5_000), 750).problems())
                .extracting(problem -> List.of(problem.condition(), problem.forMillis(), problem.remainingMillis()))
                .containsExactly(
                        List.of(Condition.GRANTS_HELD, 500L, 5_000L), List.of(Condition.STATE_FULL, 1_500L, 0L));

        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        assertThat(evaluateFor(alone(false, FULL, 0), INTERVAL_MILLIS).problems())
                .extracting(Problem::forMillis)
                .containsExactly(0L);
    }

    @Test
    void tableThatLoads_delaysTheStartButDoesNotTakeABusyNodeOut() {
        expect(LOADING, Status.NOT_READY, "catching up");
        expect(HEALTHY, Status.READY, "");
        expect(LOADING, Status.READY, "");
    }

    private static Observation serving(int shards, ClusterHealth health, String... relayedNodes) {
        Peers peers = new Peers(true, false, Set.of(), true, "", "", Set.of(relayedNodes), Map.of(), health);
        return new Observation(
                DiskState.GOOD, false, Set.of(), false, new ShardHealth(shards, 4 - shards, 0, 0, 0), 0, peers);
    }

    @Test
    void startingNode_isReadyOnlyWhenItsPeersConfirmIt() {
        Observation unconfirmed = serving(4, new ClusterHealth(4, false, ""));

        expect(unconfirmed, Status.NOT_READY, "have not confirmed");
        expect(serving(4, CONFIRMED, "b"), Status.NOT_READY, "to and from [b]");
        expect(HEALTHY, Status.READY, "");
        expect(unconfirmed, Status.READY, "");
    }

    @Test
    void shardIsDownForAllNodes_nodeTakesTraffic() {
        ServiceState state = evaluateFor(serving(3, new ClusterHealth(3, true, "")), 60_000);

        assertThat(state.isReady()).isFalse();
        assertThat(state.isServing()).isTrue();
    }

    @Test
    void anotherNodeKeepsServingMoreShards_nodeTakesNoTraffic() {
        Observation worse = serving(3, CONFIRMED);
        assertThat(evaluateFor(worse, INTERVAL_MILLIS).isServing())
                .as("while it starts")
                .isFalse();
        evaluateFor(HEALTHY, INTERVAL_MILLIS);

        assertThat(evaluateFor(worse, ServiceRules.SETTLE_MILLIS - INTERVAL_MILLIS)
                        .isServing())
                .isTrue();
        assertThat(evaluateFor(worse, INTERVAL_MILLIS).isServing()).isFalse();
    }

    @Test
    void nodeThatServesNothing_takesNoTrafficAtOnce() {
        evaluateFor(HEALTHY, INTERVAL_MILLIS);

        assertThat(evaluateFor(serving(0, ClusterHealth.SINGLE_NODE), INTERVAL_MILLIS)
                        .isServing())
                .isFalse();
    }

    @Test
    void linkStaysBroken_nodeIsNotReadyButTakesTraffic() {
        expect(HEALTHY, Status.READY, "");
        expect(serving(4, CONFIRMED, "b"), Status.READY, "");

        ServiceState state = evaluateFor(serving(4, CONFIRMED, "b"), ServiceRules.SETTLE_MILLIS);
        assertThat(state.has(Condition.LINK_BROKEN)).isTrue();
        assertThat(state.isReady()).isFalse();
        assertThat(state.isServing()).isTrue();
    }

    @Test
    void shortOutage_isNotLogged() {
        evaluateFor(WITHOUT_QUORUM, ServiceRules.FIRST_LOG_AFTER_MILLIS - INTERVAL_MILLIS);
        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        assertThat(log.events()).isEmpty();
    }

    @Test
    void slowStart_doesNotEndWithServingAgain() {
        evaluateFor(WITHOUT_QUORUM, ServiceRules.FIRST_LOG_AFTER_MILLIS);
        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        assertThat(logLines()).containsExactly("node-not-ready why=no quorum of nodes is reachable forMs=3000");
    }

    @Test
    void longOutage_isLoggedRepeatedlyAndAtItsEnd() {
        evaluateFor(HEALTHY, INTERVAL_MILLIS);
        evaluateFor(WITHOUT_QUORUM, ServiceRules.FIRST_LOG_AFTER_MILLIS + ServiceRules.LOG_INTERVAL_MILLIS);
        evaluateFor(HEALTHY, 2 * INTERVAL_MILLIS);
        evaluateFor(WITHOUT_QUORUM, ServiceRules.FIRST_LOG_AFTER_MILLIS);
        assertThat(logLines())
                .containsExactly(
                        "node-not-ready why=no quorum of nodes is reachable forMs=3000",
                        "node-not-ready why=no quorum of nodes is reachable forMs=13000",
                        "node-serves-again afterMs=13250",
                        "node-not-ready why=no quorum of nodes is reachable forMs=3000");
    }

    @Test
    void missingNode_isNamedAndLoggedOnce() {
        Observation replaced = member(true, true, Set.of("c"));
        expect(replaced, Status.READY, "under-replicated because these nodes are missing: [c]");
        evaluateFor(replaced, ServiceRules.MISSING_LOG_MILLIS - INTERVAL_MILLIS);
        assertThat(log.events()).isEmpty();
        evaluateFor(replaced, 2 * ServiceRules.MISSING_LOG_MILLIS);
        assertThat(logLines()).containsExactly("replicas-missing nodes=[c]");
    }

    private void expect(Observation node, Status status, String reason) {
        ServiceState state = evaluateFor(node, INTERVAL_MILLIS);
        assertThat(state.status()).isEqualTo(status);
        assertThat(state.reason()).contains(reason);
    }

    /** @return the last state */
    private ServiceState evaluateFor(Observation node, long durationMillis) {
        ServiceState state = ServiceState.READY;
        for (long elapsedMillis = 0; elapsedMillis < durationMillis; elapsedMillis += INTERVAL_MILLIS) {
            nowMillis += INTERVAL_MILLIS;
            state = rules.evaluate(node, nowMillis);
        }
        return state;
    }

    private List<String> logLines() {
        return log.events().stream()
                .map(event -> event.getKeyValuePairs().stream()
                        .map(pair ->
                                pair.key.equals("event") ? String.valueOf(pair.value) : pair.key + '=' + pair.value)
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void emptyNode_namesOnlyInit_andWaitsForTheOperator() {
        Observation empty = new Observation(
                DiskState.GOOD, false, Set.of(), false, new ShardHealth(0, 4, 0, 0, 0), 0, Peers.ofSingleNode(false));

        ServiceState state = evaluateFor(empty, ServiceRules.FIRST_LOG_AFTER_MILLIS);

        assertThat(state.problems()).extracting(Problem::condition).containsExactly(Condition.NO_CLUSTER);
        assertThat(state.needsOperator()).isTrue();
        assertThat(logLines()).singleElement().asString().contains("rtm-locks init");
    }

    @Test
    void quorumIsMissing_theNodeWaitsForTheOperatorOnlyAfterAWhile() {
        assertThat(evaluateFor(WITHOUT_QUORUM, 10_000).needsOperator()).isFalse();
        assertThat(evaluateFor(WITHOUT_QUORUM, 30_000).needsOperator()).isTrue();
    }
}
