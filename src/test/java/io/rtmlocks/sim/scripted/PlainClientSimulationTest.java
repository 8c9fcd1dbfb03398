// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.PlainScript;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedLink;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link PlainScript} gets no lock that another user owns, and gets all its replies not much later than its line allows. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class PlainClientSimulationTest {

    /** What a script may wait in all for heartbeats that it does not answer at once. */
    private static final int DELAY_MILLIS_MAX = 2_500;

    /** The round trips in which the node measures a line. */
    private static final int MEASURING_ROUND_TRIPS = 3;

    /** The simulated network and the shard add this to each round trip. */
    private static final int SERVICE_MILLIS = 3 * SimulatedConnection.DELAY_MILLIS_MAX;

    private record SimulatedStage(SimulatedCluster cluster, int node) implements PlainScript.Stage {

        @Override
        public TestClient connect(int roundTripMillis) {
            SimulatedLink link =
                    new SimulatedLink(cluster::runUntil, handler -> cluster.openSocket(node, handler, Defect.NONE));
            link.delay(cluster.scheduler(), roundTripMillis);
            return new TestClient(link);
        }

        @Override
        public void after(long millis, Runnable task) {
            cluster.scheduler().after(millis, task);
        }

        @Override
        public void pause(long millis) {
            cluster.runFor(millis);
        }

        @Override
        public long nowMillis() {
            return cluster.scheduler().nowMillis();
        }
    }

    @Test
    void script_getsTheRightReplies_withoutMuchDelay() {
        new Seeds(10, 30, 500).forEach(seed -> {
            PlainScript script = PlainScript.draw(seed);
            SimulatedCluster cluster = SimulatedCluster.started(seed, Map.of(), 3);

            PlainScript.Outcome outcome = script.play(new SimulatedStage(cluster, Math.floorMod(seed, 3)));

            int roundTrips = (script.asksTogether() ? 1 : script.lists()) + MEASURING_ROUND_TRIPS;
            long millisMax = (long) roundTrips * (script.roundTripMillis() + SERVICE_MILLIS)
                    + (script.heartbeats() == PlainScript.Heartbeats.ALL ? 0 : DELAY_MILLIS_MAX);
            assertThat(outcome.isRight()).as("%s %s", script, outcome).isTrue();
            assertThat(List.of(outcome.first(), outcome.second()))
                    .as("%s", script)
                    .allMatch(run -> run.listsMillis() <= millisMax, "within " + millisMax + " ms");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"removeLock", "logout"})
    void distantOwnerWhoseGrantEndsWhileItsListsWait_getsThemAll(String op) {
        SimulatedCluster cluster = SimulatedCluster.of(1);
        TestClient clerk = cluster.login(0, "clerk");
        IntStream.range(0, 400).forEach(i -> clerk.callLock("setLock", i + "x".repeat(230)));
        TestClient owner = new SimulatedStage(cluster, 0).connect(200);
        owner.login("owner");
        owner.callLock("acquireLock", "l", "create", true);

        List<Long> ids = IntStream.range(0, 6)
                .mapToObj(i -> owner.send("getLock", "channel", "c"))
                .toList();
        cluster.runFor(50);
        owner.sendLock(op, "l");

        assertThat(ids).map(id -> owner.reply(id).getInteger("errorCode")).containsOnly(0);
    }

    @Test
    void subscriberThatStopsAnsweringHeartbeats_stillGetsItsEvents() {
        SimulatedCluster cluster = SimulatedCluster.of(1);
        TestClient subscriber = cluster.login(0, "subscriber");
        subscriber.subscribe("withStorage", true);
        subscriber.awaitHeartbeat(1);
        subscriber.ignoreHeartbeats();
        TestClient writer = cluster.login(0, "writer");

        for (int second = 1; second <= 25; second++) {
            writer.callSuccessfully(
                    "setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", second + "x".repeat(15_000)));
            subscriber.awaitReplies();
            cluster.runFor(1_000);
        }

        assertThat(subscriber.received()).anyMatch(frame -> frame.getInteger("majorRevision", 0) == 25);
    }
}
