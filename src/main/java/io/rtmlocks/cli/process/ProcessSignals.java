// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import java.lang.foreign.Arena;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import jdk.jfr.FlightRecorder;

/** Catches the signals that other processes send to this one, and sends signals to other processes. */
public final class ProcessSignals {
    /** What a signal means to a program. */
    public enum Meaning {
        /** People and service managers send it to end a program. */
        END,
        /** A signal such as SIGUSR1, to which a program can give its own meaning. It ends a program that has no handler for it. */
        CUSTOM,
        /** A notification, which is ignored unless the program has a handler. */
        NOTIFY,
        /** A signal that suspends a program that has no handler for it. */
        SUSPEND;

        /** Whether the signal ends a program that has no handler for it. */
        public boolean isFatal() {
            return this == END || this == CUSTOM;
        }
    }

    /**
     * The signals that Java can catch. The JVM keeps SIGQUIT and the signals of faults for itself, has no names for the real-time signals,
     * and causes SIGPIPE, SIGXFSZ and SIGCHLD itself.
     */
    public enum Kind {
        HUP(Meaning.END),
        INT(Meaning.END),
        TERM(Meaning.END),
        USR1(Meaning.CUSTOM),
        USR2(Meaning.CUSTOM),
        ALRM(Meaning.CUSTOM),
        VTALRM(Meaning.CUSTOM),
        PROF(Meaning.CUSTOM),
        XCPU(Meaning.CUSTOM),
        ABRT(Meaning.CUSTOM),
        IO(Meaning.CUSTOM),
        PWR(Meaning.CUSTOM),
        WINCH(Meaning.NOTIFY),
        URG(Meaning.NOTIFY),
        CONT(Meaning.NOTIFY),
        TSTP(Meaning.SUSPEND),
        TTIN(Meaning.SUSPEND),
        TTOU(Meaning.SUSPEND);

        private final Meaning meaning;

        Kind(Meaning meaning) {
            this.meaning = meaning;
        }

        public Meaning meaning() {
            return meaning;
        }
    }

    /**
     * A signal that this process has received.
     *
     * @param isFromKeyboard whether it is probably Ctrl-C or Ctrl-Z, which all processes in the foreground of the terminal receive
     */
    public record Received(Kind kind, boolean isFromKeyboard) {
        /** The exit status that a shell reports for a process that the signal has ended. */
        public int exitStatus() {
            return EXIT_STATUS_BASE + numberOf(kind.name());
        }

        /** Ends this process at once. After Ctrl-C, it dies by the signal, so that a calling shell script stops too. */
        public void endProcess() {
            if (isFromKeyboard) {
                var _ = setHandler(kind, type -> type.getField("SIG_DFL").get(null));
                send(kind, List.of(ProcessHandle.current().pid()));
            }
            Runtime.getRuntime().halt(exitStatus());
        }
    }

    static final int EXIT_STATUS_BASE = 128;

    private static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");
    private static final int READ_ONLY = 0;

    private ProcessSignals() {}

    /** Gives the signals to a listener, each on a thread of its own, until the result is closed. */
    public static AutoCloseable listen(Consumer<Received> listener) {
        List<AutoCloseable> handlers = Stream.of(Kind.values())
                .map(kind -> setHandler(
                        kind,
                        type -> proxy(type, () -> {
                            if (kind == Kind.USR2 && hasFlightRecorder()) {
                                return;
                            }
                            boolean hasKey = kind == Kind.INT || kind == Kind.TSTP;
                            listener.accept(new Received(kind, hasKey && isInForeground()));
                        })))
                .toList();
        return () -> {
            for (AutoCloseable handler : handlers) {
                handler.close();
            }
        };
    }

    /** Flight Recorder sends SIGUSR2 to the threads that it samples, and Java does not tell a handler who has sent a signal. */
    private static boolean hasFlightRecorder() {
        return ModuleLayer.boot().findModule("jdk.jfr").isPresent() && FlightRecorder.isInitialized();
    }

    /** From now on, SIGHUP runs the action instead of ending the process. */
    public static void onHangUp(Runnable action) {
        var _ = setHandler(Kind.HUP, type -> proxy(type, action));
    }

    /** Ignores every signal in {@link Kind} from now on. */
    static void ignoreAll() {
        for (Kind kind : Kind.values()) {
            var _ = setHandler(kind, type -> type.getField("SIG_IGN").get(null));
        }
    }

    /** Makes an instance of {@code sun.misc.SignalHandler}. */
    private interface HandlerFactory {
        Object create(Class<?> type) throws ReflectiveOperationException;
    }

    /**
     * Sets the handler of a signal. It uses {@code sun.misc.Signal} by reflection, to avoid a compiler warning.
     * A signal that is ignored, as under {@code nohup}, stays ignored, so that a child process inherits that.
     *
     * @return restores the former handler
     */
    private static AutoCloseable setHandler(Kind kind, HandlerFactory handler) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            Object signal = signalType.getConstructor(String.class).newInstance(kind.name());
            Object former = handle.invoke(null, signal, handler.create(handlerType));
            if (handlerType.getField("SIG_IGN").get(null).equals(former)) {
                handle.invoke(null, signal, former);
            }
            return () -> handle.invoke(null, signal, former);
        } catch (InvocationTargetException _) {
            // This system does not have the signal, or -Xrs tells Java to leave it alone.
            return () -> {};
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime does not include the jdk.unsupported module", e);
        }
    }

    /** Asks Java for the number of a signal, because the numbers differ between systems. */
    private static int numberOf(String name) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            return (Integer) signalType.getMethod("getNumber").invoke(signal);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this system does not have the signal " + name, e);
        }
    }

    private static Object proxy(Class<?> type, Runnable action) {
        return Proxy.newProxyInstance(ProcessSignals.class.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> {
            action.run();
            return null;
        });
    }

    /** Whether this process is in the foreground process group of a terminal. */
    public static boolean isInForeground() {
        return ProcessStatus.of(ProcessHandle.current().pid())
                .map(ProcessStatus::isInForeground)
                .orElseGet(() -> !IS_WINDOWS && ownsTerminal());
    }

    /** Asks the terminal, for systems without {@code /proc}. */
    static boolean ownsTerminal() {
        try (Arena arena = Arena.ofConfined()) {
            int terminal = Libc.OPEN.call(arena.allocateFrom("/dev/tty"), READ_ONLY);
            if (terminal < 0) {
                return false;
            }
            int foregroundGroup = Libc.TCGETPGRP.call(terminal);
            Libc.CLOSE.call(terminal);
            return foregroundGroup == Libc.GETPGRP.call();
        }
    }

    /** Sends a signal. Processes of other users do not get it, and Windows has no signals to send. */
    public static void send(Kind signal, Collection<Long> processIds) {
        send(signal.name(), processIds);
    }

    /** Suspends these processes, and then this one, until they get SIGCONT. */
    public static void suspendWith(Collection<Long> processIds) {
        send("STOP", processIds);
        send("STOP", List.of(ProcessHandle.current().pid()));
    }

    private static void send(String signal, Collection<Long> processIds) {
        if (!IS_WINDOWS) {
            int number = numberOf(signal);
            processIds.forEach(each -> Libc.KILL.call(Math.toIntExact(each), number));
        }
    }
}
