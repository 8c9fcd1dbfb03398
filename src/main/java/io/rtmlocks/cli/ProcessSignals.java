// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Catches the signals that would end this process, and sends signals to other processes. */
final class ProcessSignals {
    /** The signals that people and service managers send to end a program, with their numbers. */
    enum Kind {
        HUP(1),
        INT(2),
        TERM(15);

        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    /**
     * A signal that has come.
     *
     * @param isFromKeyboard whether somebody pressed Ctrl-C: then all processes in the foreground of the terminal have got it
     */
    record Received(Kind kind, boolean isFromKeyboard) {
        /** The exit status that a shell reports for a process that the signal has ended. */
        int exitStatus() {
            return EXIT_STATUS_BASE + kind.number;
        }

        /** Ends this process at once. After Ctrl-C, a shell script that waits for it ends as well, as it would without Java. */
        void endProcess() {
            if (isFromKeyboard) {
                AutoCloseable unused = setHandler(kind, null);
                send(kind, List.of(ProcessHandle.current().pid()));
            }
            Runtime.getRuntime().halt(exitStatus());
        }
    }

    private static final int EXIT_STATUS_BASE = 128;

    private ProcessSignals() {}

    /** Gives the signals to a listener, each on a thread of its own, until the result is closed. */
    static AutoCloseable listen(Consumer<Received> listener) {
        List<AutoCloseable> handlers = Stream.of(Kind.values())
                .map(kind -> setHandler(
                        kind, () -> listener.accept(new Received(kind, kind == Kind.INT && isInForeground()))))
                .toList();
        return () -> {
            for (AutoCloseable handler : handlers) {
                handler.close();
            }
        };
    }

    /**
     * Sets the handler of a signal. Only {@code sun.misc.Signal} can; its warning of the compiler cannot be suppressed, hence reflection.
     *
     * @param action null to leave the signal to the system
     * @return restores the former handler
     */
    private static AutoCloseable setHandler(Kind kind, @Nullable Runnable action) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            Object signal = signalType.getConstructor(String.class).newInstance(kind.name());
            Object handler = action == null ? handlerType.getField("SIG_DFL").get(null) : proxy(handlerType, action);
            Object former = handle.invoke(null, signal, handler);
            return () -> handle.invoke(null, signal, former);
        } catch (InvocationTargetException e) {
            // With -Xrs, Java leaves signals alone.
            return () -> {};
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime does not include the jdk.unsupported module", e);
        }
    }

    private static Object proxy(Class<?> type, Runnable action) {
        return Proxy.newProxyInstance(
                ProcessSignals.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    action.run();
                    return null;
                });
    }

    /** Whether this process belongs to the foreground of a terminal, which gets what somebody types there. */
    static boolean isInForeground() {
        long processId = ProcessHandle.current().pid();
        return ProcessStatus.of(processId)
                .map(ProcessStatus::isInForeground)
                .orElseGet(() -> isInForegroundByPs(processId));
    }

    private static boolean isInForegroundByPs(long processId) {
        try {
            Process ps = new ProcessBuilder("ps", "-o", "pgid=,tpgid=", "-p", String.valueOf(processId)).start();
            String[] groups = new String(ps.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .strip()
                    .split("\\s+");
            return groups.length == 2 && groups[0].equals(groups[1]);
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends a signal. Processes of other users do not get it. */
    static void send(Kind signal, Collection<Long> processIds) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -s \"$0\" \"$@\"", signal.name()));
        processIds.forEach(each -> command.add(String.valueOf(each)));
        try {
            new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new IllegalStateException("cannot run sh to send a signal", e);
        }
    }
}
