// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import com.hazelcast.nio.MemberSocketInterceptor;
import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.config.HostAddress;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the connections between members before Hazelcast reads a byte of them. Both ends run a {@link JoinHandshake}; a peer with
 * another secret or another cluster is refused, and both nodes log the reason, each line at most once in 30 seconds.
 *
 * <p>Handshakes run on the few threads of Hazelcast, so a timeout bounds them.
 */
final class JoinAuthenticator implements MemberSocketInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(JoinAuthenticator.class);
    private static final int HANDSHAKE_TIMEOUT_MS = 5_000;

    private final ClusterSettings cluster;
    private final List<ClusterKey> keys;
    private final LogThrottle logThrottle = new LogThrottle(System::nanoTime);
    private final SecureRandom random = new SecureRandom();
    private final Set<String> olderPeers = new ConcurrentSkipListSet<>();
    private volatile int requiredVersion;
    private volatile long replyMillis;

    JoinAuthenticator(ClusterSettings cluster) {
        this.cluster = cluster;
        this.keys = ClusterKey.allOf(cluster, "join");
    }

    /** How long the other node of the latest handshake took to reply: at least a round trip of the network. 0 without a handshake. */
    long replyMillis() {
        return replyMillis;
    }

    /** The addresses of the nodes whose format was too old when this node last reached them. */
    List<String> olderPeers() {
        return List.copyOf(olderPeers);
    }

    /** From now on, refuses nodes that do not support this format version. */
    void requireVersion(int version) {
        requiredVersion = version;
    }

    @Override
    public void init(Properties properties) {}

    @Override
    public void onAccept(Socket socket) throws IOException {
        String host = socket.getInetAddress().getHostAddress();
        try {
            replyMillis = new JoinHandshake(socket, cluster, keys, requiredVersion, HANDSHAKE_TIMEOUT_MS)
                    .handshakeAsAcceptor(random);
        } catch (JoinHandshake.RefusedException e) {
            logOnce(LogEvent.CONNECTION_REFUSED, "from", host, String.valueOf(e.getMessage()), e.getMessage());
            throw e;
        } catch (IOException e) {
            // The peer may be a legitimate node that was too slow.
            logOnce(LogEvent.CONNECTION_GIVEN_UP, "from", host, "", e.getMessage());
            throw e;
        }
    }

    @Override
    public void onConnect(Socket socket) throws IOException {
        String address = HostAddress.withPort(socket.getInetAddress().getHostAddress(), socket.getPort());
        JoinHandshake handshake = new JoinHandshake(socket, cluster, keys, requiredVersion, HANDSHAKE_TIMEOUT_MS);
        try {
            replyMillis = handshake.handshakeAsConnector(random);
            olderPeers.remove(address);
        } catch (JoinHandshake.RefusedException e) {
            if (handshake.isOtherTooOld()) {
                olderPeers.add(address);
            }
            logOnce(LogEvent.NOT_LET_IN, "at", address, String.valueOf(e.getMessage()), e.getMessage());
            throw e;
        } catch (EOFException e) {
            logOnce(LogEvent.CONNECTION_GIVEN_UP, "at", address, "", e.getMessage());
            throw e;
        }
    }

    /** @param entry an extra part of the throttling key, which distinguishes lines with the same event and address */
    private void logOnce(LogEvent event, String key, String address, String entry, @Nullable String reason) {
        if (logThrottle.shouldLog(event + address + entry)) {
            event.log(LOG, key, address, "why", reason);
        }
    }
}
