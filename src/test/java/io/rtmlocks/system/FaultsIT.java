// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes with {@code data.dir} are killed, one and all at once, paused, restarted and partitioned under load: no acknowledged change is
 * lost, no lock has two owners, no subscriber misses an event, and guarded counters are exact.
 *
 * <p>By default each fault is injected once, except for the rolling restart, which {@link RollingUpgradeIT} covers.
 * {@code -Drtm.faults.rounds=50} gives a long run with all of them.
 *
 * <p>It needs root, and leaves the logs of its nodes in {@code target/faults}. The first of these searches takes half an hour, and the
 * second kills all nodes at once a hundred times:
 *
 * <pre>
 * mvn verify -Pall -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=FaultsIT -Drtm.size=deep -Drtm.faults.rounds=50
 * mvn verify -Pall -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=FaultsIT -Drtm.faults.kills=0 \
 *     -Drtm.faults.pauses=0 -Drtm.faults.partitions=0 -Drtm.faults.restarts=0 -Drtm.faults.killsOfAll=100
 * </pre>
 */
@Tag(Tags.ROOT)
@Tag(Tags.PROCESS)
class FaultsIT {

    private static final List<String> JVM_ARGUMENTS =
            List.of("-Xmx1500m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final Path LOGS = Path.of("target/faults").toAbsolutePath();

    @TempDir
    private Path data;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void nodesAndNetworkFail_historyIsCorrect() throws Exception {
        FaultPlan plan = FaultPlan.fromProperties(Seeds.ONE.chooseFirst());
        Path directory = Files.createTempDirectory(Files.createDirectories(LOGS), "run");
        Sandbox.checkAvailable();

        Sandbox.run(FaultRun.class, JVM_ARGUMENTS, List.of(plan.encode(), directory.toString(), data.toString()));
    }
}
