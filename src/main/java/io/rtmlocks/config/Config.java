// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.shard.webhook.WebhookTarget;
import io.rtmlocks.support.outbound.OutboundSettings;
import io.rtmlocks.support.tls.Credentials;
import io.rtmlocks.support.tls.UnusablePemException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of one node. Each section is a record whose components are named after its settings, so
 * {@code limits().headBytes()} is the setting {@code limits.headBytes}. {@code conf/rtm-locks.yaml} documents every setting.
 * {@code toString} reveals no secret.
 *
 * @param lockTable the settings that should be the same on all nodes: the sections {@code lock} and {@code journal}, and the limits that
 *     each shard enforces
 */
public record Config(
        NodeSettings node,
        DataSettings data,
        LogSettings log,
        HttpSettings http,
        ManagementSettings management,
        ClusterSettings cluster,
        AuthSettings auth,
        OutboundSettings outbound,
        InsecureSettings insecure,
        SessionSettings session,
        GatewayLimits limits,
        StateLimits state,
        TableLimits lockTable,
        List<WebhookTarget> webhooks,
        List<SecretFile> secretFiles) {

    /** For how long no lock is granted after the service may have forgotten grants. */
    public int grantPauseSeconds() {
        return Math.max(lockTable.ttlMaxSeconds(), data.waitAfterLossSeconds());
    }

    /** The root URL of the port for clients, for an operator on another machine. Ends with a slash. */
    public String clientsUrl(int actualPort) {
        return HostAddress.url(http.scheme(), advertised(http.host()), actualPort);
    }

    /** Like {@link #clientsUrl}, for the management port. */
    public String managementUrl(int actualPort) {
        return HostAddress.url("http", advertised(management.host()), actualPort);
    }

    public Config withManagementToken(String token) {
        ManagementSettings withToken = new ManagementSettings(management.host, management.port, token);
        return new Config(
                node,
                data,
                log,
                http,
                withToken,
                cluster,
                auth,
                outbound,
                insecure,
                session,
                limits,
                state,
                lockTable,
                webhooks,
                secretFiles);
    }

    /** A port that listens on all addresses also listens on the one by which the other nodes know this node. */
    private String advertised(String listenHost) {
        boolean hasOwnAddress = !cluster.isSingleNode() || !HostAddress.isLoopback(cluster.host());
        return HostAddress.isWildcard(listenHost) && hasOwnAddress ? cluster.host() : listenHost;
    }

    /**
     * @param name unique in the cluster, and the same after a restart
     * @param zone the node's failure domain, such as a rack, whose nodes may fail together; empty for none
     * @param lowerCompilerPriority whether to lower the JIT compiler's priority once the node has many clients or loses another node
     */
    public record NodeSettings(String name, String zone, boolean lowerCompilerPriority) {}

    /**
     * The durable state of a node.
     *
     * @param dir a folder for this node alone; empty to keep everything in memory, which {@code serve} refuses
     * @param waitAfterLossSeconds the minimum time for which no lock is granted after the service may have forgotten grants
     */
    public record DataSettings(String dir, int waitAfterLossSeconds) {}

    /**
     * The port for clients.
     *
     * @param port 0 for any free port
     * @param allowedOrigins the origins whose pages may connect, in addition to the node's own origin
     * @param tls the server's certificate; connections are not encrypted if it is not set
     * @param publicUrl the URL at which clients reach this node itself; empty behind a load balancer
     * @param threads the number of threads that serve clients; 0 to derive it from the number of cores
     * @param demo whether the demo page and the manual are served
     */
    public record HttpSettings(
            String host,
            int port,
            List<String> allowedOrigins,
            List<String> trustedProxies,
            TlsFiles tls,
            int frameBytesMax,
            String publicUrl,
            int threads,
            boolean demo) {

        /** The root URL with this port, for a browser or program on this machine. Ends with a slash. */
        public String url(int actualPort) {
            return HostAddress.url(scheme(), host, actualPort);
        }

        private String scheme() {
            return tls.isSet() ? "https" : "http";
        }
    }

    /**
     * A certificate and its private key, in PEM files. Both names are empty if there is none.
     *
     * @param certificate the file of the certificate; its chain may follow in the same file
     * @param key the file of the private key
     */
    public record TlsFiles(String certificate, String key) {
        public boolean isSet() {
            return !certificate.isEmpty() && !key.isEmpty();
        }

        /** @throws UnusablePemException when one of the files cannot be used */
        public Credentials read() {
            return Credentials.read(Path.of(certificate), Path.of(key));
        }

        /** Blocks while the certificate is not valid yet. */
        public void awaitValid() throws InterruptedException {
            if (isSet()) {
                Credentials.awaitValid(Path.of(certificate), Path.of(key));
            }
        }
    }

    /**
     * The port for health, metrics and administration.
     *
     * @param port 0 for any free port
     * @param token the token for the administration API; {@code serve} replaces an empty one with that of the
     *     {@link ManagementTokenFile}; with {@code dev}, every process on this machine can then use the API
     */
    public record ManagementSettings(String host, int port, String token) {
        /** The root URL with this port, for a browser or program on this machine. Ends with a slash. */
        public String url(int actualPort) {
            return HostAddress.url("http", host, actualPort);
        }

        @Override
        public String toString() {
            return "ManagementSettings[host=" + host + ", port=" + port + ']';
        }
    }

    /**
     * The cluster that this node belongs to.
     *
     * @param host the address at which the other nodes reach this one; it need not be a local address
     * @param listenHost the address to listen on. If it is empty, the node listens on {@code host}, or on all addresses if {@code host} is
     *     not a local address
     * @param busPort the port for messages between nodes; 0 for any free port
     * @param members the {@code host:port} addresses of the nodes to join, which may include this node; empty for a single node
     * @param size the number of nodes that must be up to form a new cluster
     * @param initBefore until this time, nodes with empty data folders begin a new cluster without the command {@code init}; null for never
     * @param replaceAfter how many seconds a node can be down before its replicas move to other nodes
     * @param shards the number of shards; the same on every node, and constant while the cluster runs
     * @param secret authenticates the nodes; if it is empty, every process that reaches the ports can join
     * @param secretAlso a second secret that is accepted during a rotation. Unless it is empty, it has the same minimum length as
     *     {@code secret}
     * @param tls this node's certificate for messages between nodes; if it is not set, one is derived from the secret
     * @param tlsAuthority a PEM file with the authorities that sign the certificates of the nodes
     */
    public record ClusterSettings(
            String host,
            String listenHost,
            int port,
            int busPort,
            List<String> members,
            int size,
            @Nullable Instant initBefore,
            int replaceAfter,
            int shards,
            String name,
            String secret,
            String secretAlso,
            TlsFiles tls,
            String tlsAuthority) {
        public boolean isSingleNode() {
            return members.isEmpty();
        }

        @Override
        public String toString() {
            return "ClusterSettings[host=" + host + ", port=" + port + ", members=" + members + ", size=" + size
                    + ", shards=" + shards + ", name=" + name + ']';
        }
    }

    /**
     * Settings for networks that the operator trusts.
     *
     * @param anonymous allows {@code auth.mode} none on addresses that other machines reach
     * @param keysOverHttp allows an {@code auth.keysUrl} without TLS on another machine
     */
    public record InsecureSettings(boolean anonymous, boolean keysOverHttp) {}

    public record SessionSettings(
            int heartbeatMs, int offlineAfterMs, int leaveGraceMs, int rememberedMs, int loginWithinMs) {}

    /**
     * The budget of this node for replicated state.
     *
     * @param bytes {@code limits.stateBytes}, or the {@linkplain HeapShares#stateBytes share of the heap} if that is 0
     */
    public record StateLimits(long bytes, int percentPerUser) {}

    /**
     * A limit per user.
     *
     * @param isStrict whether the operator has configured the limit, so that it always applies. The default value applies only while the
     *     resource is scarce
     */
    public record UserLimit(int value, boolean isStrict) {}

    /** The limits that a gateway enforces on its clients. For rates and for limits per address, 0 means no limit. */
    public record GatewayLimits(
            int acquirePerSecond,
            int opsPerSecond,
            int requestBurst,
            UserLimit workPerSecond,
            UserLimit sessionsPerUser,
            int subscriptionsPerSession,
            int inFlightPerSession,
            int badFramesPerMinute,
            int refusalsInARow,
            int queuedBytesPerConnection,
            int bufferBytes,
            int closedSessionBytes,
            int connections,
            int connectionsPerAddress,
            int handshakesPerSecond,
            int handshakesPerSecondPerAddress,
            int handshakeWithinMs,
            int idleConnectionMs,
            int headBytes,
            int bytesPerSecond,
            int subscriptionsPerUser) {}

    /**
     * The defaults, overridden by the given settings, and checked as for a {@link Purpose#COMMAND}.
     *
     * @param settings values by path, such as {@code "http.port"}; commas separate the elements of a list
     * @throws ConfigException with every problem of the settings
     */
    public static Config of(Map<String, String> settings) {
        return ResolvedSettings.read(null, Map.of(), settings).toConfig();
    }

    /** Whether clients of other machines may log in with any user id and without a token. */
    public boolean isOpenToAnonymous() {
        return auth.mode() == AuthSettings.Mode.NONE && insecure.anonymous;
    }

    /** The addresses of this machine at which other devices can connect without authentication; empty if they cannot. */
    public List<String> openHosts() {
        return isOpenToAnonymous() && HostAddress.isWildcard(http.host) ? HostAddress.ofThisMachine() : List.of();
    }

    /** Whether the client port is reachable only from this machine, and requires no authentication. */
    public boolean isForThisMachine() {
        return auth.mode() == AuthSettings.Mode.NONE && HostAddress.isLoopback(http.host);
    }

    /**
     * The reconnect window: how long clients keep their locks when the service itself disconnects them, as in a restart. A result of 0
     * means that only each lock's ttl applies. It is 0 for a node without a data folder, which forgets its locks when it restarts. It is
     * also 0 if {@code session.rememberedMs} is shorter than the window, because forgetting a session releases its locks.
     */
    public int returnMs() {
        return !data.dir.isEmpty() && session.rememberedMs >= Times.RETURN_MILLIS ? Times.RETURN_MILLIS : 0;
    }

    /** Warnings about time settings that are valid but put locks at risk. Each warning says what to change. */
    public List<String> timeWarnings() {
        List<String> warnings = new ArrayList<>();
        long ttlMinMillis = TimeUnit.SECONDS.toMillis(lockTable.ttlMinSeconds());
        if (ttlMinMillis < ConfigRules.HEARTBEATS_MIN * session.heartbeatMs) {
            warnings.add("lock.ttlMinSeconds is shorter than two heartbeats, so clients give up locks with such a"
                    + " short ttl between heartbeats: "
                    + "raise it, or lower session.heartbeatMs");
        }
        if (!data.dir.isEmpty() && session.rememberedMs < Times.RETURN_MILLIS) {
            warnings.add("session.rememberedMs is shorter than " + Times.RETURN_MILLIS
                    + ", so clients lose locks with a short ttl when the node restarts: raise it");
        }
        if (session.leaveGraceMs > Times.RELOAD_MILLIS_MAX) {
            warnings.add(
                    "session.leaveGraceMs is longer than " + Times.RELOAD_MILLIS_MAX
                            + ", so a closed page holds its locks for a long time: lower it (a slow page asks for more time itself)");
        }
        return warnings;
    }
}
