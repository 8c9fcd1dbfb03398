// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigException;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.support.reload.FileWatcher;
import io.rtmlocks.support.tls.Credentials;
import io.rtmlocks.support.tls.TestCertificate;
import io.vertx.core.Future;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a certificate clients connect over TLS only. A new certificate is used for new connections, and open ones stay. */
class TlsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SEVERAL_RELOADS = Duration.ofSeconds(6);

    /** Vert.x closes the sockets of a client that is garbage collected. */
    private final List<NetClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    @AutoClose
    private final CapturedLog log = CapturedLog.of(FileWatcher.class.getPackageName());

    private RunningNode node;
    private Path certificate;
    private Path key;

    @BeforeEach
    void start() throws Exception {
        certificate = directory.resolve("tls.pem");
        key = directory.resolve("tls.key");
        installCertificate(new TestCertificate(directory, "first"));
        node = RunningNode.with("http.tlsCertificate", certificate.toString(), "http.tlsKey", key.toString());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void installCertificate(TestCertificate other) throws Exception {
        Files.copy(other.certificate(), certificate, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(other.privateKey(), key, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void certificateRenewed_newConnectionsGetItAndOthersStay() throws Exception {
        WebSocketClient webSockets = node.vertx()
                .createWebSocketClient(new WebSocketClientOptions()
                        .setSsl(true)
                        .setTrustAll(true)
                        .setVerifyHost(false));
        TestClient alice = TestClient.connect(
                node.vertx(),
                webSockets,
                new WebSocketConnectOptions()
                        .setHost("127.0.0.1")
                        .setPort(node.port())
                        .setSsl(true)
                        .setAllowOriginHeader(false)
                        .setURI("/rtm"));
        alice.login("alice");
        assertThat(serverCertificateName()).isEqualTo("CN=first");

        installCertificate(new TestCertificate(directory, "second"));

        await().atMost(TIMEOUT).until(() -> serverCertificateName().equals("CN=second"));
        assertThat(alice.call("ping").getInteger("errorCode")).isZero();
    }

    /** As after {@code cat cert.pem fullchain.pem}. A key store of the JDK refuses such a chain. */
    @Test
    void chainThatRepeatsACertificate_isServedAfterARenewalAndAStart() throws Exception {
        TestCertificate second = new TestCertificate(directory, "second");
        Files.writeString(certificate, Files.readString(second.certificate()).repeat(2));
        Files.copy(second.privateKey(), key, StandardCopyOption.REPLACE_EXISTING);
        await().atMost(TIMEOUT).until(() -> serverCertificateName().equals("CN=second"));

        node.close();
        node = RunningNode.with("http.tlsCertificate", certificate.toString(), "http.tlsKey", key.toString());

        assertThat(serverCertificateName()).isEqualTo("CN=second");
    }

    @Test
    void endOfTheCertificate_isAMetric() throws Exception {
        Instant end = Credentials.read(certificate, key)
                .certificateChain()
                .get(0)
                .getNotAfter()
                .toInstant();

        assertThat(Scrape.of(node.node().managementPort()).value("rtm_certificate_end_time_seconds{section=\"http\"}"))
                .isEqualTo(end.getEpochSecond());
    }

    @Test
    @Tag(Tags.SLOW)
    void expiredCertificate_isNotLoaded() throws Exception {
        installCertificate(new TestCertificate(directory, "expired", "-3d", 2));

        await().atMost(TIMEOUT).until(() -> !log.events().isEmpty());

        assertThat(log.events().get(0).getFormattedMessage()
                        + log.events().get(0).getKeyValuePairs())
                .contains("the previous one stays in use", "the certificate expired at");
        assertThat(serverCertificateName()).isEqualTo("CN=first");
    }

    @Test
    @Tag(Tags.SLOW)
    void expiringOrUnusableCertificate_isLoggedOnce() throws Exception {
        installCertificate(new TestCertificate(directory, "short", "-1d", 3));
        await().atMost(TIMEOUT).until(() -> countLogged("expires within a week") > 0);
        Files.copy(
                new TestCertificate(directory, "third").certificate(),
                certificate,
                StandardCopyOption.REPLACE_EXISTING);
        await().atMost(TIMEOUT).until(() -> countLogged("the key does not match the certificate") > 0);

        await().during(SEVERAL_RELOADS)
                .atMost(TIMEOUT)
                .until(() ->
                        countLogged("expires within a week") == 1 && countLogged("the previous one stays in use") == 1);
        assertThat(serverCertificateName()).isEqualTo("CN=short");
    }

    private long countLogged(String words) {
        return log.events().stream()
                .filter(each -> (each.getFormattedMessage() + each.getKeyValuePairs()).contains(words))
                .count();
    }

    @Test
    void tlsOlderThan12_isRefused() {
        assertThat(Futures.await(handshake(tls().setEnabledSecureTransportProtocols(Set.of("TLSv1.2")))))
                .isNotNull();
        assertThatThrownBy(() -> Futures.await(handshake(tls().setEnabledSecureTransportProtocols(Set.of("TLSv1.1")))))
                .isInstanceOf(IllegalStateException.class);
    }

    /** A TLS handshake costs CPU time, so the limit comes before it. */
    @Test
    void connectionsOverRate_areClosedBeforeTls() throws Exception {
        node.close();
        node = RunningNode.with(
                "limits.handshakesPerSecondPerAddress",
                "5",
                "http.tlsCertificate",
                certificate.toString(),
                "http.tlsKey",
                key.toString());
        serverCertificateName();
        List<RawClient> silent = new ArrayList<>();
        await().atMost(TIMEOUT).until(() -> {
            for (int i = 0; i < 100; i++) {
                silent.add(new RawClient(node.port()));
            }
            return Scrape.of(node.node().managementPort()).value("rtm_refusals_total{limit=\"handshakes_per_address\"}")
                    > 0;
        });
        silent.forEach(RawClient::close);
    }

    @Test
    void keyOfAnotherCertificate_isAConfigError() throws Exception {
        Path others = new TestCertificate(directory, "fourth").privateKey();

        assertThatThrownBy(() -> Config.of(
                        Map.of("http.tlsCertificate", certificate.toString(), "http.tlsKey", others.toString())))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("http.tlsKey")
                .hasMessageContaining("the key does not match the certificate");
    }

    private static NetClientOptions tls() {
        return new NetClientOptions().setSsl(true).setTrustAll(true).setHostnameVerificationAlgorithm("");
    }

    private Future<NetSocket> handshake(NetClientOptions options) {
        NetClient client = node.vertx().createNetClient(options);
        clients.add(client);
        return client.connect(node.port(), "127.0.0.1");
    }

    /** The name in the certificate that a new connection gets. */
    private String serverCertificateName() throws Exception {
        Future<String> seen = handshake(tls()).compose(socket -> {
            try {
                X509Certificate first = (X509Certificate) socket.sslSession().getPeerCertificates()[0];
                return socket.close().map(first.getSubjectX500Principal().getName());
            } catch (SSLPeerUnverifiedException e) {
                return Future.failedFuture(e);
            }
        });
        return Futures.await(seen);
    }
}
