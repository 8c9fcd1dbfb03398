// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs a program in new network, process and mount namespaces. They disappear when the program or the test ends. Needs Linux, root,
 * iproute2 and iptables.
 */
final class Sandbox {

    private static final List<String> UNSHARE_COMMAND = List.of(
            "unshare",
            "--mount",
            "--net",
            "--pid",
            "--fork",
            "--kill-child",
            "--mount-proc",
            "sh",
            "-c",
            "mount -t tmpfs tmpfs /run && ip link set lo up && exec \"$@\"",
            "sh");
    private static final List<String> CAPABILITY_CHECK =
            List.of("sh", "-c", "ip netns add trial && ip netns exec trial iptables -w -A INPUT -j DROP");

    private Sandbox() {}

    /** Fails the test if this machine cannot run a sandbox. */
    static void checkAvailable() {
        assertThatCode(() -> Programs.run(new ProcessBuilder(inSandbox(CAPABILITY_CHECK))))
                .as("network namespaces need root and the packages iproute2 and iptables")
                .doesNotThrowAnyException();
    }

    /**
     * Runs a main class in a sandbox, with the class path of this process, and prints its output. If the program fails, so does the test.
     * Its message then repeats the output, because the log of a build shows nothing else.
     */
    static void run(Class<?> main, List<String> jvmArguments, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(PackagedJar.JAVA);
        command.addAll(jvmArguments);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        Process process = new ProcessBuilder(inSandbox(command))
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start();
        try {
            String output =
                    process.inputReader().lines().peek(System.out::println).collect(Collectors.joining("\n"));
            assertThat(process.waitFor())
                    .as("the exit status after this output:%n%s%n", output)
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Ends the calling process when its parent has ended. The sandboxed program calls this. */
    static void exitWithParent() {
        Thread watch = new Thread(
                () -> {
                    try {
                        while (System.in.read() >= 0) {
                            // the parent sends nothing
                        }
                    } catch (IOException e) {
                        // the parent has ended
                    }
                    Runtime.getRuntime().halt(1);
                },
                "end-with-parent");
        watch.setDaemon(true);
        watch.start();
    }

    private static List<String> inSandbox(List<String> command) {
        List<String> all = new ArrayList<>(UNSHARE_COMMAND);
        all.addAll(command);
        return all;
    }
}
