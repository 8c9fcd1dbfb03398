// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import io.rtmlocks.Programs;
import io.rtmlocks.Tags;
import io.rtmlocks.TestSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Whatever the network, the machines and the clocks do: the shard keeps every promise, and when all is well again, everybody is answered.
 *
 * <p>Every build runs the same seeds. {@code -Drtm.sim.seconds=N} searches among new ones for as long, {@code -Drtm.seed=N} runs one seed
 * again, and {@code -Drtm.trace=true} tells all that happens in it.
 */
class SimulationTest {

    /** In this run a client returns to several channels, so the order of its requests matters. */
    private static final long SEED_OF_MANY_SUBSCRIPTIONS = 12;

    /** A seed chooses the modes of a {@link Simulation} by its remainders. Together, these have every mode. */
    private static final List<Long> SEEDS = List.of(18L, 19L, 6L, 1L).subList(0, TestSize.of(2, 4));

    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("rtm.sim.seconds", 0));

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void randomFaults_allInvariantsHold() throws IOException {
        Long seed = Long.getLong("rtm.seed");
        if (seed != null) {
            run(seed);
            return;
        }
        Map<String, Long> counts = new TreeMap<>();
        Set<String> unsentFields = ProtocolFields.ofProtocol();
        SplittableRandom random = new SplittableRandom();
        long start = System.nanoTime();
        int runs = 0;
        long millis = 0;
        do {
            Simulation simulation = run(SEARCH_NANOS == 0 ? SEEDS.get(runs) : random.nextLong());
            simulation.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
            counts.merge(
                    "commands",
                    simulation.histories().stream()
                            .mapToLong(CommittedHistory::size)
                            .sum(),
                    Long::sum);
            unsentFields.removeAll(simulation.fields().sent());
            millis += simulation.nowMillis();
            runs++;
        } while (SEARCH_NANOS == 0 ? runs < SEEDS.size() : System.nanoTime() - start < SEARCH_NANOS);
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf(
                "simulation: %d seeds in %.1f s (%.1f a second), %.2f simulated hours, %s%n",
                runs, seconds, runs / seconds, millis / 3.6e6, counts);
        if (TestSize.IS_FULL || SEARCH_NANOS > 0) {
            assertThat(unsentFields)
                    .as("fields of asyncapi.yaml that no client has sent")
                    .isEmpty();
            assertThat(counts)
                    .containsKeys(
                            "responses of the HTTP API with 201",
                            "responses of the HTTP API with 410",
                            "reads",
                            "webhooks",
                            "webhooks repeated",
                            "gaps told",
                            "requests refused for overload",
                            "requests refused for their allowance",
                            "requests refused for memory");
        }
    }

    private static Simulation run(long seed) {
        Simulation simulation = new Simulation(seed);
        try {
            simulation.run();
        } catch (InvariantViolation | RuntimeException e) {
            fail(e + System.lineSeparator() + "mvn -q test -Dtest=SimulationTest -Drtm.seed=" + seed, e);
        }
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
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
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
