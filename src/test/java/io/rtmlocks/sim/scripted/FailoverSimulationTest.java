// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LinkState;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.DefectSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Availability: the failure of one node costs no client its lock or its place. {@code -Drtm.trace=true} prints the frames. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class FailoverSimulationTest {
    private static final Seeds SEEDS = new Seeds(3, 12, 300);

    @Test
    void anyOneNodeFails_noGrantEnds_andNoPlaceIsLost() {
        SEEDS.forEach(seed -> new FailoverSimulation(seed, Defect.NONE).run());
    }

    @Test
    void onlyNodeStalls_itsOwnersKeepTheirGrantsAndConnections() {
        SimulatedCluster cluster = SimulatedCluster.of(1);
        RealClients clients = new RealClients(cluster, new SplittableRandom(0), Defect.NONE);
        List<LinkState> states = new ArrayList<>();
        List<CompletableFuture<Grant>> grants = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            String name = "owner" + i;
            var builder = LocksClient.builder("ws://n0", name).onLinkChange((state, reason) -> states.add(state));
            grants.add(clients.open(name, builder, url -> 0).acquireAsync(name, "lock", AcquireOptions.CREATE));
            cluster.runFor(300);
        }

        for (int stallMillis = 1_000; stallMillis <= 5_000; stallMillis += 1_000) {
            cluster.process(0).pause();
            cluster.runFor(stallMillis);
            cluster.process(0).resume();
            cluster.runFor(10_000);
            assertThat(states).as("after %d ms", stallMillis).doesNotContain(LinkState.DISCONNECTED);
        }

        assertThat(grants)
                .allSatisfy(grant -> assertThat(grant.getNow(null).validFor()).isPositive());
    }

    @Test
    @Tag(Tags.MUTATION)
    void ownersThatMoveTooLate_areDetected() {
        assertDetected(FailoverSimulation.NO_GRANT_ENDS, new Defect() {
            @Override
            public List<String> fromClient(String frame) {
                return frame.matches(".*\"attempt\":[12],.*") ? List.of() : List.of(frame);
            }
        });
    }

    @Test
    @Tag(Tags.MUTATION)
    void waitersThatMoveTooLate_areDetected() {
        assertDetected(FailoverSimulation.NO_PLACE_IS_LOST, new Defect() {
            @Override
            public List<String> toClient(String client, String frame) {
                return List.of(frame.replace("\"heartbeatMs\":5000", "\"heartbeatMs\":50000"));
            }
        });
    }

    private static void assertDetected(String invariant, Defect defect) {
        DefectSearch.assertViolates(invariant, SEEDS, seed -> new FailoverSimulation(seed, defect).run());
    }
}
