// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.client.ProtocolFields;
import io.rtmlocks.sim.invariant.CommittedHistory;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Whatever the network, the machines and the clocks do: the shard keeps every promise, and when all is well again, everybody is answered.
 */
@Tag(Tags.SIMULATION)
class SimulationTest {

    /** In this run a client returns to several channels, so the order of its requests matters. */
    private static final long SEED_OF_MANY_SUBSCRIPTIONS = 12;

    /** {@link SimulationMutationTest} shows that the fixed ones detect every planted defect. */
    static final Seeds SEEDS = new Seeds(2, 24, 24);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    @Tag(Tags.SLOW)
    void randomFaults_allInvariantsHold() throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        Set<String> unsentFields = ProtocolFields.ofProtocol();
        SEEDS.forEach(seed -> {
            Simulation simulation = run(seed);
            simulation.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
            counts.merge(
                    "commands",
                    simulation.histories().stream()
                            .mapToLong(CommittedHistory::size)
                            .sum(),
                    Long::sum);
            unsentFields.removeAll(simulation.fields().sent());
        });
        System.out.println("simulation: " + counts);
        if (Seeds.REACH_RARE_CASES) {
            assertThat(unsentFields)
                    .as("fields of asyncapi.yaml that no client has sent")
                    .isEmpty();
            assertThat(counts)
                    .containsKeys(
                            "responses of the HTTP API with 201",
                            "responses of the HTTP API with 410",
                            "reads",
                            "shards left",
                            "webhooks",
                            "webhooks repeated",
                            "gaps told",
                            "requests refused for overload",
                            "requests refused for their allowance",
                            "requests refused for memory");
        }
    }

    @Test
    void fixedSeeds_haveEveryMode() {
        assertThat(LongStream.of(SEEDS.fixed()).mapToObj(Mode::of).flatMap(Set::stream))
                .contains(Mode.values());
    }

    @Test
    void anyTwoModes_occurTogetherAndApart() {
        List<Set<Mode>> runs = LongStream.range(0, 1_000).mapToObj(Mode::of).toList();
        for (Mode one : Mode.values()) {
            for (Mode other : EnumSet.complementOf(EnumSet.of(one))) {
                assertThat(runs.stream().filter(modes -> modes.contains(one)).map(modes -> modes.contains(other)))
                        .as("%s with %s", one, other)
                        .contains(true, false);
            }
        }
    }

    private static Simulation run(long seed) {
        Simulation simulation = new Simulation(seed);
        simulation.run();
        return simulation;
    }

    /** Otherwise a seed would say nothing. Objects without a hash of their own have other ones there: serial numbers. */
    @Test
    @Tag(Tags.SLOW)
    void sameSeedInOtherProcess_sameTrace() throws IOException, InterruptedException {
        assertThat(traceHashInProcess("-XX:hashCode=3"))
                .isEqualTo(run(SEED_OF_MANY_SUBSCRIPTIONS).traceHash());
    }

    private static int traceHashInProcess(String option) throws IOException, InterruptedException {
        String output = Programs.run(
                PackagedJar.JAVA,
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:TieredStopAtLevel=1",
                option,
                "-cp",
                System.getProperty("java.class.path"),
                TraceHashMain.class.getName(),
                String.valueOf(SEED_OF_MANY_SUBSCRIPTIONS));
        // Log lines come before the hash.
        return Integer.parseInt(output.substring(output.lastIndexOf('\n') + 1));
    }

    static final class TraceHashMain {

        private TraceHashMain() {}

        public static void main(String[] arguments) {
            System.out.print(run(Long.parseLong(arguments[0])).traceHash());
        }
    }
}
