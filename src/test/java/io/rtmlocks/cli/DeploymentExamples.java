// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.contentOf;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigException;
import io.rtmlocks.config.Purpose;
import io.rtmlocks.config.ResolvedSettings;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** Checks the deployment examples in {@code conf} against the program and against each other. Collects one sentence for each problem. */
final class DeploymentExamples {
    /** The longest time that the process needs to drain and close. */
    private static final int STOP_SECONDS_MAX = 20;

    static final Path PRODUCTION = Path.of("conf/production.yaml");

    /** Where commands in the image look for the configuration. */
    private static final String FILE_IN_IMAGE = "/opt/rtm-locks/conf/rtm-locks.yaml";

    private Map<String, String> lastVariables = Map.of();
    private final Path secretFile;
    private final List<String> problems = new ArrayList<>();

    /** @param secretFile a file with a secret; it replaces all secret files that the examples name */
    DeploymentExamples(Path secretFile) {
        this.secretFile = secretFile;
    }

    /** The environment of the node that was checked last. */
    Map<String, String> lastVariables() {
        return lastVariables;
    }

    List<String> problems() {
        return problems;
    }

    DeploymentExamples checkDockerfile(String text) {
        List<String> lines = text.replace("\\\n", " ").lines().toList();
        Map<String, String> environment = new HashMap<>();
        for (String line : lines) {
            String rest = line.substring(line.indexOf(' ') + 1).strip();
            if (line.startsWith("ENV ")) {
                Arrays.stream(rest.split(" +(?=[A-Z_]+=)"))
                        .forEach(each -> environment.put(each.split("=", 2)[0], each.split("=", 2)[1]));
            } else if (line.startsWith("COPY ") && !rest.startsWith("--from")) {
                expect(Files.exists(Path.of(rest.split(" ")[0])), "COPY of a missing file: " + rest);
            }
        }
        expect(lines.stream().anyMatch(line -> line.matches("USER [1-9][0-9]*")), "the container runs as root");
        expect(lines.contains("STOPSIGNAL SIGTERM"), "the node drains only on SIGTERM");
        checkCommands(lines);
        expect(!environment.containsKey("RTM_DATA_DIR"), "the image overrides the data.dir of a settings file");
        String folder = defaultFolderOfImage(text);
        expect(
                text.contains("install -d -m 700 -o 10001 " + folder + "\n"),
                "the node may not write to its default data.dir");
        environment.put("RTM_DATA_DIR", folder);
        environment.put("RTM_AUTH_HMAC_SECRET_FILE", "/run/secrets/hmac");
        loadConfig(environment)
                .forEach(config -> expect(
                        lines.contains("EXPOSE " + config.http().port()),
                        "the port for clients, " + config.http().port() + ", is not exposed"));
        return this;
    }

    /** The {@code data.dir} of the shipped settings file, after the Dockerfile has edited it. */
    private static String defaultFolderOfImage(String dockerfile) {
        Matcher sed = Pattern.compile("RUN sed -i 's,(.*),(.*),' target/rtm-locks/conf/rtm-locks.yaml")
                .matcher(dockerfile);
        String settings = contentOf(new File("conf/rtm-locks.yaml"), StandardCharsets.UTF_8);
        String edited = sed.find() ? settings.replaceAll("(?m)" + sed.group(1), sed.group(2)) : settings;
        return new YamlNode(new Yaml().load(edited)).get("data", "dir").text();
    }

    private void checkCommands(List<String> lines) {
        List<String> startCommand = new ArrayList<>(execForm(lines, "ENTRYPOINT "));
        startCommand.addAll(execForm(lines, "CMD "));
        List<String> healthCommand = execForm(lines, "HEALTHCHECK ").stream()
                .dropWhile(List.of("env", "-i")::contains)
                .toList();
        checkCommand(startCommand, "serve");
        checkCommand(healthCommand, "health");
    }

    /** The words of an instruction in exec form. In shell form a shell would receive the signal instead of Java. */
    private List<String> execForm(List<String> lines, String instruction) {
        String line = lines.stream()
                .filter(each -> each.startsWith(instruction))
                .findFirst()
                .orElse("");
        int start = line.indexOf('[');
        expect(start >= 0, "no " + instruction.strip() + " in exec form");
        return start < 0 ? List.of() : new Yaml().load(line.substring(start));
    }

    private void checkCommand(List<String> commandLine, String expected) {
        if (commandLine.isEmpty() || !Path.of(commandLine.get(0)).endsWith("rtm-locks")) {
            problems.add("the command does not start the launcher: " + commandLine);
            return;
        }
        CommandLine program = new CommandLine(expected.equals("serve") ? new ServeCommand() : new HealthCommand());
        List<String> arguments = commandLine.subList(1, commandLine.size());
        if (arguments.isEmpty() || !arguments.get(0).equals(program.getCommandName())) {
            problems.add("the command is not " + expected + ": " + commandLine);
            return;
        }
        try {
            program.parseArgs(arguments.subList(1, arguments.size()).toArray(String[]::new));
        } catch (CommandLine.ParameterException e) {
            problems.add("the program refuses the arguments " + arguments + ": " + e.getMessage());
        }
    }

    DeploymentExamples checkCompose(String text) {
        YamlNode file = new YamlNode(new Yaml().load(text));
        List<Config> configs = new ArrayList<>();
        Set<String> published = new HashSet<>();
        for (String name : file.get("services").names()) {
            YamlNode service = file.get("services", name);
            Map<String, String> environment = service.get("environment").texts();
            for (Config config : loadConfig(environment)) {
                configs.add(config);
                String host = service.get("networks", "nodes", "ipv4_address").text();
                expect(host.equals(config.cluster().host()), name + " has the address " + host);
                expect(
                        config.node().name().equals(name),
                        name + " is called " + config.node().name());
                expect(
                        service.get("volumes").list().stream()
                                .anyMatch(volume -> volume.toString()
                                        .endsWith(":" + config.data().dir())),
                        name + " keeps its data on no volume");
                Arrays.stream(service.get("ports").text().split("[\\[\\], ]+"))
                        .filter(port -> !port.isEmpty())
                        .forEach(port -> {
                            expect(port.endsWith(":" + config.http().port()), name + " publishes " + port);
                            expect(published.add(port), "two services publish " + port);
                        });
            }
            environment.values().stream()
                    .filter(value -> value.startsWith("/run/secrets/"))
                    .map(value -> value.substring("/run/secrets/".length()))
                    .forEach(each -> expect(
                            service.get("secrets").text().contains(each)
                                    && file.get("secrets").names().contains(each),
                            name + " is not given the secret " + each));
            checkGracePeriod(service.get("stop_grace_period").text().replace("s", ""), name);
            expect(
                    service.get("configs").text().contains("source=settings, target=" + FILE_IN_IMAGE)
                            && file.get("configs", "settings", "file").text().equals("./conf/production.yaml"),
                    name + " lacks the production settings");
            expect(!service.get("mem_limit").text().isEmpty(), name + " has no memory limit");
        }
        long builds = file.get("services").names().stream()
                .filter(name -> !file.get("services", name, "build").text().isEmpty())
                .count();
        expect(builds == 1, "the image is built " + builds + " times");
        checkCluster(configs);
        return this;
    }

    DeploymentExamples checkKubernetes(String text) {
        Map<String, YamlNode> all = new HashMap<>();
        for (Object each : new Yaml().loadAll(text)) {
            YamlNode object = new YamlNode(each);
            all.put(
                    object.get("kind").text() + " "
                            + object.get("metadata", "name").text(),
                    object);
        }
        YamlNode set = Objects.requireNonNull(all.get("StatefulSet rtm-locks"));
        YamlNode pod = set.get("spec", "template", "spec");
        YamlNode container = pod.get("containers").items().get(0);
        String peers = set.get("spec", "serviceName").text();
        List<Config> configs = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(set.get("spec", "replicas").text()); i++) {
            Map<String, String> environment =
                    new HashMap<>(Objects.requireNonNull(all.get("ConfigMap rtm-locks-addresses"))
                            .get("data")
                            .texts());
            for (YamlNode variable : container.get("env").items()) {
                String field =
                        variable.get("valueFrom", "fieldRef", "fieldPath").text();
                environment.put(
                        variable.get("name").text(), field.equals("metadata.name") ? "rtm-locks-" + i : "10.0.0." + i);
            }
            for (Config config : loadConfig(environment)) {
                configs.add(config);
                String self =
                        "rtm-locks-" + i + "." + peers + ":" + config.cluster().port();
                expect(config.cluster().members().contains(self), "cluster.members does not contain " + self);
                checkPorts(container, config);
                expect(isOnClaimedVolume(config.data().dir(), set, container), "data.dir is on no volume of the pod");
            }
            checkSecretFiles(environment, container);
        }
        checkCluster(configs);
        checkSettingsMount(pod, container);
        checkProbes(container);
        checkServiceOfNodes(
                all.getOrDefault("Service " + peers, new YamlNode(null)).get("spec"));
        expect(
                set.get("spec", "podManagementPolicy").text().equals("Parallel"),
                "the first node waits forever for the others to start");
        expect(
                all.get("PodDisruptionBudget rtm-locks") != null
                        && all.get("PodDisruptionBudget rtm-locks")
                                .get("spec", "maxUnavailable")
                                .text()
                                .equals("1"),
                "more than one node may be evicted at a time");
        checkGracePeriod(pod.get("terminationGracePeriodSeconds").text(), "the pod");
        List<String> arguments = new ArrayList<>(List.of("rtm-locks"));
        container.get("args").list().forEach(each -> arguments.add(String.valueOf(each)));
        checkCommand(arguments, "serve");
        return this;
    }

    private void checkSettingsMount(YamlNode pod, YamlNode container) {
        expect(
                container
                                .get("volumeMounts")
                                .text()
                                .contains("name=settings, mountPath=" + FILE_IN_IMAGE + ", subPath=production.yaml")
                        && pod.get("volumes").text().contains("name=settings, configMap={name=rtm-locks-settings}"),
                "the pod lacks the production settings");
    }

    private void checkServiceOfNodes(YamlNode service) {
        expect(service.get("clusterIP").text().equals("None"), "the service of the nodes is not headless");
        expect(
                service.get("publishNotReadyAddresses").text().equals("true"),
                "nodes that are not ready cannot resolve each other");
    }

    private static boolean isOnClaimedVolume(String path, YamlNode set, YamlNode container) {
        List<String> claimed = set.get("spec", "volumeClaimTemplates").items().stream()
                .map(claim -> claim.get("metadata", "name").text())
                .toList();
        return container.get("volumeMounts").items().stream()
                .filter(mount -> claimed.contains(mount.get("name").text()))
                .anyMatch(mount -> path.startsWith(mount.get("mountPath").text() + "/"));
    }

    private void checkPorts(YamlNode container, Config config) {
        Map<String, Integer> ports = Map.of(
                "clients", config.http().port(),
                "management", config.management().port(),
                "cluster", config.cluster().port());
        for (YamlNode port : container.get("ports").items()) {
            String name = port.get("name").text();
            expect(
                    port.get("containerPort").text().equals(String.valueOf(ports.get(name))),
                    "the port " + name + " is " + ports.get(name));
        }
        expect(config.management().host().equals("0.0.0.0"), "the kubelet cannot reach the health checks");
    }

    private void checkSecretFiles(Map<String, String> environment, YamlNode container) {
        String mount =
                container.get("volumeMounts").items().get(0).get("mountPath").text() + "/";
        environment.forEach((name, value) -> expect(
                !name.endsWith("_FILE")
                        || (value.startsWith(mount)
                                && Set.of("cluster", "hmac", "management").contains(value.substring(mount.length()))),
                name + " names a file that the secret does not contain: " + value));
    }

    private void checkProbes(YamlNode container) {
        Map.of("startupProbe", "/health/started", "readinessProbe", "/health/serving", "livenessProbe", "/health/live")
                .forEach((probe, path) -> {
                    YamlNode http = container.get(probe, "httpGet");
                    expect(
                            http.get("path").text().equals(path),
                            probe + " requests " + http.get("path").text());
                    expect(http.get("port").text().equals("management"), probe + " uses another port");
                });
    }

    DeploymentExamples checkSystemd(String unit, String environmentFile) {
        Map<String, String> environment = new HashMap<>();
        unit.lines()
                .filter(line -> line.startsWith("Environment="))
                .forEach(line -> putVariable(environment, line.substring(12)));
        environmentFile.lines().filter(line -> line.matches("[A-Z].*")).forEach(line -> putVariable(environment, line));
        loadConfig(environment).forEach(config -> {
            expect(
                    config.cluster()
                            .members()
                            .contains(config.cluster().host() + ":"
                                    + config.cluster().port()),
                    "cluster.members does not contain this machine");
            expect(
                    unit.contains(
                            "\nStateDirectory=" + Path.of(config.data().dir()).getFileName() + "\n"),
                    "the service may not write to data.dir: " + config.data().dir());
        });
        String start = unit.lines()
                .filter(line -> line.startsWith("ExecStart="))
                .findFirst()
                .orElse("=");
        checkCommand(List.of(start.substring(start.indexOf('=') + 1).split(" ")), "serve");
        expect(unit.contains("\nUser=rtm-locks\n"), "the service runs as root");
        expect(
                unit.contains("\nRestartPreventExitStatus=" + ExitStatus.BAD_CONFIGURATION + "\n"),
                "systemd restarts a node with invalid settings forever");
        checkGracePeriod(unit.replaceAll("(?s).*\nTimeoutStopSec=(\\d+)\n.*", "$1"), "the unit");
        return this;
    }

    private static void putVariable(Map<String, String> environment, String assignment) {
        String[] parts = assignment.split("=", 2);
        environment.put(parts[0], parts[1]);
    }

    /** @return the configuration, or an empty list if it is invalid; its problems are added then */
    private List<Config> loadConfig(Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.replaceAll((name, value) -> name.endsWith("_FILE") ? secretFile.toString() : value);
        lastVariables = variables;
        expect(!variables.containsKey("RTM_CLUSTER_INIT_BEFORE"), "a node whose volume is missing begins a cluster");
        try {
            return List.of(
                    ResolvedSettings.read(PRODUCTION, variables, Map.of()).toConfig(Purpose.SERVE));
        } catch (ConfigException e) {
            problems.addAll(e.problems());
            return List.of();
        }
    }

    private void checkCluster(List<Config> configs) {
        long names =
                configs.stream().map(config -> config.node().name()).distinct().count();
        expect(names == configs.size(), "two nodes have the same name");
        for (Config config : configs) {
            expect(config.cluster().size() == configs.size(), "cluster.size is not " + configs.size());
            expect(
                    config.cluster().members().equals(configs.get(0).cluster().members()),
                    "the nodes have different members");
            expect(
                    new HashSet<>(config.cluster().members()).size() == configs.size(),
                    "the number of members is not the number of nodes");
        }
    }

    private void checkGracePeriod(String seconds, String subject) {
        expect(
                seconds.matches("\\d+") && Integer.parseInt(seconds) > STOP_SECONDS_MAX,
                subject + " is killed before it has drained: " + seconds);
    }

    private void expect(boolean condition, String problem) {
        if (!condition) {
            problems.add(problem);
        }
    }

    /** A node of a YAML file. A missing node is empty. */
    private record YamlNode(Object node) {
        YamlNode get(String... path) {
            Object current = node;
            for (String name : path) {
                current = current instanceof Map<?, ?> map ? map.get(name) : null;
            }
            return new YamlNode(current);
        }

        String text() {
            return node == null ? "" : String.valueOf(node);
        }

        List<?> list() {
            return node instanceof Iterable<?> all
                    ? StreamSupport.stream(all.spliterator(), false).toList()
                    : List.of();
        }

        List<YamlNode> items() {
            return list().stream().map(each -> new YamlNode(each)).toList();
        }

        Set<String> names() {
            return texts().keySet();
        }

        Map<String, String> texts() {
            Map<String, String> entries = new HashMap<>();
            if (node instanceof Map<?, ?> map) {
                map.forEach((name, value) -> entries.put(String.valueOf(name), String.valueOf(value)));
            }
            return entries;
        }
    }
}
