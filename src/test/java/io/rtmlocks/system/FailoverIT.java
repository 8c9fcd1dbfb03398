// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSize;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * However one node of three fails, its owners keep their grants and its waiters their places: with each client, directly and behind each
 * shipped proxy. The deep run tries every fault, and {@code -Drtm.failover=FROZEN,KILLED} chooses some.
 *
 * <p>It needs root, and leaves the logs of its nodes in {@code target/failover}.
 */
@Tag(Tags.ROOT)
@Tag(Tags.PROCESS)
@Tag(Tags.EXTERNAL)
class FailoverIT {

    private static final int FAULTS = TestSize.of(1, 1, Integer.MAX_VALUE);
    private static final List<String> JVM_ARGUMENTS = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void oneNodeFails_noGrantEndsAndNoPlaceIsLost(@TempDir Path data) throws Exception {
        Sandbox.checkAvailable();
        Path logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target/failover").toAbsolutePath()), "run");
        List<String> faults = Stream.of(FailoverRun.Fault.values())
                .limit(FAULTS)
                .map(Enum::name)
                .toList();
        String chosen = System.getProperty("rtm.failover", String.join(",", faults));

        Sandbox.run(FailoverRun.class, JVM_ARGUMENTS, List.of(chosen, logs.toString(), data.toString()));
    }
}
