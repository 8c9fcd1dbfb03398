// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static io.rtmlocks.auth.TokenKey.SECRET_BYTES_MIN;
import static io.rtmlocks.auth.TokenKey.isLongSecret;
import static io.rtmlocks.config.ValueRule.PORT_MAX;

import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.config.Config.SessionSettings;
import io.rtmlocks.config.Config.TlsFiles;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.support.tls.Credentials;
import io.rtmlocks.support.tls.UnusablePemException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Checks that the settings of a node are consistent with each other. {@link ValueRule} checks each value on its own. */
record ConfigRules(Config config, ResolvedSettings settings, Purpose purpose) {
    /** The minimum number of heartbeat intervals in a timeout, so that one lost heartbeat does not take a client offline. */
    static final long HEARTBEATS_MIN = 2;

    private static final long INIT_AHEAD_SECONDS_MAX = 3_600;

    /** Marks the invalid settings. */
    void validate() {
        settings.require(
                !config.data().dir().startsWith("~"),
                ConfigKey.DATA_DIR,
                "~ is only expanded by a shell: use the full path");
        settings.require(
                purpose != Purpose.SERVE || !config.data().dir().isEmpty(),
                ConfigKey.DATA_DIR,
                "a node needs a folder for its locks, such as /var/lib/rtm-locks. Only the command dev keeps them in memory");
        validateManagement();
        new AuthRules(config, settings, purpose).validate();
        validateTimes();
        validateTls();
        validateClusterSize();
        validateInitBefore();
        if (!config.cluster().isSingleNode()) {
            validateClusterAddresses();
            validateClusterPorts();
            validateClusterSecrets();
        }
    }

    private void validateManagement() {
        int port = config.management().port();
        settings.require(
                port == 0 || port != config.http().port(), ConfigKey.MANAGEMENT_PORT, "it must differ from http.port");
        requireEmptyOrLong(
                settings, ConfigKey.MANAGEMENT_TOKEN, config.management().token());
    }

    static void requireEmptyOrLong(ResolvedSettings settings, ConfigKey key, String secret) {
        settings.require(
                secret.isEmpty() || isLongSecret(secret),
                key,
                "it must be empty or have at least " + SECRET_BYTES_MIN + " bytes");
    }

    /** Refuses times that contradict each other. Times that merely put locks at risk are valid, and cause {@link Config#timeWarnings}. */
    private void validateTimes() {
        SessionSettings session = config.session();
        settings.require(
                session.offlineAfterMs() >= HEARTBEATS_MIN * session.heartbeatMs(),
                ConfigKey.SESSION_OFFLINE_AFTER_MS,
                "it must be at least twice session.heartbeatMs, which is " + session.heartbeatMs() + ", from "
                        + settings.sourceOf(ConfigKey.SESSION_HEARTBEAT_MS)
                        + ": one lost heartbeat must not take a client offline",
                ConfigKey.SESSION_HEARTBEAT_MS);
        TableLimits lock = config.lockTable();
        settings.require(
                lock.ttlMinSeconds() <= lock.ttlMaxSeconds(),
                ConfigKey.LOCK_TTL_MAX_SECONDS,
                "it must be at least lock.ttlMinSeconds, which is " + lock.ttlMinSeconds() + ", from "
                        + settings.sourceOf(ConfigKey.LOCK_TTL_MIN_SECONDS),
                ConfigKey.LOCK_TTL_MIN_SECONDS);
        settings.require(
                session.rememberedMs() >= TimeUnit.SECONDS.toMillis(lock.ttlMaxSeconds()),
                ConfigKey.SESSION_REMEMBERED_MS,
                "it must be at least lock.ttlMaxSeconds, which is " + lock.ttlMaxSeconds() + " s, from "
                        + settings.sourceOf(ConfigKey.LOCK_TTL_MAX_SECONDS)
                        + ": an offline owner keeps its lock for the whole ttl",
                ConfigKey.LOCK_TTL_MAX_SECONDS);
    }

    /** The cluster's TLS files are checked only if {@code cluster.members} is set. */
    private void validateTls() {
        validateFiles(config.http().tls(), ConfigKey.HTTP_TLS_CERTIFICATE, ConfigKey.HTTP_TLS_KEY);
        validateAuthorityFile(config.outbound().tlsAuthority(), ConfigKey.OUTBOUND_TLS_AUTHORITY);
        ClusterSettings cluster = config.cluster();
        if (!cluster.isSingleNode()) {
            validateFiles(cluster.tls(), ConfigKey.CLUSTER_TLS_CERTIFICATE, ConfigKey.CLUSTER_TLS_KEY);
            validateAuthority(cluster);
        }
    }

    private void validateFiles(TlsFiles files, ConfigKey certificateSetting, ConfigKey keySetting) {
        settings.require(
                files.certificate().isEmpty() == files.key().isEmpty(),
                files.key().isEmpty() ? keySetting : certificateSetting,
                "a certificate requires its key: set both or neither");
        if (files.isSet()) {
            try {
                var _ = files.read();
            } catch (UnusablePemException e) {
                settings.require(
                        e.isTooEarly(),
                        e.file().equals(Path.of(files.certificate())) ? certificateSetting : keySetting,
                        e.reason());
            }
        }
    }

    private void validateAuthority(ClusterSettings cluster) {
        settings.require(
                cluster.tls().isSet() != cluster.tlsAuthority().isEmpty(),
                ConfigKey.CLUSTER_TLS_AUTHORITY,
                "it is used with cluster.tlsCertificate and cluster.tlsKey: set all three, or none");
        validateAuthorityFile(cluster.tlsAuthority(), ConfigKey.CLUSTER_TLS_AUTHORITY);
    }

    private void validateAuthorityFile(String file, ConfigKey setting) {
        if (!file.isEmpty()) {
            try {
                Credentials.readTrustAnchors(Path.of(file));
            } catch (UnusablePemException e) {
                settings.markInvalid(setting, e.reason());
            }
        }
    }

    private void validateClusterSize() {
        int size = config.cluster().size();
        int memberCount = config.cluster().members().size();
        settings.require(
                size == 1 || (memberCount > 0 && 2 * size > memberCount),
                ConfigKey.CLUSTER_SIZE,
                memberCount == 0
                        ? "it must be 1 without cluster.members"
                        : "it must be more than half of the " + memberCount
                                + " cluster.members, or two separate clusters could form",
                ConfigKey.CLUSTER_MEMBERS);
    }

    private void validateInitBefore() {
        Instant initBefore = config.cluster().initBefore();
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        settings.require(
                initBefore == null || initBefore.getEpochSecond() - now.getEpochSecond() <= INIT_AHEAD_SECONDS_MAX,
                ConfigKey.CLUSTER_INIT_BEFORE,
                "it must be at most an hour ahead, because until then a node whose volume is missing begins a new cluster."
                        + " This machine's time is " + now);
    }

    private void validateClusterAddresses() {
        ClusterSettings cluster = config.cluster();
        settings.require(
                Set.copyOf(cluster.members()).size() == cluster.members().size(),
                ConfigKey.CLUSTER_MEMBERS,
                "it contains a node twice: list each node once");
        settings.require(
                memberHosts().noneMatch(HostAddress::isWildcard),
                ConfigKey.CLUSTER_MEMBERS,
                "it contains a wildcard address: use the cluster.host of each node");
        settings.require(
                !HostAddress.isWildcard(cluster.host()),
                ConfigKey.CLUSTER_HOST,
                "it must be the address at which the other nodes reach this one, as in cluster.members, such as 10.0.0.11; "
                        + "cluster.listenHost can be a wildcard");
        settings.require(
                !HostAddress.isLoopback(cluster.host())
                        || memberHosts().filter(HostAddress::isIpAddress).allMatch(HostAddress::isLoopback),
                ConfigKey.CLUSTER_HOST,
                "other machines cannot reach a loopback address: use this node's address from cluster.members");
    }

    private void validateClusterPorts() {
        List<Integer> otherPorts =
                List.of(config.http().port(), config.management().port());
        int port = config.cluster().port();
        settings.require(
                !otherPorts.contains(port),
                ConfigKey.CLUSTER_PORT,
                "it must differ from http.port and management.port");
        int busPort = config.cluster().busPort();
        settings.require(
                busPort == 0 || (busPort != port && !otherPorts.contains(busPort) && busPort <= PORT_MAX),
                ConfigKey.CLUSTER_BUS_PORT,
                "the node would use port " + busPort + " for messages between nodes: choose a port up to " + PORT_MAX
                        + " that the node does not already use");
    }

    /**
     * A cluster on one machine needs a secret only if it serves clients with login tokens. Without one, a local process could join it and
     * act for any user.
     */
    private void validateClusterSecrets() {
        ClusterSettings cluster = config.cluster();
        boolean isOnOneMachine = HostAddress.isLoopback(cluster.host())
                && (cluster.listenHost().isEmpty() || HostAddress.isLoopback(cluster.listenHost()))
                && memberHosts().allMatch(HostAddress::isLoopback);
        boolean protectsUsers = purpose == Purpose.SERVE && config.auth().mode() == AuthSettings.Mode.JWT;
        if (!isOnOneMachine || protectsUsers) {
            settings.require(
                    isLongSecret(cluster.secret()),
                    ConfigKey.CLUSTER_SECRET,
                    "it must have at least " + SECRET_BYTES_MIN + " bytes when "
                            + (isOnOneMachine ? "clients log in with tokens" : "members are on other machines"));
            requireEmptyOrLong(settings, ConfigKey.CLUSTER_SECRET_ALSO, cluster.secretAlso());
        }
    }

    /** The hosts in {@code cluster.members}, without their ports and without the brackets around IPv6 addresses. */
    private Stream<String> memberHosts() {
        return config.cluster().members().stream().map(member -> member.replaceAll("[\\[\\]]|:[0-9]+$", ""));
    }
}
