// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MavenJars;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Seeds;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs Jazzer on each {@link FuzzTarget} for {@code -Drtm.fuzz.seconds}; {@code .ci/deep fuzz} runs it. The inputs that reached new code
 * stay in {@code target/fuzz} for the next run, and one that fails is written beside them.
 *
 * <p>The deep run gives each target two minutes, and this command ten:
 *
 * <pre>
 * mvn -q test -Pall -Dtest=CoverageFuzzSuite -Drtm.size=deep -Drtm.fuzz.seconds=600 -Dtest.jvm.timeoutSeconds=0
 * </pre>
 */
class CoverageFuzzSuite {

    private static final int SECONDS = Integer.getInteger("rtm.fuzz.seconds", 120);

    private static String jazzerJar(String artifact) throws IOException, InterruptedException {
        return MavenJars.of("com.code-intelligence", artifact, "0.30.0").toString();
    }

    @ParameterizedTest
    @EnumSource(FuzzTarget.class)
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void mutatedInputs_areServedOrRefused(FuzzTarget target) throws IOException, InterruptedException {
        Path corpus = Files.createDirectories(Path.of("target", "fuzz", target.name()));
        List<byte[]> examples = target.examples();
        for (int i = 0; i < examples.size(); i++) {
            Files.write(corpus.resolve("example-" + i), examples.get(i));
        }

        String output = Programs.run(
                PackagedJar.JAVA,
                "-Xmx1g",
                "-Drtm.fuzz.target=" + target,
                "-cp",
                String.join(
                        File.pathSeparator,
                        jazzerJar("jazzer"),
                        jazzerJar("jazzer-api"),
                        System.getProperty("java.class.path")),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + FuzzTarget.class.getName(),
                "--instrumentation_includes=io.rtmlocks.**",
                "--instrumentation_excludes=io.rtmlocks.sim.**:io.rtmlocks.fuzz.**",
                // The hook for Unsafe breaks Netty's queues.
                "--custom_hook_includes=io.rtmlocks.**",
                // It would report the connections to the node under test.
                "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.ServerSideRequestForgery",
                "--reproducer_path=" + corpus.getParent(),
                "-artifact_prefix=" + corpus + "-",
                "-seed=" + (1 + Seeds.ONE.chooseFirst()),
                "-max_len=2048",
                "-max_total_time=" + SECONDS,
                corpus.toString());

        List<String> summary =
                output.lines().filter(line -> line.contains("DONE")).toList();
        System.out.println(target + ": " + summary);
        assertThat(summary).as(output).hasSize(1);
    }
}
