// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.CapturedLog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows from a machine's cores, heap and descriptors. An operator learns at the start that a limit is out of reach. */
class ProcessLimitsTest {
    private static final Config SINGLE = Config.of(Map.of("limits.connections", "50000"));

    private static List<String> warnings(ProcessLimits process, boolean isDefault) {
        try (CapturedLog log = CapturedLog.of(ProcessLimits.class)) {
            process.check(SINGLE, isDefault);
            return log.events().stream()
                    .map(line -> String.valueOf(line.getKeyValuePairs().get(0).value))
                    .toList();
        }
    }

    private static Config member(int threads) {
        return Config.of(
                Map.of("cluster.members", "127.0.0.1:5701", "cluster.size", "3", "http.threads", "" + threads));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 4096, 1, 1",
        "3, 4096, 1, 1",
        "4, 4096, 4, 2",
        "8, 64, 1, 4",
        "8, 495, 2, 4",
        "96, 512, 2, 8",
        "96, 65536, 8, 8"
    })
    void threads_followFromCoresAndHeap_upToACap(int cores, long heapMiB, int gateways, int shardLoops) {
        ProcessLimits process = new ProcessLimits(1_024, heapMiB << 20, cores);

        assertThat(process.gateways(member(0))).isEqualTo(gateways);
        assertThat(process.shardLoops(member(0))).isEqualTo(shardLoops);
        assertThat(process.shardLoops(SINGLE)).isEqualTo(Math.max(gateways, shardLoops));
    }

    @Test
    void configuredThreads_areObeyed_andTheirDescriptorsAreReserved() {
        ProcessLimits process = new ProcessLimits(1_050, 256L << 20, 2);

        assertThat(process.gateways(member(61))).isEqualTo(61);
        assertThat(process.connectionsMax(member(1))).isEqualTo(800);
        assertThat(process.connectionsMax(member(61))).isEqualTo(640);
    }

    @Test
    void limitsOutOfReach_areNamed() {
        assertThat(warnings(new ProcessLimits(50_000, 2L << 30, 2), false)).containsExactly("few-descriptors");
        assertThat(warnings(new ProcessLimits(70_000, 512L << 20, 2), false)).containsExactly("small-heap");
        assertThat(warnings(new ProcessLimits(20_000, 512L << 20, 2), true)).isEmpty();
        assertThat(warnings(new ProcessLimits(1_024, 2L << 30, 2), true)).containsExactly("few-descriptors");
        assertThat(warnings(new ProcessLimits(70_000, 2L << 30, 2), false)).isEmpty();
        assertThat(ProcessLimits.current().fileDescriptors()).isPositive();
    }
}
