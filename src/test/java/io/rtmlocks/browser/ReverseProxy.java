// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.support.tls.TestCertificate;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A real proxy in front of nodes, with the example from {@code conf/} as its configuration, but on loopback ports. */
public final class ReverseProxy implements AutoCloseable {
    public enum Kind {
        NGINX("/usr/sbin/nginx"),
        /** With ModSecurity and the OWASP Core Rule Set. */
        NGINX_WITH_FIREWALL("/usr/sbin/nginx"),
        CADDY("/usr/bin/caddy"),
        HAPROXY("/usr/sbin/haproxy"),
        APACHE("/usr/sbin/apache2"),
        TRAEFIK("traefik");

        private final String program;

        Kind(String program) {
            this.program = program;
        }
    }

    /** After a reload, the old workers close their connections within a second. */
    private static final String AROUND_NGINX = """
            daemon off; pid %1$s/pid; error_log stderr warn; worker_shutdown_timeout 1s;
            %3$s
            http {
              access_log off;
              client_body_temp_path %1$s; proxy_temp_path %1$s; fastcgi_temp_path %1$s; uwsgi_temp_path %1$s; scgi_temp_path %1$s;
              %2$s
            }
            """;

    private static final String AROUND_APACHE = """
            ServerName localhost
            Listen 127.0.0.1:%2$s https
            DefaultRuntimeDir "%1$s"
            PidFile "%1$s/pid"
            ErrorLog "%1$s/errors"
            User www-data
            Group www-data
            """;

    /** The modules that Debian enables by default, or as dependencies of those in the example. */
    private static final String APACHE_BASE_MODULES = "mpm_event authz_core slotmem_shm";

    private static final String EXAMPLE_NODE = "127.0.0.1:8080";
    private static final String FIREWALL_MODULE = "/usr/lib/nginx/modules/ngx_http_modsecurity_module.so";
    private static final String FIREWALL_RULES = """
            SecRuleEngine On
            SecRequestBodyAccess On
            Include /etc/modsecurity/crs/crs-setup.conf
            Include /usr/share/modsecurity-crs/rules/*.conf
            """;

    public final int port = FreePorts.one();

    /** Only nginx has this second port, without HTTP/2. */
    final int http1Port = FreePorts.one();

    private final TestCertificate certificate;
    private final Kind kind;
    private final Path directory;
    private final Path configuration;
    private Process process;

    public ReverseProxy(Kind kind, RunningNode node, Path directory) throws Exception {
        this(
                kind,
                List.of("127.0.0.1:" + node.port()),
                node.node().managementPort(),
                new TestCertificate(directory, "localhost"),
                directory);
    }

    /** @param nodes the host and the client port of each */
    public ReverseProxy(Kind kind, List<String> nodes, int managementPort, TestCertificate certificate, Path directory)
            throws Exception {
        this.kind = kind;
        this.certificate = certificate;
        this.directory = directory;
        String text = switch (kind) {
            case NGINX -> AROUND_NGINX.formatted(directory, nginx(), nginxLimits());
            case NGINX_WITH_FIREWALL -> nginxWithFirewall();
            case CADDY -> caddy();
            case HAPROXY -> haproxy();
            case APACHE -> apache();
            case TRAEFIK -> example("traefik/routes.yaml").replace("`locks.example.com`", "`localhost`");
        };
        configuration = Files.writeString(
                directory.resolve(kind == Kind.TRAEFIK ? "routes.yaml" : "proxy.conf"),
                withNodes(text, nodes).replace("127.0.0.1:9080", "127.0.0.1:" + managementPort));
        start();
    }

    /** As the manual says: Caddy lists the nodes in one line, and the others have a line for each. */
    private String withNodes(String text, List<String> nodes) {
        if (kind == Kind.CADDY) {
            return text.replace(EXAMPLE_NODE, String.join(" ", nodes));
        }
        String line = text.lines()
                .filter(each -> each.contains(EXAMPLE_NODE))
                .findFirst()
                .orElseThrow();
        return text.replace(
                line,
                nodes.stream()
                        .map(node -> line.replace(EXAMPLE_NODE, node).replace("node-a", node))
                        .collect(Collectors.joining("\n")));
    }

    private String example(String file) throws IOException {
        return Files.readString(Path.of("conf", file))
                .replace(
                        "/etc/ssl/certs/example.com.pem",
                        certificate.certificate().toString())
                .replace(
                        "/etc/ssl/private/example.com.key",
                        certificate.privateKey().toString());
    }

    private String nginx() throws IOException {
        return example("nginx.conf")
                .replace("listen 443 ", "listen 127.0.0.1:" + http1Port + " ssl; listen 127.0.0.1:" + port + " ");
    }

    /** The lines that the example's comment has for the main file. */
    private static String nginxLimits() throws IOException {
        return Files.readAllLines(Path.of("conf/nginx.conf")).stream()
                .filter(line -> line.matches("# +(worker_rlimit_nofile|events) .*"))
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    private String nginxWithFirewall() throws IOException {
        assertThat(Path.of(FIREWALL_MODULE))
                .as("see the packages in .ci/install")
                .exists();
        Path rules = Files.writeString(directory.resolve("rules.conf"), FIREWALL_RULES);
        String firewall = "modsecurity on; modsecurity_rules_file " + rules + ";\n";
        return "load_module " + FIREWALL_MODULE + ";\n"
                + AROUND_NGINX.formatted(
                        directory, firewall + nginx().replace("# modsecurity", "modsecurity"), nginxLimits());
    }

    /** This Caddy asks no certificate authority, and takes commands on a socket of its own. */
    private String caddy() throws IOException {
        String site = "https://:%s {\nbind 127.0.0.1\ntls %s %s\n"
                .formatted(port, certificate.certificate(), certificate.privateKey());
        return Files.readString(Path.of("conf/Caddyfile"))
                .replace(
                        "\n{\n",
                        "\n{\nlog {\nlevel ERROR\n}\nauto_https off\nocsp_stapling off\nadmin unix/"
                                + directory.resolve("admin") + "\n")
                .replace("\nexample.com {\n", "\n" + site);
    }

    /** Without the timeout for responses, which would also end the requests of clients that have gone. */
    private String haproxy() throws IOException {
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(certificate.certificate()) + Files.readString(certificate.privateKey()));
        return Files.readString(Path.of("conf/haproxy.cfg"))
                .replace("bind :443 ", "bind 127.0.0.1:" + port + " ")
                .replace("/etc/ssl/private/example.com.pem", both.toString())
                .replace("timeout server 60s", "timeout server 1h")
                .replace("hard-stop-after 30s", "hard-stop-after 1s");
    }

    private String apache() throws IOException {
        String site = example("apache.conf").replace("*:443", "*:" + port);
        String modules = APACHE_BASE_MODULES + site.replaceFirst("(?s).*a2enmod([^\n]*).*", "$1");
        return modules.replaceAll("(\\w+) ?", "LoadModule $1_module /usr/lib/apache2/modules/mod_$1.so\n")
                + AROUND_APACHE.formatted(directory, port)
                + site;
    }

    /** This Traefik does not look for a newer version of itself. */
    private Path traefikStaticConfiguration() throws IOException {
        String text = Files.readString(Path.of("conf/traefik/traefik.yaml"))
                .replace(":443", "127.0.0.1:" + port)
                .replace("/etc/traefik", directory.toString());
        return Files.writeString(
                directory.resolve("traefik.yaml"),
                text + "global: {checkNewVersion: false, sendAnonymousUsage: false}\n");
    }

    private void start() throws IOException, InterruptedException {
        assertThat(Programs.succeeds("sh", "-c", "command -v " + kind.program))
                .as("This test needs %s. See the packages in .ci/install.", kind.program)
                .isTrue();
        String file = configuration.toString();
        process = switch (kind) {
            case NGINX, NGINX_WITH_FIREWALL -> run(kind.program, "-e", "stderr", "-c", file);
            case CADDY -> run(kind.program, "run", "--adapter", "caddyfile", "--config", file);
            case HAPROXY -> run(kind.program, "-W", "-db", "-f", file);
            case APACHE -> run(kind.program, "-D", "NO_DETACH", "-f", file);
            case TRAEFIK -> run(kind.program, "--configFile=" + traefikStaticConfiguration());
        };
        await().until(this::isListening);
        if (kind == Kind.TRAEFIK) {
            // It listens before it has read its routes and its certificate.
            ApiClient client = newClient();
            await().ignoreExceptions().until(() -> client.get("openapi.yaml").status() != 404);
        }
    }

    /** Where the service is, without a slash at the end. */
    public String url() {
        return "https://localhost:" + port + (kind == Kind.TRAEFIK ? "" : "/locks");
    }

    /** A client of the HTTP API, without a token. */
    public ApiClient newClient() {
        return new ApiClient(url(), certificate.trustingContext());
    }

    private Process run(String... command) throws IOException {
        // As under systemd, the proxy has to raise its own limit on open files.
        ProcessBuilder builder = new ProcessBuilder("prlimit", "--nofile=1024:")
                .redirectOutput(Redirect.appendTo(directory.resolve("output").toFile()))
                .redirectError(Redirect.INHERIT);
        builder.command().addAll(List.of(command));
        builder.environment()
                .putAll(Map.of("XDG_DATA_HOME", directory.toString(), "XDG_CONFIG_HOME", directory.toString()));
        return builder.start();
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** As {@code systemctl reload} does. */
    void reload() throws IOException, InterruptedException {
        Process order = kind == Kind.CADDY
                ? run(kind.program, "reload", "--force", "--adapter", "caddyfile", "--config", configuration.toString())
                : run("sh", "-c", "kill -s " + (kind == Kind.HAPROXY ? "USR2 " : "HUP ") + process.pid());
        assertThat(order.waitFor()).isZero();
    }

    void restart() throws IOException, InterruptedException {
        close();
        start();
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }
}
