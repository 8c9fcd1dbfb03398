// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Users of three browsers reload, follow links, return and leave on slow lines, and 200 programs keep locks, while nodes restart and are
 * cut off: no owner that comes back has lost its lock. Runs for {@code -Drtm.returns.seconds}, when it is named on the command line.
 *
 * <p>It needs root:
 *
 * <pre>
 * mvn verify -Pall -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=ReturnSearch -Drtm.returns.seconds=600
 * </pre>
 */
class ReturnSearch {

    private static final List<String> JVM_ARGUMENTS = List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final Path LOGS = Path.of("target/returns").toAbsolutePath();

    @Test
    @Timeout(value = 10, unit = TimeUnit.HOURS)
    void ownersThatComeBack_keepTheirLocks() throws Exception {
        long seed = Long.getLong("rtm.seed", ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
        int seconds = Integer.getInteger("rtm.returns.seconds", 600);
        System.out.printf("-Drtm.seed=%d -Drtm.returns.seconds=%d%n", seed, seconds);
        Sandbox.checkAvailable();
        Path directory = Files.createTempDirectory(Files.createDirectories(LOGS), "run");

        Sandbox.run(
                ReturnRun.class,
                JVM_ARGUMENTS,
                List.of(String.valueOf(seed), String.valueOf(seconds), directory.toString()));
    }
}
