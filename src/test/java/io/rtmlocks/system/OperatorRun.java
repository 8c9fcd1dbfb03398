// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.browser.ReverseProxy;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.support.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * An operator who follows the operating pages from the installation to an upgrade, and then does it all again. The commands come from the
 * pages, and each runs in a new shell that has only the {@code export} lines from further up on its page.
 *
 * <p>It runs in a {@link Sandbox}, which is the machine of the proxies. The scripts in {@code src/test/resources/machines} make the other
 * machines, and stand in for systemd and SSH.
 *
 * <p>A run takes long, so it continues after a command that fails, unless that command has hung. At its end it prints the nodes' logs and
 * all failures.
 */
final class OperatorRun {
    private static final Path SCRIPTS = Path.of("src/test/resources/machines").toAbsolutePath();
    private static final Pattern SHELL_BLOCK = Pattern.compile("(?ms)^( *)```sh\n(.*?)^ *```");
    private static final List<String> PAGES =
            List.of("go-live", "runbook", "abusive-user", "cluster", "security", "backup", "upgrade");
    private static final String NODE_A = "node-a";
    private static final List<String> CLUSTER = List.of(NODE_A, "node-b", "node-c");
    private static final String SINGLE = "node-d";

    private static final int STATUS_OF_TIMEOUT = 124;
    private static final int LOG_LINES = 80;

    /** These need a public host name for Caddy, or a fourth node, which {@code JoinAndRemoveIT} has. */
    private static final List<String> NOT_RUN = List.of("systemctl reload caddy", "nodes remove");

    private final Path directory;
    private final TestCertificate certificate;
    private final List<ReverseProxy> proxies = new ArrayList<>();
    private final Set<String> blocksRun = new HashSet<>();
    private final List<String> failures = new ArrayList<>();

    private OperatorRun(Path directory) throws Exception {
        this.directory = directory;
        this.certificate = new TestCertificate(directory, "localhost");
    }

    public static void main(String[] arguments) {
        Sandbox.exitWithParent();
        Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
        int status = 1;
        try {
            new OperatorRun(Path.of(arguments[0])).runAndReport();
            status = 0;
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(status);
    }

    private void runAndReport() throws Exception {
        try {
            run();
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            failures.add("The run has ended early: " + e);
        }
        if (!failures.isEmpty()) {
            System.out.println(Programs.run(withEnvironment(
                    "sh", "-c", "tail -v -n " + LOG_LINES + " \"$MACHINES\"/*/var/log/rtm-locks || true")));
        }
        assertThat(failures).as("The machines are in %s. Failures", directory).isEmpty();
    }

    private void run() throws Exception {
        Programs.run(withEnvironment(SCRIPTS.resolve("create-machines").toString()));
        for (int round = 1; round <= 2; round++) {
            goLive();
            handleIncidents();
            backUpAndRestore();
            upgrade();
        }
        shellOnAllNodes("systemctl stop rtm-locks");
        for (int round = 1; round <= 2; round++) {
            runSingleNode();
        }
        for (String page : PAGES) {
            assertThat(blocksOf(page))
                    .as("the commands in %s.md", page)
                    .allMatch(
                            block -> blocksRun.contains(block)
                                    || NOT_RUN.stream().anyMatch(block::contains),
                            "have run");
        }
    }

    private void goLive() throws Exception {
        onEach(CLUSTER, "go-live", "useradd");
        on(NODE_A, "go-live", "openssl rand");
        for (String node : CLUSTER) {
            if (!node.equals(NODE_A)) {
                shell(
                        NODE_A,
                        "tar -c -C /etc/rtm-locks {cluster,hmac,management}.secret | ssh root@" + node
                                + " tar -x -C /etc/rtm-locks");
            }
            on(node, "go-live", "chown");
            String address = "RTM_CLUSTER_HOST=" + addressOf(node);
            on(
                    node,
                    "go-live",
                    "cat >",
                    text -> text.replace(NODE_A, node).replace("RTM_CLUSTER_HOST=10.0.0.11", address));
        }
        onEach(CLUSTER, "go-live", "daemon-reload");
        on(NODE_A, "go-live", "init --new");
        expect(on(NODE_A, "go-live", "smoke=*"), "it works");
        if (proxies.isEmpty()) {
            List<String> nodes =
                    CLUSTER.stream().map(node -> addressOf(node) + ":8080").toList();
            for (ReverseProxy.Kind kind : EnumSet.complementOf(EnumSet.of(ReverseProxy.Kind.NGINX_WITH_FIREWALL))) {
                Path folder = Files.createDirectory(directory.resolve(kind.name()));
                proxies.add(new ReverseProxy(kind, nodes, 9080, certificate, folder));
            }
        }
        for (ReverseProxy proxy : proxies) {
            String place = proxy.url().replace("https://", "");
            // With the files of a node, but on the network of the proxies, which listen on loopback.
            String output =
                    on("--outside " + NODE_A, "go-live", "wss://", text -> text.replace("example.com/locks", place));
            expect(output, "it works");
            expect(output, "\"keys\"");
        }
        expect(shell(NODE_A, "curl -s -o /dev/null -w 'demo page: %{http_code}' localhost:8080/"), "demo page: 404");
    }

    private void handleIncidents() throws Exception {
        on(NODE_A, "runbook", "journalctl");
        call(NODE_A, "alice", "PUT", "room/locks/seat-12", "{}");
        call(NODE_A, "alice", "POST", "room/leases", "{\"lockName\":\"seat-12\",\"seconds\":600}");
        on(NODE_A, "runbook", "--sort bytes");
        on(NODE_A, "runbook", "channels prune");
        expect(on(NODE_A, "runbook", "locks revoke"), "alice");
        on(NODE_A, "runbook", "webhooks refused");

        call(NODE_A, "mallory", "POST", "room/leases", "{\"lockName\":\"seat-12\",\"seconds\":600}");
        write(NODE_A, "mallory", "spam-1", "spam");
        write(NODE_A, "mallory", "spam-2", "spam");
        expect(on(NODE_A, "abusive-user", "users list"), "mallory");
        on(NODE_A, "abusive-user", "--reason");
        on(NODE_A, "abusive-user", "--ban");
        expect(on(NODE_A, "abusive-user", "delete-storage"), "\"spam\"");
        on(NODE_A, "abusive-user", "locks prune");
        on(NODE_A, "abusive-user", "users list", text -> text + "rtm-locks users unblock mallory");

        on(NODE_A, "cluster", "nodes list");
        onEach(CLUSTER, "cluster", "--stoppable");
        on(NODE_A, "security", "genpkey");
    }

    private void backUpAndRestore() throws Exception {
        String saved = backUpAndChange(NODE_A);
        expect(on(NODE_A, "backup", "--copy"), "room");
        shellOnAllNodes("systemctl stop rtm-locks");
        on(NODE_A, "backup", "--nodes node-a");
        shellOnAllNodes("systemctl start rtm-locks");
        expect(read("node-c"), saved);
        resumeGrants(NODE_A);
    }

    private void resumeGrants(String node) throws Exception {
        expect(
                shell(node, "RTM_MANAGEMENT_TOKEN_FILE=/etc/rtm-locks/management.secret rtm-locks resume-grants"),
                "has ended");
    }

    /** Returns the value that the backup has, and the node no longer. */
    private String backUpAndChange(String node) throws Exception {
        String saved = "saved at " + System.currentTimeMillis();
        write(node, "alice", "room", saved);
        on(node, "backup", "data backup");
        on(node, "backup", "data check");
        write(node, "alice", "room", "a mistake");
        return saved;
    }

    private void upgrade() throws Exception {
        write(NODE_A, "alice", "room", "before the upgrade");
        onEach(CLUSTER, "upgrade", "--strip-components");
        expect(on(NODE_A, "upgrade", "config check"), "The configuration is valid.");
        on(NODE_A, "upgrade", "export");
        // One node gets a new runtime instead.
        on("node-c", "upgrade", "replace-runtime");
        for (String node : CLUSTER) {
            on(node, "upgrade", "--stoppable");
            on(node, "upgrade", "\nsystemctl start");
        }
        onEach(CLUSTER, "upgrade", "--strip-components");
        on(NODE_A, "upgrade", "on_all");
        // The page's on_all does not pass failures on.
        shellOnAllNodes("[ ! -e /opt/rtm-locks-new ]");
        expect(read("node-c"), "before the upgrade");
    }

    private void runSingleNode() throws Exception {
        for (String words : List.of("useradd", "openssl rand", "chown")) {
            on(SINGLE, "go-live", words);
        }
        on(SINGLE, "go-live", "cat >", text -> text.replaceAll("RTM_CLUSTER_.*\n", ""));
        on(SINGLE, "go-live", "daemon-reload");
        on(SINGLE, "go-live", "init --new");
        expect(on(SINGLE, "go-live", "smoke=*"), "it works");
        String saved = backUpAndChange(SINGLE);
        on(SINGLE, "backup", "--to \"$new\"");
        shell(SINGLE, "systemctl start rtm-locks");
        expect(read(SINGLE), saved);
        resumeGrants(SINGLE);
    }

    private static String addressOf(String node) {
        return "10.0.0.1" + (CLUSTER.indexOf(node) + 1);
    }

    private void write(String node, String user, String channel, String value) throws Exception {
        call(node, user, "PATCH", channel + "/storage", "{\"data\":[{\"key\":\"k\",\"value\":\"" + value + "\"}]}");
    }

    private String read(String node) throws Exception {
        return call(node, "alice", "GET", "room/storage", "");
    }

    private String call(String node, String user, String method, String route, String body) throws Exception {
        return shell(node, """
                until curl -sf localhost:9080/health/ready > /dev/null; do sleep 1; done
                [ -s %1$s.token ] ||
                  RTM_AUTH_HMAC_SECRET_FILE=/etc/rtm-locks/hmac.secret rtm-locks token create -u %1$s --allow '*=*' > %1$s.token
                curl -s --fail-with-body --retry 5 -H "Authorization: Bearer $(< %1$s.token)" -X %2$s %3$s \\
                  localhost:8080/v1/channels/%4$s
                """.formatted(user, method, body.isEmpty() ? "" : "--json '" + body + "'", route));
    }

    private void onEach(List<String> machines, String page, String words) throws Exception {
        for (String machine : machines) {
            on(machine, page, words);
        }
    }

    private String on(String machine, String page, String words) throws Exception {
        return on(machine, page, words, text -> text);
    }

    /**
     * Runs the first commands on a page that contain these words.
     *
     * @param fillIn replaces what the page tells the reader to replace
     */
    private String on(String machine, String page, String words, UnaryOperator<String> fillIn) throws Exception {
        StringBuilder exports = new StringBuilder();
        for (String block : blocksOf(page)) {
            if (block.contains(words)) {
                blocksRun.add(block);
                return shell(machine, exports + fillIn.apply(block));
            }
            block.lines()
                    .filter(line -> line.startsWith("export "))
                    .forEach(line -> exports.append(line).append('\n'));
        }
        throw new AssertionError(page + ".md has no commands with " + words);
    }

    private static List<String> blocksOf(String page) throws IOException {
        return SHELL_BLOCK
                .matcher(Files.readString(Path.of("src/docs/operating", page + ".md")))
                .results()
                .map(block -> block.group(2).indent(-block.group(1).length()))
                .toList();
    }

    private void shellOnAllNodes(String script) throws IOException, InterruptedException {
        for (String node : CLUSTER) {
            shell(node, script);
        }
    }

    private String shell(String machine, String script) throws IOException, InterruptedException {
        String prompt = Instant.now() + " " + machine + "# ";
        String input = script.lines().collect(Collectors.joining("\n> ", prompt, ""));
        System.out.println(input);
        ProcessBuilder command =
                withEnvironment("timeout", "300", SCRIPTS.resolve("ssh").toString());
        command.command().addAll(List.of(machine.split(" ")));
        command.command().add("set -eo pipefail\n" + script);
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        System.out.println(output);
        int status = process.waitFor();
        if (status != 0) {
            failures.add(input + "\nended with status " + status + ":\n" + output);
        }
        assertThat(status).as("the status of a command that must not hang").isNotEqualTo(STATUS_OF_TIMEOUT);
        return output;
    }

    private void expect(String output, String text) {
        if (!output.contains(text)) {
            failures.add(Instant.now() + " the output lacks " + text + ":\n" + output);
        }
    }

    private ProcessBuilder withEnvironment(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "MACHINES", directory.toString(),
                        "PATH", SCRIPTS + ":/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                        "JAVA_HOME", System.getProperty("java.home"),
                        "JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx300m",
                        "SSL_CERT_FILE", certificate.certificate().toString(),
                        "CURL_CA_BUNDLE", certificate.certificate().toString()));
        return builder;
    }
}
