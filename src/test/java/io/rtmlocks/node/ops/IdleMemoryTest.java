// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleMemoryTest {

    @ParameterizedTest
    @CsvSource({
        "-XX:+UseG1GC, 60000, 65",
        "-XX:+UseG1GC -XX:G1PeriodicGCInterval=0, 0, 65",
        "-XX:+UseG1GC -XX:MinHeapFreeRatio=20, 60000, 20",
        "-XX:+UseG1GC -XX:MaxHeapFreeRatio=50, 60000, 40",
        "-XX:+UseSerialGC, 0, 40"
    })
    void optionsOfG1_areSet_unlessTheOperatorHasChosenOthers(String options, String interval, String freePercent)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(options.split(" ")));
        command.add(0, PackagedJar.JAVA);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Probe.class.getName()));

        assertThat(Programs.run(new ProcessBuilder(command)).lines())
                .contains("G1PeriodicGCInterval=" + interval, "MinHeapFreeRatio=" + freePercent);
    }

    static final class Probe {
        public static void main(String[] arguments) {
            IdleMemory.enable();
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            for (String option : List.of("G1PeriodicGCInterval", "MinHeapFreeRatio")) {
                System.out.println(option + "=" + jvm.getVMOption(option).getValue());
            }
        }
    }
}
