// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    default Servers launch() throws IOException {
        return Servers.start(commands());
    }

    default Future<PushClient> connect(NetClient net, Endpoint endpoint, String user, FirstFailure failure) {
        return LoadSession.login(net, endpoint, user, failure).map(PushClient.OfService::new);
    }

    /** A main class of the benchmarks. */
    record TestProgram(String name, Class<?> main) implements Program {
        @Override
        public List<Command> commands() {
            List<String> arguments = List.of("-cp", System.getProperty("java.class.path"), main.getName());
            return List.of(new Command(javaCommand(arguments), Map.of()));
        }
    }

    /**
     * The service as a single node.
     *
     * @param build the folder of an unpacked archive, a jar, or whatever {@code java -cp} takes
     * @param isDurable whether it keeps its state on disk
     */
    record Node(String name, String build, boolean isDurable) implements Program {
        @Override
        public List<Command> commands() throws IOException {
            return List.of(serviceCommand(build, dataSettings(isDurable)));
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
     * The service as a cluster, with a process and a data folder for each node, and encrypted messages. Variables RTM_… of the
     * benchmark's own environment are settings of all nodes.
     *
     * @param ownSettings variables RTM_… of this program alone
     */
    record Cluster(String name, String build, int size, Map<String, String> ownSettings) implements Program {
        @Override
        public List<Command> commands() throws IOException {
            List<Integer> ports = FreePorts.some(size);
            List<Integer> managementPorts = FreePorts.some(size);
            String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
            List<Command> commands = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                Map<String, String> settings = new HashMap<>(dataSettings(true));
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
                commands.add(serviceCommand(build, settings));
            }
            return commands;
        }
    }

    /** Without a data folder, the command is {@code dev}, because {@code serve} needs one. */
    private static Command serviceCommand(String build, Map<String, String> environment) throws IOException {
        Map<String, String> settings = new HashMap<>(UNLIMITED_SETTINGS);
        settings.putAll(environment);
        List<String> arguments = new ArrayList<>();
        Path launcher = Path.of(build, "bin", "rtm-locks");
        if (Files.isExecutable(launcher)) {
            arguments.add(launcher.toString());
            settings.put("JAVA_OPTS", String.join(" ", JAVA_OPTIONS));
        } else if (build.endsWith(".jar") && !build.contains(":")) {
            arguments.addAll(javaCommand(List.of("-jar", build)));
        } else {
            arguments.addAll(javaCommand(List.of("-cp", build, "io.rtmlocks.Main")));
        }
        String folder = settings.get(Servers.DATA_FOLDER);
        if (folder == null) {
            arguments.add("dev");
            return new Command(arguments, settings);
        }
        List<Path> classPath = Files.isExecutable(launcher)
                ? List.of(Path.of(build, "rtm-locks.jar"))
                : Stream.of(build.split(":")).map(Path::of).toList();
        // An earlier release would refuse the new settings in this checkout's conf/rtm-locks.yaml.
        arguments.addAll(List.of("serve", "--config", "/dev/null"));
        return new Command(arguments, TestSettings.variablesOfBuild(classPath, Path.of(folder), settings));
    }

    /** A command of Java with the memory that all have. */
    static List<String> javaCommand(List<String> javaArguments) {
        List<String> command = new ArrayList<>();
        command.add(PackagedJar.JAVA);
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
