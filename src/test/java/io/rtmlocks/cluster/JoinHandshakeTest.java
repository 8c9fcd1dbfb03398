// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.harness.OwnThread;
import io.rtmlocks.lock.version.FormatVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two nodes accept each other only if both know the secret of the same cluster. */
class JoinHandshakeTest {

    private static final String OK = "ok";
    private static final ClusterSettings CLUSTER = cluster("c", 3, 16);
    private static final int IDENTITY_BYTES = 2 + 2 * Integer.BYTES + JoinHandshake.VERSIONS_BYTES;
    private static final int TIMEOUT_MS = 20_000;
    private static final String SAME_EVERYWHERE = ": it must be the same on all nodes";
    private static final int SHORT_TIMEOUT_MS = 50;

    private final SecureRandom random = new SecureRandom();
    private ServerSocket server;

    private static ClusterSettings cluster(String name, int size, int shards) {
        return Config.of(Map.of(
                        "cluster.name",
                        name,
                        "cluster.size",
                        "" + size,
                        "cluster.members",
                        "127.0.0.1:5701",
                        "cluster.shards",
                        "" + shards))
                .cluster();
    }

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void sameSecret_bothSidesAccept() throws Exception {
        assertThat(handshake(CLUSTER, "secret", CLUSTER, "secret")).containsExactly(OK, OK);
    }

    @Test
    void wrongSecret_bothSidesReportIt() throws Exception {
        assertThat(handshake(CLUSTER, "secret", CLUSTER, "other"))
                .containsExactly(
                        "it has a different cluster.secret" + SAME_EVERYWHERE,
                        "it has a different cluster.secret, or none" + SAME_EVERYWHERE);
        assertThat(handshake(CLUSTER, "", CLUSTER, "secret")[1]).contains("a different cluster.secret");
    }

    @Test
    void wrongClusterName_bothSidesReportIt() throws Exception {
        assertThat(handshake(cluster("trials", 3, 16), "secret", CLUSTER, "secret"))
                .containsExactly(
                        "its cluster.name is c and not trials" + SAME_EVERYWHERE,
                        "its cluster.name is trials and not c" + SAME_EVERYWHERE);
    }

    /** The connector reaches the acceptor at an address that the acceptor's machine does not have. */
    @Test
    void acceptorBehindNat_isKnownByItsClusterHost() throws Exception {
        assertThat(handshakeAt("192.0.2.11", clusterAt("192.0.2.11", "192.0.2.11")))
                .containsExactly(OK, OK);
    }

    @Test
    void acceptorWithWrongClusterHost_bothSidesNameTheRightOne() throws Exception {
        assertThat(handshakeAt("192.0.2.11", clusterAt("10.0.0.11", "192.0.2.11")))
                .containsExactly(
                        "its cluster.host is a different address: on that node, set it to 192.0.2.11",
                        "it reached this node at 192.0.2.11:" + server.getLocalPort()
                                + ", and cluster.host is 10.0.0.11: set cluster.host to that address");
        assertThat(handshakeAt("192.0.2.99", clusterAt("192.0.2.11", "192.0.2.11"))[1])
                .contains("a different cluster.secret");
    }

    private ClusterSettings clusterAt(String host, String member) {
        return Config.of(Map.of(
                        "cluster.host",
                        host,
                        "cluster.port",
                        "" + server.getLocalPort(),
                        "cluster.members",
                        member + ':' + server.getLocalPort(),
                        "cluster.secret",
                        "a secret of at least thirty-two bytes"))
                .cluster();
    }

    /** The outcomes of a connector that reaches the acceptor at another address. */
    private String[] handshakeAt(String address, ClusterSettings cluster) throws Exception {
        CompletableFuture<String> accepted = accept(cluster, cluster.secret());
        String connected = outcome(() -> {
            try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort()) {
                @Override
                public SocketAddress getRemoteSocketAddress() {
                    return new InetSocketAddress(address, getPort());
                }
            }) {
                new JoinHandshake(socket, cluster, ClusterKey.allOf(cluster, "join"), 0, TIMEOUT_MS)
                        .handshakeAsConnector(random);
            }
        });
        return new String[] {connected, accepted.get()};
    }

    /** The nodes would map a channel to different shards. */
    @Test
    void wrongShardCount_bothSidesReportIt() throws Exception {
        assertThat(handshake(cluster("c", 3, 32), "secret", CLUSTER, "secret"))
                .containsExactly(
                        "its cluster.shards is 16 and not 32" + SAME_EVERYWHERE,
                        "its cluster.shards is 32 and not 16" + SAME_EVERYWHERE);
    }

    /** The size matters only when a cluster begins. */
    @Test
    void otherClusterSize_bothSidesAccept() throws Exception {
        assertThat(handshake(cluster("c", 5, 16), "secret", CLUSTER, "secret")).containsExactly(OK, OK);
    }

    /** The node of the earlier release would lose what it does not know. */
    @Test
    void clusterUsesNewerVersion_bothSidesReportIt() throws Exception {
        CompletableFuture<String> accepted = accept(CLUSTER, "secret", FormatVersion.CURRENT + 1);

        assertThat(connect(CLUSTER, "secret"))
                .isEqualTo(
                        "its cluster uses features that this release does not support: install the release that the other nodes run");
        assertThat(accepted.get())
                .isEqualTo("its release is too old for this cluster: upgrade it to the release that this node runs");
    }

    @Test
    void releaseBeforeThePreviousOne_isRefusedWithTheRoute() throws Exception {
        CompletableFuture<Integer> requiredVersion = OwnThread.supply(() -> assertDoesNotThrow(() -> {
            try (Socket socket = server.accept()) {
                byte[] greeting = socket.getInputStream()
                        .readNBytes(JoinHandshake.HELLO.length + IDENTITY_BYTES + JoinHandshake.NONCE_BYTES);
                socket.getOutputStream().write(forgedIdentity(FormatVersion.PREVIOUS - 1));
                socket.getInputStream().readAllBytes();
                return ByteBuffer.wrap(greeting).getInt(JoinHandshake.HELLO.length + IDENTITY_BYTES - Integer.BYTES);
            }
        }));

        assertThat(connect(CLUSTER, "secret"))
                .contains(
                        "has format " + (FormatVersion.PREVIOUS - 1),
                        "upgrade all nodes to that format first, or stop all nodes");
        assertThat(requiredVersion.get())
                .as("by which the other node refuses too")
                .isEqualTo(FormatVersion.PREVIOUS);
    }

    @Test
    void acceptorWithoutProof_isRefused() throws Exception {
        CompletableFuture<String> accepted = OwnThread.supply(() -> outcome(() -> {
            try (Socket socket = server.accept()) {
                socket.getInputStream()
                        .readNBytes(JoinHandshake.HELLO.length + IDENTITY_BYTES + JoinHandshake.NONCE_BYTES);
                socket.getOutputStream().write(forgedIdentity(FormatVersion.CURRENT));
                socket.getInputStream().readNBytes(JoinHandshake.NONCE_BYTES);
                socket.getOutputStream().write(JoinHandshake.WELCOME);
                socket.getOutputStream().write(new byte[JoinHandshake.NONCE_BYTES]);
            }
        }));

        String connected = connect(CLUSTER, "secret");

        assertThat(connected).isEqualTo("it has a different cluster.secret, or none" + SAME_EVERYWHERE);
        assertThat(accepted.get()).isEqualTo(OK);
    }

    /** A recorded handshake is useless on another connection. */
    @Test
    void replayedProof_isRefused() throws Exception {
        ByteArrayOutputStream recorded = new ByteArrayOutputStream();
        CompletableFuture<String> first = accept(CLUSTER, "secret");
        try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort());
                RecordingSocket recording = new RecordingSocket(socket, recorded)) {
            new JoinHandshake(recording, CLUSTER, List.of(ClusterKey.of("c", "secret", "join")), 0, TIMEOUT_MS)
                    .handshakeAsConnector(random);
        }
        assertThat(first.get()).isEqualTo(OK);

        assertThat(sendToAcceptor(recorded.toByteArray())).contains("a different cluster.secret");
    }

    /** The first release has another handshake. It closes the connection when it reads the first bytes. */
    @Test
    void releaseWithOtherHandshake_bothSidesNameTheRelease() throws Exception {
        assertThat(sendToAcceptor(new byte[] {'R', 'T', 'M', 'L', 2, 1, 'c'}))
                .isEqualTo("its release cannot share a cluster with this one: install the same release on all nodes");

        CompletableFuture<String> accepted = OwnThread.supply(() -> outcome(() -> {
            try (Socket socket = server.accept()) {
                socket.getInputStream().readNBytes(JoinHandshake.HELLO.length);
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            }
        }));
        assertThat(connect(CLUSTER, "secret")).contains("its release may be incompatible");
        assertThat(accepted.get()).isEqualTo(OK);
    }

    @Test
    void wrongProtocol_isRefused() throws Exception {
        assertThat(sendToAcceptor("GET /hazelcast/rest/cluster HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)))
                .isEqualTo("it does not speak the cluster protocol");
        assertThat(sendToAcceptor("CP2".getBytes(StandardCharsets.US_ASCII))).isEqualTo("it closed the connection");
        assertThat(sendToAcceptor(new byte[0])).isEqualTo("it closed the connection");
    }

    @Test
    void silentConnector_timesOut() throws Exception {
        try (Socket silent = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket accepted = server.accept()) {
            JoinHandshake handshake = new JoinHandshake(
                    accepted, CLUSTER, List.of(ClusterKey.of("c", "secret", "join")), 0, SHORT_TIMEOUT_MS);

            assertThat(outcome(() -> handshake.handshakeAsAcceptor(random))).contains("timed out");
            assertThat(silent.isConnected()).isTrue();
        }
    }

    /** @return the outcomes of the connector and of the acceptor */
    private String[] handshake(
            ClusterSettings connecting, String connectorSecret, ClusterSettings accepting, String acceptorSecret)
            throws Exception {
        CompletableFuture<String> accepted = accept(accepting, acceptorSecret);
        return new String[] {connect(connecting, connectorSecret), accepted.get()};
    }

    private CompletableFuture<String> accept(ClusterSettings cluster, String secret) {
        return accept(cluster, secret, 0);
    }

    private CompletableFuture<String> accept(ClusterSettings cluster, String secret, int requiredVersion) {
        return OwnThread.supply(() -> outcome(() -> {
            try (Socket socket = server.accept()) {
                new JoinHandshake(
                                socket,
                                cluster,
                                List.of(ClusterKey.of(cluster.name(), secret, "join")),
                                requiredVersion,
                                TIMEOUT_MS)
                        .handshakeAsAcceptor(random);
            }
        }));
    }

    private String connect(ClusterSettings cluster, String secret) {
        return outcome(() -> {
            try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
                new JoinHandshake(
                                socket, cluster, List.of(ClusterKey.of(cluster.name(), secret, "join")), 0, TIMEOUT_MS)
                        .handshakeAsConnector(random);
            }
        });
    }

    /** Sends the bytes to an acceptor, closes the connection, and returns the acceptor's outcome. */
    private String sendToAcceptor(byte[] bytes) throws Exception {
        CompletableFuture<String> accepted = accept(CLUSTER, "secret");
        try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
            socket.getOutputStream().write(bytes);
            socket.shutdownOutput();
            return accepted.get();
        }
    }

    private static byte[] forgedIdentity(int version) {
        return ByteBuffer.allocate(IDENTITY_BYTES + JoinHandshake.NONCE_BYTES)
                .put((byte) 1)
                .put((byte) 'c')
                .putInt(CLUSTER.size())
                .putInt(CLUSTER.shards())
                .putInt(version)
                .array();
    }

    private static String outcome(HandshakeStep step) {
        try {
            step.run();
            return OK;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private interface HandshakeStep {
        void run() throws IOException;
    }
}
