// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.FreePorts;
import io.rtmlocks.gateway.RunningNode;
import io.rtmlocks.tls.TestCertificate;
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
        HAPROXY("/usr/sbin/haproxy");

        private final String program;

        Kind(String program) {
            this.program = program;
        }
    }

    /** After a reload, the old workers close their connections within a second. */
    private static final String AROUND_NGINX = """
            daemon off; pid %1$s/pid; error_log stderr warn; worker_shutdown_timeout 1s;
            events {}
            http {
              access_log off;
              client_body_temp_path %1$s; proxy_temp_path %1$s; fastcgi_temp_path %1$s; uwsgi_temp_path %1$s; scgi_temp_path %1$s;
              %2$s
            }
            """;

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

    private final Kind kind;
    private final Path directory;
    private final Path configuration;
    private Process process;

    public ReverseProxy(Kind kind, RunningNode node, Path directory) throws Exception {
        this(
                kind,
                List.of("127.0.0.1:" + node.port()),
                node.node().managementPort(),
                new TestCertificate(directory, "example"),
                directory);
    }

    /** @param nodes the host and the client port of each */
    public ReverseProxy(Kind kind, List<String> nodes, int managementPort, TestCertificate certificate, Path directory)
            throws Exception {
        require(kind.program);
        this.kind = kind;
        this.directory = directory;
        String text = switch (kind) {
            case NGINX -> AROUND_NGINX.formatted(directory, nginx(certificate));
            case NGINX_WITH_FIREWALL -> nginxWithFirewall(certificate);
            case CADDY -> caddy(certificate);
            case HAPROXY -> haproxy(certificate);
        };
        configuration = Files.writeString(
                directory.resolve("proxy.conf"),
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

    private static void require(String file) {
        if (!Files.exists(Path.of(file))) {
            throw new AssertionError("This test needs " + file + ". See the packages in .ci/run.");
        }
    }

    private String nginx(TestCertificate certificate) throws IOException {
        return Files.readString(Path.of("conf/nginx.conf"))
                .replace("listen 443 ", "listen 127.0.0.1:" + http1Port + " ssl; listen 127.0.0.1:" + port + " ")
                .replace(
                        "/etc/ssl/certs/example.com.pem",
                        certificate.certificate().toString())
                .replace(
                        "/etc/ssl/private/example.com.key",
                        certificate.privateKey().toString());
    }

    private String nginxWithFirewall(TestCertificate certificate) throws IOException {
        require(FIREWALL_MODULE);
        Path rules = Files.writeString(directory.resolve("rules.conf"), FIREWALL_RULES);
        String firewall = "modsecurity on; modsecurity_rules_file " + rules + ";\n";
        return "load_module " + FIREWALL_MODULE + ";\n"
                + AROUND_NGINX.formatted(
                        directory, firewall + nginx(certificate).replace("# modsecurity", "modsecurity"));
    }

    /** This Caddy asks no certificate authority, and takes commands on a socket of its own. */
    private String caddy(TestCertificate certificate) throws IOException {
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
    private String haproxy(TestCertificate certificate) throws IOException {
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(certificate.certificate()) + Files.readString(certificate.privateKey()));
        return Files.readString(Path.of("conf/haproxy.cfg"))
                .replace("bind :443 ", "bind 127.0.0.1:" + port + " ")
                .replace("/etc/ssl/private/example.com.pem", both.toString())
                .replace("timeout server 60s", "timeout server 1h")
                .replace("hard-stop-after 30s", "hard-stop-after 1s");
    }

    private void start() throws IOException {
        String file = configuration.toString();
        process = switch (kind) {
            case NGINX, NGINX_WITH_FIREWALL -> run(kind.program, "-e", "stderr", "-c", file);
            case CADDY -> run(kind.program, "run", "--adapter", "caddyfile", "--config", file);
            case HAPROXY -> run(kind.program, "-W", "-db", "-f", file);
        };
        await().until(this::isListening);
    }

    private Process run(String... command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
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
