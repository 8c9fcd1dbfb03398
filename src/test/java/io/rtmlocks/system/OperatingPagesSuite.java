// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.Tags;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link OperatorRun} on the archive in {@code target}. {@code .ci/deep operating} runs it. */
@Tag(Tags.ROOT)
@Tag(Tags.PROCESS)
@Tag(Tags.EXTERNAL)
class OperatingPagesSuite {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void commandsOfTheOperatingPages_runAsWrittenInTheirOrder_andTwice() throws Exception {
        Sandbox.checkAvailable();

        Sandbox.run(OperatorRun.class, List.of("-XX:TieredStopAtLevel=1"), List.of(directory.toString()));
    }
}
