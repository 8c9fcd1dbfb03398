// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.ops;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;

/**
 * Makes the JVM return the heap that a load has left behind. G1 shrinks the heap only when it has marked it, which it would never do in an
 * idle node. An interval that the operator has set stays as it is, and other collectors ignore it.
 *
 * <p>G1 marks only after a whole interval without a collection. Once the heap has shrunk, open pages cause young collections more often
 * than that, so a node with a steady load does not pay for the marking.
 */
public final class IdleMemory {

    private static final String OPTION = "G1PeriodicGCInterval";
    private static final int INTERVAL_MILLIS = 60_000;

    private IdleMemory() {}

    public static void enable() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            if (jvm.getVMOption(OPTION).getOrigin() == VMOption.Origin.DEFAULT) {
                jvm.setVMOption(OPTION, String.valueOf(INTERVAL_MILLIS));
            }
        } catch (IllegalArgumentException anotherJvm) {
            // The node works all the same.
        }
    }
}
