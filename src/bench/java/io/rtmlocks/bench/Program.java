// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.FreePorts;
import io.rtmlocks.PackagedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Something that can be started, any number of times: one process, or several that belong together. Each says {@code ready} and
 * where it listens when it serves. All get the same memory.
 */
interface Program {
    /** The time of a compiler thread that has ended could not be told from that of the others. */
    List<String> JAVA_OPTIONS =
            List.of("-XX:-UseDynamicNumberOfCompilerThreads", "-Xms64m", "-Xmx512m", "-Dfile.encoding=UTF-8");

    /** Any that is long enough. */
    String CLUSTER_SECRET = "the benchmark's nodes know each other by this text";

    /** One process. */
    record Command(List<String> arguments, Map<String, String> environment) {}

    String name();

    /** @return one for each process of a new start */
    List<Command> commands() throws IOException;

    default int processes() {
        return 1;
    }

    default Servers launch() throws IOException {
        return Servers.start(commands());
    }

    /** A main class of these tests. */
    record TestProgram(String name, Class<?> main, List<String> arguments) implements Program {
        @Override
        public List<Command> commands() {
            return List.of(new Command(javaCommand(main, arguments.toArray(String[]::new)), Map.of()));
        }
    }

    /** {@link BareVertxServer}, from the same jar as the service. */
    record BareVertx(String name, String classPath, int nodes) implements Program {
        @Override
        public List<Command> commands() {
            String tests = Path.of(URI.create(BareVertxServer.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toString()))
                    .toString();
            return List.of(commandOf(
                    List.of("-cp", classPath + ":" + tests, BareVertxServer.class.getName(), String.valueOf(nodes)),
                    Map.of()));
        }
    }

    /**
     * The service as a single node.
     *
     * @param classPath a jar, or whatever {@code java -cp} takes
     * @param isDurable whether it keeps its state on disk
     * @param settings variables RTM_… that differ from the defaults
     */
    record Node(String name, String classPath, boolean isDurable, Map<String, String> settings) implements Program {
        @Override
        public List<Command> commands() throws IOException {
            Map<String, String> all = new HashMap<>(settings);
            all.putAll(dataSettings(isDurable));
            return List.of(serviceCommand(classPath, List.of("serve"), all));
        }
    }

    /** A durable node that the launcher of the archive starts. */
    record Archive(String name) implements Program {
        @Override
        public List<Command> commands() throws IOException {
            Map<String, String> settings = new HashMap<>(UNLIMITED_SETTINGS);
            settings.putAll(dataSettings(true));
            settings.put("JAVA_OPTS", String.join(" ", JAVA_OPTIONS));
            return List.of(new Command(List.of(PackagedJar.LAUNCHER.toString(), "serve"), settings));
        }
    }

    /** A new folder, which {@link Servers#close} deletes. */
    private static Map<String, String> dataSettings(boolean isDurable) throws IOException {
        return isDurable
                ? Map.of(
                        Servers.DATA_FOLDER,
                        Files.createTempDirectory("bench-data").toString())
                : Map.of();
    }

    /**
     * The service as a cluster, a process a node, with encrypted messages between them. Variables RTM_… of the benchmark's own
     * environment are settings of all nodes.
     *
     * @param ownSettings variables RTM_… of this program alone
     */
    record Cluster(String name, String classPath, int size, boolean isDurable, Map<String, String> ownSettings)
            implements Program {
        @Override
        public int processes() {
            return size;
        }

        @Override
        public List<Command> commands() throws IOException {
            List<Integer> ports = FreePorts.some(size);
            List<Integer> managementPorts = FreePorts.some(size);
            String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
            List<Command> commands = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                Map<String, String> settings = new HashMap<>(dataSettings(isDurable));
                settings.put("RTM_CLUSTER_SECRET", CLUSTER_SECRET);
                System.getenv().forEach((name, value) -> {
                    if (name.startsWith("RTM_")) {
                        settings.put(name, value);
                    }
                });
                settings.putAll(ownSettings);
                settings.put("RTM_NODE_NAME", "n" + i);
                settings.put("RTM_CLUSTER_PORT", String.valueOf(ports.get(i)));
                settings.put("RTM_MANAGEMENT_PORT", String.valueOf(managementPorts.get(i)));
                settings.put("RTM_CLUSTER_MEMBERS", members);
                settings.put("RTM_CLUSTER_SIZE", String.valueOf(size));
                commands.add(serviceCommand(classPath, List.of("serve"), settings));
            }
            return commands;
        }
    }

    /** The service as {@code dev --nodes}: all nodes in one process. */
    record DevProgram(String name, String classPath, int size) implements Program {
        @Override
        public List<Command> commands() throws IOException {
            int port = FreePorts.firstForDevNodes(size);
            return List.of(serviceCommand(
                    classPath,
                    List.of("dev", "--nodes", String.valueOf(size), "--port", String.valueOf(port)),
                    Map.of()));
        }
    }

    private static Command serviceCommand(String classPath, List<String> arguments, Map<String, String> environment) {
        List<String> javaArguments = new ArrayList<>(
                classPath.endsWith(".jar") && !classPath.contains(":")
                        ? List.of("-jar", classPath)
                        : List.of("-cp", classPath, "io.rtmlocks.Main"));
        javaArguments.addAll(arguments);
        Map<String, String> settings = new HashMap<>(arguments.contains("serve") ? UNLIMITED_SETTINGS : Map.of());
        settings.putAll(environment);
        return commandOf(javaArguments, settings);
    }

    private static Command commandOf(List<String> javaArguments, Map<String, String> environment) {
        return new Command(javaCommand(javaArguments), environment);
    }

    /** The command that starts a main class of these tests. */
    static List<String> javaCommand(Class<?> main, String... arguments) {
        List<String> javaArguments =
                new ArrayList<>(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        javaArguments.addAll(List.of(arguments));
        return javaCommand(javaArguments);
    }

    /** A command of Java with the memory that all have. */
    static List<String> javaCommand(List<String> javaArguments) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(JAVA_OPTIONS);
        command.addAll(javaArguments);
        return command;
    }

    /** Limits that count what a single client or address does would only measure themselves. */
    Map<String, String> UNLIMITED_SETTINGS = Map.of(
            "RTM_HTTP_PORT", "0",
            "RTM_MANAGEMENT_PORT", "0",
            "RTM_LIMITS_ACQUIRE_PER_SECOND", "0",
            "RTM_LIMITS_OPS_PER_SECOND", "0",
            "RTM_LIMITS_BYTES_PER_SECOND", "0",
            "RTM_LIMITS_HANDSHAKES_PER_SECOND", "0",
            "RTM_LIMITS_HANDSHAKES_PER_SECOND_PER_ADDRESS", "0",
            "RTM_LIMITS_CONNECTIONS_PER_ADDRESS", "0",
            "RTM_LIMITS_WAITERS_PER_LOCK", "10000",
            "RTM_LIMITS_LOCKS_PER_USER", "1000000");
}
