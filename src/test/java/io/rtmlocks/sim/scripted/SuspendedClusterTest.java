// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.version.FormatVersion;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that has given way never displaces the one that went on. */
class SuspendedClusterTest {
    private SimulatedCluster cluster;

    private void beginSeparately(long seed, int[] older, int[] later) {
        beginSeparately(seed, FormatVersion.CURRENT, older, later);
    }

    private void beginSeparately(long seed, int format, int[] older, int[] later) {
        cluster = new SimulatedCluster(seed, Map.of(), older.length, "cluster.shards", "1", "data.dir", "data");
        cluster.installFormat(format);
        for (int one : older) {
            for (int other : later) {
                cluster.breakLink(one, other, 600_000);
                cluster.breakLink(other, one, 600_000);
            }
        }
        cluster.start(older);
        cluster.configure("cluster.size", "" + later.length);
        cluster.start(later);
    }

    private void meet() {
        cluster.runFor(10_000);
        cluster.network().heal();
        cluster.runFor(10_000);
    }

    /**
     * Leaves the cluster of n0, n1 and n2 suspended although it outranks the other, as release 1.3.0 does if n2 misses the meeting. All
     * nodes then get the current format.
     */
    private void suspendUnderFormat20(long seed, int[] older, int[] later) {
        beginSeparately(seed, FormatVersion.STORED_VOTERS_DECIDE - 1, older, later);
        cluster.kill(2);
        meet();
        cluster.installFormat(FormatVersion.CURRENT);
        IntStream.range(0, older.length + later.length)
                .filter(node -> node != 2)
                .forEach(node -> {
                    cluster.kill(node);
                    cluster.launch(node);
                    cluster.runFor(10_000);
                });
    }

    private int leaseStatus(int node) {
        JsonObject lease = JsonObject.of("lockName", "seat", "create", true, "seconds", 3_600);
        return cluster.resultOf(cluster.startApiCall(node, "POST", "hall", "leases", lease))
                .getInteger("httpStatus");
    }

    private void assertSuspended(int node) {
        assertThat(cluster.node(node).core().state().reason()).contains("began separate clusters");
    }

    private void assertNobodyGrants(int nodes) {
        assertThat(IntStream.range(0, nodes).map(this::leaseStatus))
                .as("the answers to a second lease")
                .doesNotContain(201);
    }

    @Test
    void newNodeStartsWhileTheServingOneRestarts_itsLeaseIsKept() {
        beginSeparately(0, new int[] {1}, new int[] {0});
        meet();
        assertSuspended(0);
        assertThat(leaseStatus(1)).isEqualTo(201);

        cluster.configure("cluster.size", "3");
        cluster.kill(1);
        cluster.launch(2);
        cluster.runFor(5_000);
        cluster.launch(1);
        cluster.runFor(10_000);

        assertNobodyGrants(3);
    }

    @Test
    void absentNodeGivesTheSuspendedClusterAMajority_theLeaseOfTheOtherIsKept() {
        suspendUnderFormat20(0, new int[] {3, 4}, new int[] {0, 1, 2});
        assertSuspended(0);
        assertThat(leaseStatus(3)).isEqualTo(201);

        cluster.launch(2);
        cluster.runFor(10_000);

        assertNobodyGrants(5);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void absentNodeOfTheSuspendedClusterReturns_theLeaseOfTheOtherIsKept(long seed) {
        suspendUnderFormat20(seed, new int[] {0, 1, 2}, new int[] {3, 4, 5});
        assertSuspended(0);
        assertThat(leaseStatus(3)).isEqualTo(201);

        cluster.launch(2);
        cluster.runFor(30_000);

        assertNobodyGrants(6);
        assertSuspended(2);
        assertThat(leaseStatus(3)).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void absentNodeReturnsToOneSuspendedNode_whileAllOthersAreDown_theyElectNobody(long seed) {
        suspendUnderFormat20(seed, new int[] {0, 1, 2}, new int[] {3, 4, 5});
        IntStream.of(1, 3, 4, 5).forEach(cluster::kill);

        cluster.launch(2);

        assertThat(cluster.runUntil(() -> !cluster.shardsLedBy(2).isEmpty(), 50, 30_000))
                .isFalse();
        assertSuspended(0);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void oneNodeOfThreeMeetsAStrayNode_theOthersReturnInTurn_theirClusterGoesOn(long seed) {
        beginSeparately(seed, new int[] {3}, new int[] {0, 1, 2});
        assertThat(leaseStatus(0)).isEqualTo(201);
        IntStream.of(1, 2).forEach(cluster::kill);
        meet();
        assertSuspended(0);

        for (int node : new int[] {1, 2}) {
            cluster.launch(node);
            cluster.runFor(15_000);
        }

        assertThat(IntStream.range(0, 4).map(this::leaseStatus)).containsOnly(409);
        assertThat(cluster.node(0).cluster().map().suspensions()).isEmpty();
    }

    @Test
    void leaderOfTheClusterThatWentOnLosesItsDisk_itDoesNotJoinTheSuspendedOne() {
        suspendUnderFormat20(0, new int[] {0, 1, 2}, new int[] {3, 4, 5});
        assertThat(leaseStatus(3)).isEqualTo(201);
        int leader = IntStream.of(3, 4, 5)
                .filter(each -> !cluster.shardsLedBy(each).isEmpty())
                .findFirst()
                .orElseThrow();

        cluster.kill(leader);
        cluster.replaceDisk(leader);
        cluster.launch(leader);
        cluster.runFor(30_000);

        assertSuspended(0);
        assertThat(leaseStatus(leader)).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suspendedNodeIsRemovedForGood_theOtherGoesOn(boolean restarts) {
        beginSeparately(0, new int[] {1}, new int[] {0});
        meet();
        assertSuspended(0);
        assertThat(leaseStatus(1)).isEqualTo(201);

        cluster.kill(0);
        cluster.runFor(10_000);
        if (restarts) {
            cluster.kill(1);
            cluster.launch(1);
            cluster.runFor(5_000);
        }
        cluster.node(1).cluster().remove("n0");
        cluster.runFor(60_000);

        assertThat(leaseStatus(1)).as(cluster.node(1).core().state().reason()).isEqualTo(409);
    }
}
