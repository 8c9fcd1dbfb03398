// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static io.rtmlocks.config.ValueRule.ADDRESS_RANGE;
import static io.rtmlocks.config.ValueRule.CLAIM;
import static io.rtmlocks.config.ValueRule.HOST_AND_PORT;
import static io.rtmlocks.config.ValueRule.HTTP_URL;
import static io.rtmlocks.config.ValueRule.IDENTIFIER;
import static io.rtmlocks.config.ValueRule.LISTEN_ADDRESS;
import static io.rtmlocks.config.ValueRule.ORIGIN;
import static io.rtmlocks.config.ValueRule.PORT;
import static io.rtmlocks.config.ValueRule.PORT_MAX;
import static io.rtmlocks.config.ValueRule.TEXT;
import static io.rtmlocks.config.ValueRule.WEB_SOCKET_URL;
import static io.rtmlocks.config.ValueRule.integer;
import static io.rtmlocks.config.ValueRule.listOf;
import static io.rtmlocks.config.ValueRule.milliseconds;
import static io.rtmlocks.config.ValueRule.oneOf;
import static io.rtmlocks.config.ValueRule.seconds;

import io.rtmlocks.auth.SignOut;
import io.rtmlocks.lock.model.ExpirySettings;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.wire.RequestFrame;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Every setting, with its path in the file, its default value and the rule for its value. Each setting has a record component of the same
 * name in {@link Config}, and is documented in {@code conf/rtm-locks.yaml}. The settings that should be the same on all nodes take their
 * defaults from {@link TableLimits#STANDARD}. {@code DefaultsTest} fails if a document states a different default.
 *
 * <p>The environment variable of a setting is {@code RTM_} followed by the name of the constant. A secret has a second variable, with the
 * suffix {@code _FILE}, which names a file that contains the value.
 */
public enum ConfigKey {
    NODE_NAME("node.name", "node-1", IDENTIFIER),
    NODE_ZONE("node.zone", "", TEXT),
    NODE_LOWER_COMPILER_PRIORITY("node.lowerCompilerPriority", "true", oneOf("true", "false")),
    DATA_DIR("data.dir", "", TEXT),
    DATA_WAIT_AFTER_LOSS_SECONDS("data.waitAfterLossSeconds", "0", seconds(0, 86_400)),

    LOG_FORMAT("log.format", "auto", oneOf("auto", "text", "json")),
    LOG_LEVEL("log.level", "info", oneOf("error", "warn", "info", "debug")),

    HTTP_HOST("http.host", "127.0.0.1", LISTEN_ADDRESS),
    HTTP_PORT("http.port", "8080", PORT),
    HTTP_ALLOWED_ORIGINS("http.allowedOrigins", "", listOf(ORIGIN)),
    HTTP_TRUSTED_PROXIES("http.trustedProxies", "", listOf(ADDRESS_RANGE)),
    HTTP_TLS_CERTIFICATE("http.tlsCertificate", "", TEXT),
    HTTP_TLS_KEY("http.tlsKey", "", TEXT),
    HTTP_PUBLIC_URL("http.publicUrl", "", WEB_SOCKET_URL.orEmpty()),
    HTTP_THREADS("http.threads", "0", integer(0, 1_024)),
    HTTP_FRAME_BYTES_MAX(
            "http.frameBytesMax", String.valueOf(RequestFrame.DEFAULT_BYTES_MAX), integer(1_024, 16_777_216)),
    HTTP_DEMO("http.demo", "false", oneOf("true", "false")),

    MANAGEMENT_HOST("management.host", "127.0.0.1", LISTEN_ADDRESS),
    MANAGEMENT_PORT("management.port", "9080", PORT),
    MANAGEMENT_TOKEN("management.token", "", TEXT),

    CLUSTER_HOST("cluster.host", "127.0.0.1", LISTEN_ADDRESS),
    CLUSTER_LISTEN_HOST("cluster.listenHost", "", LISTEN_ADDRESS.orEmpty()),
    CLUSTER_PORT("cluster.port", "5701", integer(1, PORT_MAX)),
    CLUSTER_BUS_PORT("cluster.busPort", "", PORT.orEmpty()),
    CLUSTER_MEMBERS("cluster.members", "", listOf(HOST_AND_PORT)),
    CLUSTER_SIZE("cluster.size", "1", integer(1, 100)),
    CLUSTER_INIT_BEFORE("cluster.initBefore", "", ValueRule.TIME.orEmpty()),
    CLUSTER_REPLACE_AFTER("cluster.replaceAfter", "600", seconds(10, 2_592_000)),
    CLUSTER_SHARDS("cluster.shards", "16", integer(1, 1_024)),
    CLUSTER_NAME("cluster.name", "rtm-locks", IDENTIFIER),
    CLUSTER_SECRET("cluster.secret", "", TEXT),
    CLUSTER_SECRET_ALSO("cluster.secretAlso", "", TEXT),
    CLUSTER_TLS_CERTIFICATE("cluster.tlsCertificate", "", TEXT),
    CLUSTER_TLS_KEY("cluster.tlsKey", "", TEXT),
    CLUSTER_TLS_AUTHORITY("cluster.tlsAuthority", "", TEXT),

    AUTH_MODE("auth.mode", "jwt", oneOf("none", "jwt")),
    AUTH_ALGORITHMS("auth.algorithms", "HS256", listOf(ValueRule.ALGORITHM)),
    AUTH_HMAC_SECRET("auth.hmacSecret", "", TEXT),
    AUTH_HMAC_SECRET_ALSO("auth.hmacSecretAlso", "", TEXT),
    AUTH_KEYS_FILE("auth.keysFile", "", TEXT),
    AUTH_KEYS_URL("auth.keysUrl", "", HTTP_URL.orEmpty()),
    AUTH_KEYS_REFRESH_SECONDS("auth.keysRefreshSeconds", "300", seconds(1, 86_400)),
    AUTH_TICKET_KEYS_FILE("auth.ticketKeysFile", "", TEXT),
    AUTH_ISSUER("auth.issuer", "", TEXT),
    AUTH_AUDIENCE("auth.audience", "", TEXT),
    AUTH_AUDIENCE_CLAIM("auth.audienceClaim", "aud", CLAIM),
    AUTH_USER_CLAIM("auth.userClaim", "sub", CLAIM),
    AUTH_TRUST_USER_CLAIM("auth.trustUserClaim", "false", oneOf("true", "false")),
    AUTH_REQUIRED_CLAIMS("auth.requiredClaims", "", TEXT),
    AUTH_TOKEN_LIFE_MAX_SECONDS(
            "auth.tokenLifeMaxSeconds", "" + SignOut.USUAL_TOKEN_LIFE_SECONDS_MAX, seconds(0, 1_000_000_000)),
    AUTH_DEFAULT_ALLOW("auth.defaultAllow", "", TEXT),
    AUTH_NAME_CLAIM("auth.nameClaim", "", TEXT),
    AUTH_PICTURE_CLAIM("auth.pictureClaim", "", TEXT),

    OUTBOUND_TLS_AUTHORITY("outbound.tlsAuthority", "", TEXT),
    OUTBOUND_PROXY("outbound.proxy", "", ValueRule.PROXY_URL.orEmpty()),
    OUTBOUND_NO_PROXY("outbound.noProxy", "", listOf(ValueRule.DOMAIN)),

    INSECURE_ANONYMOUS("insecure.anonymous", "false", oneOf("true", "false")),
    INSECURE_KEYS_OVER_HTTP("insecure.keysOverHttp", "false", oneOf("true", "false")),

    SESSION_HEARTBEAT_MS("session.heartbeatMs", "" + Times.HEARTBEAT_MILLIS, milliseconds(50, 600_000)),
    SESSION_OFFLINE_AFTER_MS("session.offlineAfterMs", "" + Times.OFFLINE_AFTER_MILLIS, milliseconds(100, 3_600_000)),
    SESSION_LEAVE_GRACE_MS("session.leaveGraceMs", "" + Times.LEAVE_GRACE_MILLIS, milliseconds(0, 600_000)),
    SESSION_REMEMBERED_MS("session.rememberedMs", TableLimits::sessionRetentionMillis, milliseconds(1_000, 86_400_000)),
    SESSION_LOGIN_WITHIN_MS("session.loginWithinMs", "10000", milliseconds(100, 600_000)),

    LOCK_TTL_MIN_SECONDS("lock.ttlMinSeconds", TableLimits::ttlMinSeconds, seconds(1, 86_400)),
    LOCK_TTL_MAX_SECONDS("lock.ttlMaxSeconds", TableLimits::ttlMaxSeconds, seconds(1, 86_400)),
    LOCK_TTL_DEFAULT_SECONDS("lock.ttlDefaultSeconds", TableLimits::ttlDefaultSeconds, seconds(1, 86_400)),
    LOCK_KEEP_MAX_SECONDS("lock.keepMaxSeconds", TableLimits::keepSecondsMax, seconds(1, 86_400)),

    EXPIRY_CHANNELS("expiry.channels", "", listOf(ExpiryRules.RULE)),

    JOURNAL_CHANNELS("journal.channels", "", listOf(ValueRule.CHANNEL_PATTERN)),
    JOURNAL_LOCKS("journal.locks", "", listOf(ValueRule.LOCK_PATTERN)),
    JOURNAL_KEEP_SECONDS("journal.keepSeconds", "604800", seconds(1, 31_622_400)),
    JOURNAL_BYTES_PER_SHARD("journal.bytesPerShard", "16777216", integer(16_384, 1_073_741_824)),

    LIMITS_ACQUIRE_PER_SECOND("limits.acquirePerSecond", "10", integer(0, 1_000_000)),
    LIMITS_OPS_PER_SECOND("limits.opsPerSecond", "20", integer(0, 1_000_000)),
    LIMITS_REQUEST_BURST("limits.requestBurst", "1000", integer(0, 1_000_000)),
    LIMITS_WORK_PER_SECOND("limits.workPerSecond", "", integer(0, 100_000_000).orEmpty()),
    LIMITS_SESSIONS_PER_USER(
            "limits.sessionsPerUser", "", integer(1, 10_000_000).orEmpty()),
    LIMITS_LOCKS_PER_CHANNEL("limits.locksPerChannel", TableLimits::locksPerChannelMax, integer(1, 100_000)),
    LIMITS_WAITERS_PER_LOCK("limits.waitersPerLock", TableLimits::waitersPerLockMax, integer(0, 1_000_000)),
    LIMITS_LOCKS_PER_USER("limits.locksPerUser", TableLimits::locksPerUserMax, integer(1, 1_000_000)),
    LIMITS_WAITERS_PER_USER("limits.waitersPerUser", TableLimits::waitersPerUserMax, integer(0, 1_000_000)),
    LIMITS_PLACES_PER_USER("limits.placesPerUser", TableLimits::placesPerUserMax, integer(0, 1_000_000)),
    LIMITS_CHANNELS_PER_SHARD("limits.channelsPerShard", TableLimits::channelsMax, integer(1, 100_000_000)),
    LIMITS_STATE_BYTES("limits.stateBytes", "0", integer(0, 1L << 40)),
    LIMITS_STATE_PERCENT_PER_USER("limits.statePercentPerUser", "40", integer(1, 100)),
    LIMITS_METADATA_BYTES("limits.metadataBytes", TableLimits::metadataBytesMax, integer(0, 1_048_576)),
    LIMITS_SUBSCRIPTIONS_PER_SESSION("limits.subscriptionsPerSession", "100", integer(1, 100_000)),
    LIMITS_IN_FLIGHT_PER_SESSION("limits.inFlightPerSession", "2000", integer(1, 100_000)),
    LIMITS_BAD_FRAMES_PER_MINUTE("limits.badFramesPerMinute", "20", integer(1, 1_000_000)),
    LIMITS_REFUSALS_IN_A_ROW("limits.refusalsInARow", "500", integer(1, 100_000_000)),
    LIMITS_QUEUED_BYTES_PER_CONNECTION("limits.queuedBytesPerConnection", "1048576", integer(65_536, 1_073_741_824)),
    LIMITS_BUFFER_BYTES("limits.bufferBytes", "0", integer(0, Integer.MAX_VALUE)),
    LIMITS_CLOSED_SESSION_BYTES("limits.closedSessionBytes", "0", integer(0, Integer.MAX_VALUE)),
    LIMITS_CONNECTIONS("limits.connections", "0", integer(0, 10_000_000)),
    LIMITS_CONNECTIONS_PER_ADDRESS("limits.connectionsPerAddress", "10000", integer(0, 10_000_000)),
    LIMITS_HANDSHAKES_PER_SECOND("limits.handshakesPerSecond", "2000", integer(0, 1_000_000)),
    LIMITS_HANDSHAKES_PER_SECOND_PER_ADDRESS("limits.handshakesPerSecondPerAddress", "1000", integer(0, 1_000_000)),
    LIMITS_HANDSHAKE_WITHIN_MS("limits.handshakeWithinMs", "10000", milliseconds(100, 600_000)),
    LIMITS_IDLE_CONNECTION_MS("limits.idleConnectionMs", "620000", milliseconds(100, 7_200_000)),
    LIMITS_HEAD_BYTES("limits.headBytes", "32768", integer(1_024, 65_536)),
    LIMITS_BYTES_PER_SECOND("limits.bytesPerSecond", "1048576", integer(0, 1_073_741_824)),
    LIMITS_SUBSCRIPTIONS_PER_USER("limits.subscriptionsPerUser", "1000", integer(1, 1_000_000)),
    LIMITS_ANSWERS_PER_SESSION(
            "limits.answersPerSession", TableLimits::cachedRepliesPerSessionMax, integer(1, 1_000_000)),
    LIMITS_ANSWER_KEPT_MS("limits.answerKeptMs", TableLimits::replyRetentionMillis, milliseconds(1_000, 3_600_000));

    private static final Map<String, ConfigKey> BY_PATH =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(ConfigKey::path, key -> key));

    private final String path;
    private final String defaultValue;

    @SuppressWarnings("ImmutableEnumChecker") // the predicate of a rule has no state
    private final ValueRule rule;

    /** Reads this setting's value from the limits of a lock table; null for a setting that may differ between nodes. */
    @SuppressWarnings("ImmutableEnumChecker") // a reference to a method
    private final @Nullable ToLongFunction<TableLimits> tableLimit;

    ConfigKey(String path, String defaultValue, ValueRule rule) {
        this(path, defaultValue, null, rule);
    }

    ConfigKey(String path, ToLongFunction<TableLimits> tableLimit, ValueRule rule) {
        this(path, String.valueOf(tableLimit.applyAsLong(TableLimits.STANDARD)), tableLimit, rule);
    }

    ConfigKey(String path, String defaultValue, @Nullable ToLongFunction<TableLimits> tableLimit, ValueRule rule) {
        this.path = path;
        this.defaultValue = defaultValue;
        this.tableLimit = tableLimit;
        this.rule = rule;
    }

    static Optional<ConfigKey> ofPath(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }

    static Set<String> paths() {
        return BY_PATH.keySet();
    }

    /** The settings that should be the same on all nodes, as a map from path to value. If nodes differ, the stricter value applies. */
    public static Map<String, Object> agreedSettings(TableLimits limits) {
        Map<String, Object> settings = new LinkedHashMap<>();
        for (ConfigKey key : values()) {
            if (key.tableLimit != null) {
                settings.put(key.path, key.tableLimit.applyAsLong(limits));
            }
        }
        ExpirySettings expiry = limits.expiry();
        settings.put(EXPIRY_CHANNELS.path, (expiry == null ? List.of() : expiry.rules()).toString());
        return settings;
    }

    /** The section and the name, such as {@code http.port}. */
    public String path() {
        return path;
    }

    public String section() {
        return path.substring(0, path.indexOf('.'));
    }

    /** The path without the section. */
    public String settingName() {
        return path.substring(path.indexOf('.') + 1);
    }

    public String environmentVariable() {
        return "RTM_" + name();
    }

    /** The environment variables for this setting. A secret has a second one, which names a file. */
    public List<String> environmentVariables() {
        return isSecret()
                ? List.of(environmentVariable(), environmentVariable() + Secret.FILE_SUFFIX)
                : List.of(environmentVariable());
    }

    /** The default as text, in the form of an environment variable's value. */
    String defaultValue() {
        return defaultValue;
    }

    /**
     * Normalizes a value: strips the white space around it, converts a keyword to its documented case, and converts a duration to a plain
     * number in the unit of the setting.
     */
    public String canonicalForm(String text) {
        return rule.canonicalForm().apply(text.strip());
    }

    /** Whether the value is valid for this setting, regardless of other settings. */
    public boolean accepts(String value) {
        return rule.problemOf(value) == null;
    }

    ValueRule rule() {
        return rule;
    }

    /** Whether the setting has an effect only if clients log in with tokens. */
    public boolean isForLoginTokens() {
        return section().equals("auth") && this != AUTH_MODE && this != AUTH_TICKET_KEYS_FILE;
    }

    /** Whether the value is a secret: never printed, and readable from a file of its own. */
    boolean isSecret() {
        return this == CLUSTER_SECRET
                || this == CLUSTER_SECRET_ALSO
                || this == AUTH_HMAC_SECRET
                || this == AUTH_HMAC_SECRET_ALSO
                || this == OUTBOUND_PROXY
                || this == MANAGEMENT_TOKEN;
    }
}
