// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;

/** Runs other programs to their end. */
public final class Programs {

    private Programs() {}

    /**
     * Returns what the program printed, including its errors unless the builder redirects them.
     *
     * @throws IOException if it cannot start, or ends with a status other than 0
     */
    public static String run(ProcessBuilder program) throws IOException, InterruptedException {
        Process process = program.redirectErrorStream(program.redirectError() == Redirect.PIPE)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(program.command() + " ended with status " + process.exitValue() + ": " + output);
        }
        return output;
    }

    public static String run(String... command) throws IOException, InterruptedException {
        return run(new ProcessBuilder(command));
    }

    public static boolean succeeds(String... command) throws InterruptedException {
        try {
            run(command);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
