// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A crowd, or the loss of a node, lowers the priority of the optimizing compiler, and of no other thread. */
@Tag(Tags.SLOW)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class CompilerPriorityTest {

    private static final int NICENESS_FIELD = 16;

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 500"})
    void lostNodeOrCrowd_lowersOnlyTheCompiler(int nodes, int clients) throws IOException {
        Process jvm = new ProcessBuilder(
                        PackagedJar.JAVA, "-cp", System.getProperty("java.class.path"), WaitingMain.class.getName())
                .start();
        try {
            assertThat(jvm.getInputStream().read()).isNotNegative();
            int usual = nicenessByThread(jvm).get("java");
            CompilerPriority priority = new CompilerPriority(jvm.pid());

            assertThat(priority.update(1, 0)).isFalse();
            assertThat(priority.update(3, 499)).isFalse();
            assertThat(priority.update(nodes, clients)).isTrue();

            Awaitility.await().until(() -> nicenessByThread(jvm).get("C2 CompilerThre") >= 10);
            assertThat(nicenessByThread(jvm)).containsEntry("java", usual).containsEntry("C1 CompilerThre", usual);
        } finally {
            jvm.destroyForcibly();
        }
    }

    private static Map<String, Integer> nicenessByThread(Process process) throws IOException {
        Map<String, Integer> all = new TreeMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc", String.valueOf(process.pid()), "task"))) {
            for (Path thread : threads.toList()) {
                String[] parts = Files.readString(thread.resolve("stat")).split(" \\(|\\) ");
                all.merge(parts[1], Integer.valueOf(parts[2].split(" ")[NICENESS_FIELD]), Math::max);
            }
        }
        return all;
    }

    static final class WaitingMain {
        private WaitingMain() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println("started");
            System.exit(System.in.read());
        }
    }
}
