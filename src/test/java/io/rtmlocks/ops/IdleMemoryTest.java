// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.ops;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class IdleMemoryTest {

    private static final String OPTION = "G1PeriodicGCInterval";

    @Test
    void periodicCollection_isTurnedOn_unlessSomebodyHasSetIt() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

        IdleMemory.enable();
        assertThat(jvm.getVMOption(OPTION).getValue()).isEqualTo("60000");

        jvm.setVMOption(OPTION, "0");
        IdleMemory.enable();
        assertThat(jvm.getVMOption(OPTION).getValue()).isEqualTo("0");
    }
}
