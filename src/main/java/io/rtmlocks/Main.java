// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks;

import io.rtmlocks.cli.RootCommand;
import io.rtmlocks.cli.process.NativeText;
import io.rtmlocks.config.LogSettings;
import java.io.FileDescriptor;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;

/** Starts the program. Results go to standard output, errors and logs to standard error. */
public final class Main {
    private static final String POOL_THREADS_PROPERTY = "java.util.concurrent.ForkJoinPool.common.parallelism";
    private static final int POOL_THREADS_MIN = 2;

    private Main() {}

    /**
     * Runs the command named by the first argument and ends the process.
     *
     * @param args the command and its options
     */
    public static void main(String[] args) {
        // For the libraries, some of which format numbers and change case in the default locale.
        Locale.setDefault(Locale.ROOT);
        LogSettings.initialize(System.getenv());
        ensureCommonPoolThreads();
        String[] arguments = NativeText.arguments(args);
        String command = arguments.length == 0 ? "" : arguments[0];
        if (command.equals("exec")) {
            skipLogback();
        }
        System.exit(RootCommand.ofThisProcess()
                .commandLine(command)
                .setOut(NativeText.writerTo(FileDescriptor.out))
                .setErr(NativeText.writerTo(FileDescriptor.err))
                .execute(arguments));
    }

    /** In exec, only Java-WebSocket asks for a logger, and starting Logback for it would delay the command by about a fifth. */
    private static void skipLogback() {
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
    }

    /** With a common pool of one thread, Hazelcast starts a new thread for each completed call. */
    private static void ensureCommonPoolThreads() {
        if (System.getProperty(POOL_THREADS_PROPERTY) == null) {
            int threads = Math.max(POOL_THREADS_MIN, Runtime.getRuntime().availableProcessors() - 1);
            System.setProperty(POOL_THREADS_PROPERTY, String.valueOf(threads));
        }
    }

    /**
     * Creates all commands.
     *
     * @param environment the variables that the commands read instead of those of the process
     */
    public static CommandLine commandLine(Map<String, String> environment) {
        return new RootCommand(environment, System.in).commandLine("");
    }
}
