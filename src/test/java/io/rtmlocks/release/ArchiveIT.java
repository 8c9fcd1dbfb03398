// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.rtmlocks.browser.Browsers;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.MavenJars;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.support.tls.TestCertificate;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import jdk.management.jfr.FlightRecorderMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive runs wherever it is unpacked, through a link, on a path without Java. */
@Tag(Tags.PROCESS)
class ArchiveIT {

    private static final String SHORT_RUN = "-XX:TieredStopAtLevel=1";

    @TempDir
    private static Path directory;

    private static Path home;

    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();

    @BeforeAll
    static void unpack() throws Exception {
        Path folder = Files.createDirectory(directory.resolve("my programs"));
        home = folder.resolve("rtm-locks");
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            String archive = files.map(Path::toString)
                    .filter(name -> name.endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
            Programs.run("tar", "xzf", archive, "-C", folder.toString());
        }
        Path path = Files.createDirectory(directory.resolve("path"));
        Files.createSymbolicLink(path.resolve("rtm-locks"), home.resolve("bin/rtm-locks"));
        for (String program : List.of("sh", "env", "dirname", "readlink", "sed", "echo")) {
            Files.createSymbolicLink(path.resolve(program), Browsers.required(program));
        }
    }

    @AfterEach
    void killProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void smallNodeAndExec_startFromTheirCaches_andGrantALock() throws Exception {
        String smallInstallation = Files.readString(Path.of("src/main/archive/README.md"))
                .replaceAll("(?s).*JAVA_OPTS=\"([^\"]+)\".*", "$1");
        Process node = start(smallInstallation + " -Xlog:class+load:file=classes.log", "dev", "--port", "0");
        String url = readyUrl(node).replace("http", "ws") + "rtm";

        Process exec = start(
                "-Xlog:class+load:file=exec.log",
                "exec",
                "--url",
                url,
                "--user",
                "alice",
                "--create",
                "c/l",
                "--",
                "echo",
                "it works");

        assertThat(exec.inputReader().readLine()).as(ArchiveIT::log).isEqualTo("it works");
        assertThat(exec.waitFor()).isZero();
        assertThat(residentKib(node)).isLessThan(200 * 1024);
        node.destroy();
        assertThat(node.waitFor()).as(ArchiveIT::log).isZero();
        assertThat(Files.readString(directory.resolve("classes.log")))
                .contains("io.rtmlocks.lock.LockTable source: shared objects file");
        assertThat(Files.readString(directory.resolve("exec.log")))
                .contains("io.rtmlocks.cli.ExecMachine source: shared objects file");
    }

    /** With {@code AOTMode=on}, Java refuses to start unless it can use the cache. */
    @Test
    void cache_fitsALargeMachine_andHasNoMachineCode() throws Exception {
        Files.createSymbolicLink(directory.resolve("linked.aot"), home.resolve("node.aot"));
        String cache = "-XX:AOTMode=on -XX:AOTCache=linked.aot";

        assertThat(outputOf(
                        cache + " -XX:MaxRAM=58g -Xms16m -XX:+PrintCommandLineFlags -Xlog:aot+codecache+init",
                        "version"))
                .contains("-XX:+UseCompressedOops", "-XX:+UseCompactObjectHeaders", "(format ")
                .doesNotContainPattern("Loaded \\d+ AOT code entries");
    }

    @Test
    void cache_isUsedWithJmxAndFlightRecorder_andWithAFileOfOptions() throws Exception {
        String options = "-Dcom.sun.management.jmxremote -XX:StartFlightRecording -Xlog:class+load:file=tools.log";
        Files.writeString(directory.resolve("options"), options);

        assertThat(outputOf("@options", "version")).contains("(format ");
        assertThat(Files.readString(directory.resolve("tools.log")))
                .contains("io.rtmlocks.cli.RootCommand source: shared objects file");
    }

    /** The room for stored state depends on the heap, so it must not shrink for the sake of the cache. */
    @Test
    void heap_isHalfOfTheMemory_alsoWhereTheCacheDoesNotFit() throws Exception {
        assertThat(outputOf("-XX:MaxRAM=256g -Xms16m -XX:+PrintCommandLineFlags", "version"))
                .contains("-XX:MaxHeapSize=" + (128L << 30), "(format ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseParallelGC",
                "-XX:+UseZGC",
                "-Xmx40g -Xms16m",
                "-XX:-UseCompactObjectHeaders",
                "-Xshare:off",
                "-XX:SharedArchiveFile=missing.jsa",
                "--add-opens=java.base/java.util=ALL-UNNAMED"
            })
    void otherJavaOptions_causeNoMessage(String options) throws Exception {
        assertThat(outputOf(options, "serve", "--help"))
                .isEqualTo(outputOf("", "serve", "--help"))
                .startsWith("Usage:");
    }

    @Test
    void onlyNodeOfACluster_limitsInlining_andUsesHugePagesWhereTheSystemHasThem() throws Exception {
        Path setting = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
        boolean hasHugePages =
                Files.exists(setting) && !Files.readString(setting).contains("[never]");

        String single = outputOf("-XX:+PrintCommandLineFlags", "serve", "--help");
        variables.put("RTM_CLUSTER_MEMBERS", "127.0.0.1:5701");
        String member = outputOf("-XX:+PrintCommandLineFlags", "serve", "--help");
        String overridden = outputOf("-XX:+PrintCommandLineFlags -XX:FreqInlineSize=325", "serve", "--help");

        assertThat(single).doesNotContain("FreqInlineSize", "HugePages");
        assertThat(member).contains("-XX:FreqInlineSize=60");
        assertThat(member.contains("-XX:+UseTransparentHugePages")).isEqualTo(hasHugePages);
        assertThat(overridden).contains("-XX:FreqInlineSize=325");
    }

    @Test
    void cacheThatDoesNotFit_isIgnoredInSilence() throws Exception {
        Path cache = home.resolve("node.aot");
        Path original = Files.move(cache, directory.resolve("original.aot"));
        try {
            Files.writeString(cache, "from another JVM");
            Files.setLastModifiedTime(cache, Files.getLastModifiedTime(original));

            readyUrl(start(SHORT_RUN, "dev", "--port", "0"));

            assertThat(log().lines()).allMatch(line -> line.startsWith("{"));
        } finally {
            Files.delete(cache);
            Files.move(original, cache);
        }
    }

    @Test
    @SuppressWarnings("BanJNDI") // JMX clients connect this way, here to the node that the test has started.
    void node_worksWithAnAgentJmxFlightRecorderAndADebugger() throws Exception {
        int agentPort = FreePorts.one();
        int jmxPort = FreePorts.one();
        Files.copy(
                MavenJars.of("io.prometheus.jmx", "jmx_prometheus_javaagent", "1.0.1"), directory.resolve("agent.jar"));
        Files.writeString(directory.resolve("agent.yaml"), "rules: []");
        variables.put("JAVA_TOOL_OPTIONS", "-javaagent:agent.jar=127.0.0.1:" + agentPort + ":agent.yaml");
        String debugger = " -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0 ";

        readyUrl(start(SHORT_RUN + debugger + jmxOptions(jmxPort), "dev", "--port", "0"));

        assertThat(Scrape.of(agentPort).text()).contains("jmx_scrape_error 0");
        try (JMXConnector jmx = JMXConnectorFactory.connect(
                new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + jmxPort + "/jmxrmi"))) {
            FlightRecorderMXBean recorder =
                    ManagementFactory.getPlatformMXBean(jmx.getMBeanServerConnection(), FlightRecorderMXBean.class);
            long recording = recorder.newRecording();
            recorder.startRecording(recording);
            recorder.stopRecording(recording);
            recorder.copyTo(recording, "node.jfr");
        }
        assertThat(directory.resolve("node.jfr")).isNotEmptyFile();
    }

    static String jmxOptions(int port) {
        return Stream.of("host=127.0.0.1", "port=" + port, "authenticate=false", "ssl=false")
                .map(option -> " -Dcom.sun.management.jmxremote." + option)
                .reduce("-Djava.rmi.server.hostname=127.0.0.1", String::concat);
    }

    @Test
    void authoritiesOfTheMachine_areTrusted_unlessATrustStoreIsNamed() throws Exception {
        TestCertificate certificate = new TestCertificate(directory, "localhost");
        variables.put("RTM_HTTP_TLS_CERTIFICATE", certificate.certificate().toString());
        variables.put("RTM_HTTP_TLS_KEY", certificate.privateKey().toString());
        String url = "https://localhost:"
                + URI.create(readyUrl(start(SHORT_RUN, "dev", "--port", "0"))).getPort();
        String[] listNodes = {"nodes", "list", "--url", url};
        assertThat(outputOf("", listNodes)).contains("not from a trusted authority");

        String unreadable = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        Files.writeString(directory.resolve("machine.pem"), unreadable + Files.readString(certificate.certificate()));
        variables.put("SSL_CERT_FILE", "machine.pem");
        Files.copy(home.resolve("runtime/lib/security/cacerts"), directory.resolve("own-store"));

        assertThat(outputOf("", listNodes)).doesNotContain("No answer");
        assertThat(outputOf("-Djavax.net.ssl.trustStore=own-store", listNodes))
                .contains("not from a trusted authority");
        String socketUrl = url.replace("https", "wss") + "/rtm";
        assertThat(outputOf(
                        "", "exec", "--url", socketUrl, "--user", "alice", "--create", "c/l", "--", "echo", "it works"))
                .startsWith("it works");
        assertThat(outputOf("", "health", "--url", url + "/health/ready")).contains("\"status\":\"ready\"");
        variables.put("RTM_AUTH_MODE", "jwt");
        variables.put("RTM_AUTH_KEYS_URL", url + "/keys");
        variables.put("RTM_AUTH_ALGORITHMS", "RS256");
        variables.put("RTM_AUTH_ISSUER", url);
        variables.put("RTM_AUTH_AUDIENCE", "a");
        variables.put("RTM_AUTH_DEFAULT_ALLOW", "none");
        assertThat(outputOf("", "token", "check"))
                .as("an outbound request gets an answer")
                .contains("status 404");
    }

    /** Standard output, followed by standard error. */
    private String outputOf(String javaOptions, String... arguments) throws IOException {
        Process command = start(SHORT_RUN + " " + javaOptions, arguments);
        try (Writer input = command.outputWriter(UTF_8)) {
            input.write("a.login.token\n");
        }
        return new String(command.getInputStream().readAllBytes(), UTF_8) + log();
    }

    @Test
    void djangoPackage_hasTheVersionOfTheService() throws IOException {
        String version = new JsonObject(Files.readString(Path.of("package.json"))).getString("version");

        assertThat(home.resolve("django/pyproject.toml")).content().contains("version = \"" + version + '"');
    }

    @Test
    void archive_hasItsReadmeAndTheLicenceOfTheRuntime() {
        assertThat(home.resolve("README.md")).content().contains("bin/rtm-locks dev");
        assertThat(home.resolve("LICENSE")).hasSameTextualContentAs(Path.of("LICENSE"));
        assertThat(home.resolve("django/LICENSE")).hasSameTextualContentAs(Path.of("LICENSE"));
        assertThat(home.resolve("NOTICE"))
                .content()
                .startsWith(contentOf(Path.of("NOTICE").toFile(), UTF_8))
                .contains(System.getProperty("java.runtime.version"), "runtime/legal/LICENSE");
        assertThat(home.resolve("runtime/legal/LICENSE")).content().contains("\"CLASSPATH\" EXCEPTION");
        assertThat(home.resolve("runtime/legal/java.base")).isNotEmptyDirectory();
    }

    @Test
    void runtime_isInTheSbomAndInTheVersion_andHasTheBase64IntrinsicOff() throws IOException {
        String version = Runtime.version().toString();

        assertThat(home.resolve("sbom.json")).content().contains("\"openjdk\"", version, "jackson-jr-objects");
        assertThat(outputOf("", "version", "--java"))
                .contains("Java " + version, home.resolve("runtime").toString());
        assertThat(outputOf("-XX:+PrintCommandLineFlags", "version")).contains("-XX:-UseBASE64Intrinsics");
    }

    private Process start(String javaOptions, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(directory.resolve("path/rtm-locks").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(directory.resolve("standard-error.log").toFile());
        builder.environment().clear();
        builder.environment().putAll(variables);
        builder.environment().put("PATH", directory.resolve("path").toString());
        builder.environment().put("JAVA_OPTS", javaOptions);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private static String readyUrl(Process node) throws IOException {
        String line = node.inputReader().readLine();
        assertThat(line).as(ArchiveIT::log).startsWith("ready http");
        return line.split(" ")[1];
    }

    private static long residentKib(Process node) throws IOException {
        String status = Files.readString(Path.of("/proc", String.valueOf(node.pid()), "status"));
        return Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
    }

    private static String log() {
        return contentOf(directory.resolve("standard-error.log").toFile(), "UTF-8");
    }
}
