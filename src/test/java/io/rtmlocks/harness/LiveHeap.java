// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.io.IOException;
import java.nio.file.Path;

/** Measures the live objects of another JVM. A class histogram collects and counts in one pause, so it includes no new garbage. */
public final class LiveHeap {

    private LiveHeap() {}

    public static long bytesOf(long pid) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram =
                Programs.run(jcmd, "-J-Xmx32m", "-J-XX:TieredStopAtLevel=1", String.valueOf(pid), "GC.class_histogram");
        return Long.parseLong(histogram.replaceAll("(?s).*\\sTotal +\\d+ +(\\d+).*", "$1"));
    }
}
