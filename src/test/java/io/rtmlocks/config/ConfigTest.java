// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rtmlocks.auth.KeyPairs;
import io.rtmlocks.auth.TokenAlgorithm;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.support.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The environment overrides the file, and the file overrides the defaults. All problems are reported together. */
class ConfigTest {
    private static final String SECRET = "0123456789012345678901234567890123456789";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 10.0.0.11, 10.0.0.12:5701, 10.0.0.11",
        "::, fd00::11, 10.0.0.12:5701, [fd00::11]",
        "0.0.0.0, 127.0.0.2, 127.0.0.3:5701, 127.0.0.2",
        "192.168.0.5, 10.0.0.11, 10.0.0.12:5701, 192.168.0.5",
        "127.0.0.1, 10.0.0.11, 10.0.0.12:5701, 127.0.0.1",
        "0.0.0.0, 10.0.0.11, '', 10.0.0.11",
        "0.0.0.0, 127.0.0.1, '', localhost"
    })
    void urlsForOperators_haveTheNodesOwnAddress(
            String listenHost, String clusterHost, String members, String expected) {
        Config config = Config.of(Map.of(
                "http.host", listenHost,
                "management.host", listenHost,
                "cluster.host", clusterHost,
                "cluster.members", members,
                "cluster.secret", SECRET));

        assertThat(config.clientsUrl(1)).isEqualTo("http://" + expected + ":1/");
        assertThat(config.managementUrl(2)).isEqualTo("http://" + expected + ":2/");
    }

    @Test
    void noSettings_configureLoopbackNode() {
        Config config = Config.of(Map.of());

        assertThat(config.http().host()).isEqualTo("127.0.0.1");
        assertThat(config.http().port()).isEqualTo(8080);
        assertThat(config.management().port()).isEqualTo(9080);
        assertThat(config.auth().mode()).isEqualTo(AuthSettings.Mode.JWT);
        assertThat(config.cluster().shards()).isEqualTo(16);
        assertThat(config.lockTable()).isEqualTo(TableLimits.STANDARD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2020-01-05T12:00:00Z", "'2020-01-05T12:00:00Z'", "2020-01-05T13:00+01:00"})
    void initBefore_inThePast_isReadWithItsZone(String time) {
        assertThat(load("cluster:\n  initBefore: " + time, Map.of()).cluster().initBefore())
                .isEqualTo("2020-01-05T12:00:00Z");
    }

    @Test
    void initBefore_needsAZone_andIsAtMostAnHourAhead() {
        Instant inAnHour = Instant.now().plusSeconds(3_600);
        Function<Object, Instant> read = time -> load("", Map.of("RTM_CLUSTER_INIT_BEFORE", time.toString()))
                .cluster()
                .initBefore();

        assertThat(read.apply("")).isNull();
        assertThat(read.apply(inAnHour)).isEqualTo(inAnHour);
        assertThatThrownBy(() -> read.apply(inAnHour.plusSeconds(120))).hasMessageContaining("at most an hour ahead");
        assertThatThrownBy(() -> read.apply("2020-01-05T12:00:00")).hasMessageContaining("a time with a zone");
    }

    static Stream<Arguments> variables() {
        return Stream.of(
                variable("RTM_NODE_NAME", "eu-1", c -> c.node().name()),
                variable("RTM_LOG_FORMAT", "json", c -> c.log().format()),
                variable("RTM_LOG_LEVEL", "debug", c -> c.log().level()),
                variable("RTM_HTTP_HOST", "localhost", c -> c.http().host()),
                variable("RTM_HTTP_PORT", "0", c -> c.http().port()),
                variable(
                        "RTM_HTTP_ALLOWED_ORIGINS",
                        "https://a.example, http://localhost:3000",
                        c -> c.http().allowedOrigins().stream()
                                .reduce((one, other) -> one + ", " + other)
                                .orElse("")),
                variable("RTM_MANAGEMENT_HOST", "0.0.0.0", c -> c.management().host()),
                variable("RTM_MANAGEMENT_PORT", "9", c -> c.management().port()),
                variable("RTM_MANAGEMENT_TOKEN", SECRET, c -> c.management().token()),
                variable("RTM_CLUSTER_HOST", "10.0.0.7", c -> c.cluster().host()),
                variable("RTM_CLUSTER_LISTEN_HOST", "0.0.0.0", c -> c.cluster().listenHost()),
                variable("RTM_CLUSTER_PORT", "5800", c -> c.cluster().port()),
                variable("RTM_CLUSTER_BUS_PORT", "0", c -> c.cluster().busPort()),
                variable("RTM_CLUSTER_NAME", "trials", c -> c.cluster().name()),
                variable("RTM_CLUSTER_SIZE", "1", c -> c.cluster().size()),
                variable("RTM_CLUSTER_SHARDS", "4", c -> c.cluster().shards()),
                variable("RTM_CLUSTER_SECRET", "s3cret", c -> c.cluster().secret()),
                variable("RTM_AUTH_HMAC_SECRET", SECRET, c -> c.auth().hmacSecret()),
                variable("RTM_LIMITS_ACQUIRE_PER_SECOND", "0", c -> c.limits().acquirePerSecond()),
                variable("RTM_LIMITS_OPS_PER_SECOND", "0", c -> c.limits().opsPerSecond()),
                variable("RTM_LOCK_TTL_MIN_SECONDS", "1", c -> c.lockTable().ttlMinSeconds()),
                variable("RTM_LOCK_TTL_MAX_SECONDS", "200", c -> c.lockTable().ttlMaxSeconds()),
                variable("RTM_SESSION_HEARTBEAT_MS", "500", c -> c.session().heartbeatMs()),
                variable(
                        "RTM_SESSION_OFFLINE_AFTER_MS",
                        "10000",
                        c -> c.session().offlineAfterMs()));
    }

    @ParameterizedTest
    @MethodSource("variables")
    void environmentVariable_setsItsSetting(String name, String value, Function<Config, Object> setting) {
        assertThat(setting.apply(load("", Map.of(name, value)))).hasToString(value);
    }

    /** A component of a record has the name of its setting, and the limits of the lock tables have their places in the constructor. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "(LIMITS|SESSION|LOCK)_.*")
    void everyLimitAndTime_reachesTheConfiguration(ConfigKey key) {
        boolean isDerived = key.defaultValue().isEmpty() || key.defaultValue().equals("0");
        long step = key == ConfigKey.SESSION_REMEMBERED_MS ? 1 : -1;
        long other = isDerived ? 10_000_000 : Long.parseLong(key.defaultValue()) + step;

        Config config = Config.of(Map.of(key.path(), Long.toString(other)));

        assertThat(config).isNotEqualTo(Config.of(Map.of()));
        assertThat(ConfigKey.agreedSettings(config.lockTable()).getOrDefault(key.path(), other))
                .isEqualTo(other);
    }

    @Test
    void jwtWithSecret_mayListenOnAnyAddress() {
        Config config =
                load("", Map.of("RTM_AUTH_MODE", "jwt", "RTM_AUTH_HMAC_SECRET", SECRET, "RTM_HTTP_HOST", "0.0.0.0"));

        assertThat(config.auth().mode()).isEqualTo(AuthSettings.Mode.JWT);
    }

    @Test
    void clusterWithoutSecret_isRefused() {
        assertThat(problems("", Map.of("RTM_CLUSTER_MEMBERS", "a:5801,b:5801")))
                .singleElement()
                .asString()
                .contains("cluster.secret");
    }

    @ParameterizedTest
    @CsvSource({"'', 3, must be 1 without cluster.members", "'a:1,b:1,c:1,d:1', 2, two separate clusters could form"})
    void sizeWithWhichTwoClustersCanBegin_isRefused(String members, String size, String reason) {
        assertThat(problems(Map.of("cluster.members", members, "cluster.size", size, "cluster.secret", SECRET)))
                .singleElement()
                .asString()
                .startsWith("cluster.size")
                .contains(reason);
    }

    @Test
    void dataFolderInHomeOfShell_isRefused() {
        assertThat(problems(Map.of("data.dir", "~/rtm")))
                .singleElement()
                .asString()
                .contains("use the full path");
    }

    @Test
    void clusterWithoutSecret_isLimitedToLoopback() {
        String file = "cluster:\n  members: [\"127.0.0.1:5701\", \"127.0.0.1:5702\"]\n  size: 2\n";

        assertThat(problems(file, Map.of("RTM_CLUSTER_HOST", "10.0.0.7")))
                .singleElement()
                .asString()
                .contains("cluster.secret");
        assertThat(problems(file, Map.of("RTM_CLUSTER_HOST", "10.0.0.7", "RTM_CLUSTER_SECRET", "short")))
                .hasSize(1);
        assertThat(load(file, Map.of("RTM_CLUSTER_HOST", "10.0.0.7", "RTM_CLUSTER_SECRET", SECRET))
                        .cluster()
                        .host())
                .isEqualTo("10.0.0.7");
    }

    /** The other nodes would connect to themselves, and the cluster would never form. */
    @ParameterizedTest
    @CsvSource({"0.0.0.0", "::", "0:0:0:0:0:0:0:0", "::0", "0", "::ffff:0.0.0.0"})
    void wildcardClusterAddress_isRefused(String wildcardAddress) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "cluster.members", "10.0.0.11:5701",
                "cluster.secret", SECRET,
                "cluster.host", wildcardAddress));
        assertThat(problems(settings))
                .singleElement()
                .asString()
                .startsWith("cluster.host (RTM_CLUSTER_HOST)")
                .contains("such as 10.0.0.11");

        String member = wildcardAddress.contains(":") ? '[' + wildcardAddress + "]:5701" : wildcardAddress + ":5701";
        settings.putAll(Map.of("cluster.host", "10.0.0.11", "cluster.members", member));
        assertThat(problems(settings))
                .singleElement()
                .asString()
                .contains("cluster.members", "cluster.host of each node");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.11", "0.example.com", "fd00::1", "100.0.0.0", "fe80::1"})
    void specificClusterAddress_isAccepted(String host) {
        Map<String, String> settings =
                Map.of("cluster.members", "10.0.0.11:5701", "cluster.secret", SECRET, "cluster.host", host);

        assertThat(Config.of(settings).cluster().host()).isEqualTo(host);
    }

    /** Behind NAT a node listens on another address than the one at which it is found. */
    @Test
    void listenAddressOfCluster_canBeAWildcard() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "cluster.members", "192.0.2.11:5701",
                "cluster.secret", SECRET,
                "cluster.host", "192.0.2.11",
                "cluster.listenHost", "0.0.0.0"));
        assertThat(Config.of(settings).cluster().listenHost()).isEqualTo("0.0.0.0");

        settings.put("cluster.listenHost", "all of them");
        assertThat(problems(settings)).singleElement().asString().contains("host name or an IP address to listen on");
    }

    /** Other machines could join. */
    @Test
    void clusterOfOneMachine_listensElsewhere_needsASecret() {
        assertThat(problems(Map.of("cluster.members", "127.0.0.1:5701", "cluster.listenHost", "0.0.0.0")))
                .singleElement()
                .asString()
                .startsWith("cluster.secret");
    }

    @Test
    void wildcardHttpAndManagementAddress_isAccepted() {
        Config config = Config.of(Map.of(
                "http.host", "::",
                "management.host", "0.0.0.0",
                "auth.mode", "jwt",
                "auth.hmacSecret", SECRET));

        assertThat(config.http().host()).isEqualTo("::");
        assertThat(config.management().host()).isEqualTo("0.0.0.0");
    }

    @Test
    void busPort_isDistinctFromOtherPorts() {
        Map<String, String> member = Map.of("RTM_CLUSTER_MEMBERS", "127.0.0.1:5701");

        assertThat(load("", member).cluster().busPort()).isEqualTo(5801);
        assertThat(problems("cluster:\n  busPort: 5701\n", member))
                .singleElement()
                .asString()
                .contains("cluster.busPort");
        assertThat(problems("cluster:\n  port: 65500\n", Map.of("RTM_CLUSTER_MEMBERS", "127.0.0.1:65500")))
                .singleElement()
                .asString()
                .contains("65600");
    }

    @Test
    void certificateWithoutReadableKey_isRefused() throws IOException {
        Path garbage = Files.writeString(directory.resolve("garbage.pem"), "-----BEGIN RSA PRIVATE KEY-----");

        assertThat(problems("", Map.of("RTM_HTTP_TLS_CERTIFICATE", "c.pem")))
                .singleElement()
                .asString()
                .contains("http.tlsKey", "set both");
        assertThat(problems("", Map.of("RTM_HTTP_TLS_CERTIFICATE", "/no/such.pem", "RTM_HTTP_TLS_KEY", "/no/such.key")))
                .singleElement()
                .asString()
                .contains("http.tlsCertificate", "cannot be read");
        assertThat(problems(
                        "",
                        Map.of("RTM_HTTP_TLS_CERTIFICATE", garbage.toString(), "RTM_HTTP_TLS_KEY", garbage.toString())))
                .singleElement()
                .asString()
                .contains("http.tlsCertificate");
        assertThat(problems("cluster:\n  tlsAuthority: ca.pem\n", Map.of("RTM_CLUSTER_MEMBERS", "127.0.0.1:5701")))
                .singleElement()
                .asString()
                .contains("all three");
    }

    /** The node waits for it. A supervisor would not start it again after a wrong setting. */
    @Test
    void certificateThatIsNotValidYet_isAccepted() throws Exception {
        TestCertificate early = new TestCertificate(directory, "early", "+3d", 2);

        assertThat(load(
                                "",
                                Map.of(
                                        "RTM_HTTP_TLS_CERTIFICATE", "" + early.certificate(),
                                        "RTM_HTTP_TLS_KEY", "" + early.privateKey()))
                        .http()
                        .tls()
                        .isSet())
                .isTrue();
    }

    @Test
    void loopbackCluster_needsNoSecret() {
        Config config =
                load("", Map.of("RTM_CLUSTER_MEMBERS", "127.0.0.1:5701,127.0.0.1:5702", "RTM_CLUSTER_SIZE", "2"));

        assertThat(config.cluster().members()).hasSize(2);
    }

    @Test
    void environment_overridesFileAndDefaults() {
        String file = "http:\n  port: 8081\nnode:\n  name: filed\n";

        Config config = load(file, Map.of("RTM_HTTP_PORT", "8082"));

        assertThat(config.http().port()).isEqualTo(8082);
        assertThat(config.node().name()).isEqualTo("filed");
        assertThat(config.management().port()).isEqualTo(9080);
    }

    @Test
    void systemProperties_areIgnored() {
        System.setProperty("http.port", "1");
        System.setProperty("RTM_HTTP_PORT", "2");
        try {
            Config config = load("", Map.of("HTTP_PORT", "3", "http.port", "4", "rtm_http_port", "5"));
            assertThat(config.http().port()).isEqualTo(8080);
        } finally {
            System.clearProperty("http.port");
            System.clearProperty("RTM_HTTP_PORT");
        }
    }

    @Test
    void kubernetesServiceVariables_areIgnored() {
        Map<String, String> links = Map.of(
                "RTM_LOCKS_SERVICE_HOST", "10.0.0.1",
                "RTM_LOCKS_SERVICE_PORT", "8080",
                "RTM_LOCKS_SERVICE_PORT_CLIENTS", "8080",
                "RTM_LOCKS_PORT", "tcp://10.0.0.1:8080",
                "RTM_LOCKS_PORT_8080_TCP", "tcp://10.0.0.1:8080",
                "RTM_LOCKS_PORT_8080_TCP_ADDR", "10.0.0.1");

        assertThat(load("", links)).isEqualTo(Config.of(Map.of()));
        assertThat(problems("", Map.of("RTM_PORT", "8080"))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "RTM_LOCKS_URL, https://locks.example.com",
        "RTM_LOCKS_INTERNAL_URL, http://locks:8080",
        "RTM_LOCKS_SECRET, secret",
        "RTM_LOCKS_ENABLED, true",
        "RTM_URL, ws://locks/rtm",
        "RTM_PORT, tcp://10.0.0.1:8080",
        "RTM_CLUSTER_PORT, tcp://10.0.0.1:5701",
        "RTM_MANAGEMENT_PORT, tcp://[fd00::1]:9080",
        "RTM_HTTP_SERVICE_PORT, 80",
        "RTM_NODE_NAME, /web/rtm-node",
        "RTM_1_NAME, /web/rtm_1",
        "RTM_NODE_ENV_RTM_HTTP_HOST, 0.0.0.0"
    })
    void variableOfAClientOrALink_isIgnored(String variable, String value) {
        assertThat(load("", Map.of(variable, value))).isEqualTo(Config.of(Map.of()));
    }

    @ParameterizedTest
    @CsvSource({"RTM_LOCKS_AUTH_MODE, jwt", "RTM_LOCKS_TTL_MAX_SECONDS, 60", "RTM_HTTP_PORT, http://locks:8080"})
    void mistakeThatResemblesAVariableOfOthers_isReported(String variable, String value) {
        assertThat(problems("", Map.of(variable, value)))
                .singleElement()
                .asString()
                .contains(variable);
    }

    @Test
    void invalidSettings_areAllReportedWithValueSourceAndRule() throws IOException {
        Map<String, String> environment = Map.of(
                "RTM_LOCK_TTL_MIN_SECONDS", "400",
                "RTM_HTTP_PROT", "1",
                "RTM_NODE_NAME", "a b");
        String file = "http:\n  port: 99999\n  allowed-origins: x\nauth:\n  mode: basic\nsesion:\n  heartbeatMs: 1\n";

        assertThat(problems(file, environment))
                .containsExactly(
                        linePrefix(3) + "http.allowed-origins is not a setting: did you mean http.allowedOrigins?",
                        linePrefix(6) + "sesion is not a setting: did you mean session?",
                        "the environment variable RTM_HTTP_PROT is not a setting: did you mean RTM_HTTP_PORT?",
                        "node.name (RTM_NODE_NAME) is \"a b\", from environment: it must be 1 to 64 letters, digits, "
                                + "'.', '_' and '-', beginning with a letter or digit",
                        "http.port (RTM_HTTP_PORT) is \"99999\", from " + file() + " line 2: it must be a whole number "
                                + "from 0 to 65535",
                        "auth.mode (RTM_AUTH_MODE) is \"basic\", from " + file() + " line 5: it must be none or jwt",
                        "lock.ttlMaxSeconds (RTM_LOCK_TTL_MAX_SECONDS) is \"300\", from default: it must be at least "
                                + "lock.ttlMinSeconds, which is 400, from environment");
    }

    @ParameterizedTest
    @CsvSource({"4000, 4000", "4s, 4000", "4000ms, 4000", "2 m, 120000"})
    void time_canHaveAUnit(String text, int milliseconds) {
        Config config = Config.of(Map.of("session.heartbeatMs", text, "session.offlineAfterMs", "10m"));

        assertThat(config.session().heartbeatMs()).isEqualTo(milliseconds);
        assertThat(problems(Map.of("lock.ttlMinSeconds", "500ms")))
                .singleElement()
                .asString()
                .contains("must be a duration from 1 to 86400 seconds, such as 30, 30s or 5m");
    }

    @Test
    void timeWithMoreMillisecondsThanALong_isAProblemOfItsSetting() {
        assertThat(problems(Map.of("session.heartbeatMs", "999999999999d")))
                .singleElement()
                .asString()
                .contains("session.heartbeatMs", "must be a duration from 50 to 600000");
    }

    @Test
    void timesThatCostOwnersTheirLocks_areNamedWithWhatToChange() {
        Map<String, String> times = Map.of(
                "data.dir", "data",
                "lock.ttlMinSeconds", "8",
                "lock.ttlMaxSeconds", "20",
                "session.rememberedMs", "20s",
                "session.leaveGraceMs", "1m");

        assertThat(Config.of(times).timeWarnings())
                .satisfiesExactly(
                        warning -> assertThat(warning)
                                .startsWith("lock.ttlMinSeconds")
                                .contains("raise it"),
                        warning -> assertThat(warning)
                                .startsWith("session.rememberedMs")
                                .contains("raise it"),
                        warning -> assertThat(warning)
                                .startsWith("session.leaveGraceMs")
                                .contains("lower it"));
        assertThat(Config.of(Map.of()).timeWarnings()).isEmpty();
    }

    @Test
    void invalidListElement_isNamed() {
        assertThat(problems(Map.of("http.allowedOrigins", "https://a.example,https://b.example/,https://c.example")))
                .singleElement()
                .asString()
                .contains("its element \"https://b.example/\" must be");
    }

    /** The rules between settings do not judge a setting by the default that replaces an invalid value. */
    @ParameterizedTest
    @CsvSource({
        "lock.ttlMinSeconds, 0, lock.ttlMaxSeconds, 5",
        "lock.ttlMaxSeconds, x, session.rememberedMs, 250000",
        "session.heartbeatMs, 1, session.offlineAfterMs, 200",
        "auth.algorithms, none, auth.mode, jwt",
        "cluster.members, host, cluster.size, 3"
    })
    void invalidSetting_doesNotInvalidateOthers(String path, String value, String other, String otherValue) {
        assertThat(problems(Map.of(path, value, other, otherValue)))
                .singleElement()
                .asString()
                .startsWith(path);
    }

    /** The node would wait forever for a node that does not exist, or for nodes that cannot reach it. */
    @ParameterizedTest
    @CsvSource({
        "'10.0.0.1:5701,10.0.0.2:5701,10.0.0.2:5701', 10.0.0.1, cluster.members, list each node once",
        "'10.0.0.1:5701,10.0.0.2:5701,10.0.0.3:5701', 127.0.0.1, cluster.host, loopback address",
        "'127.0.0.1:5701,[fd00::2]:5701,10.0.0.3:5701', localhost, cluster.host, loopback address"
    })
    void duplicateOrUnreachableMembers_areRefused(String members, String host, String path, String reason) {
        assertThat(problems(Map.of(
                        "cluster.members",
                        members,
                        "cluster.size",
                        "3",
                        "cluster.secret",
                        SECRET,
                        "cluster.host",
                        host)))
                .singleElement()
                .asString()
                .startsWith(path)
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "http.port, 65536",
        "http.port, -1",
        "http.port, ''",
        "http.port, 8080.5",
        "http.port, 99999999999999999999",
        "http.host, a host",
        "http.host, ''",
        "http.allowedOrigins, *",
        "http.allowedOrigins, https://a.example/",
        "http.allowedOrigins, HTTPS://A.example",
        "http.allowedOrigins, 'https://a.example,'",
        "auth.algorithms, none",
        "auth.algorithms, HS512",
        "auth.algorithms, 'HS256,'",
        "auth.hmacSecretAlso, short",
        "insecure.anonymous, yes",
        "cluster.members, host",
        "cluster.size, 0",
        "cluster.shards, 0",
        "auth.mode, oidc",
        "log.format, xml",
        "log.level, trace",
        "session.heartbeatMs, 49",
        "session.leaveGraceMs, -1",
        "limits.acquirePerSecond, -1",
        "limits.queuedBytesPerConnection, 65535"
    })
    void valueOutOfRange_isRefused(String path, String value) {
        assertThat(problems(Map.of(path, value)))
                .singleElement()
                .asString()
                .startsWith(path + " (RTM_")
                .contains("must be ");
    }

    @ParameterizedTest
    @CsvSource({
        "management.port, 8080, http.port",
        "auth.hmacSecret, short, 32 bytes",
        "auth.algorithms, '', at least one",
        "auth.keysFile, /no/such/file, add the algorithm",
        "outbound.tlsAuthority, /no/such/file, cannot be read",
        "outbound.noProxy, 10.0.0.0/8, a host name",
        "auth.requiredClaims, azp, neither CLAIM=VALUE",
        "auth.ticketKeysFile, /no/such/file, cannot be read",
        "session.heartbeatMs, 8000, twice",
        "session.offlineAfterMs, 9999, twice",
        "lock.ttlMinSeconds, 301, at least lock.ttlMinSeconds",
        "lock.ttlMaxSeconds, 9, at least lock.ttlMinSeconds",
        "lock.ttlMaxSeconds, 301, session.rememberedMs",
        "session.rememberedMs, 299999, at least lock.ttlMaxSeconds"
    })
    void contradictingSettings_areRefused(String path, String value, String reason) {
        assertThat(problems(Map.of(path, value))).singleElement().asString().contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1", "127.8.9.10", "localhost", "::1"})
    void loopbackHostWithoutLogin_isAccepted(String host) {
        assertThat(Config.of(Map.of("auth.mode", "none", "http.host", host))
                        .http()
                        .host())
                .isEqualTo(host);
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0", "example.com", "127.0.0.1.example.com"})
    void remoteHostWithoutLogin_needsInsecureSetting(String host) {
        assertThat(problems(Map.of("auth.mode", "none", "http.host", host)))
                .singleElement()
                .asString()
                .contains("set auth.mode to jwt");
        Config config = Config.of(Map.of("auth.mode", "none", "http.host", host, "insecure.anonymous", "true"));

        assertThat(config.isOpenToAnonymous()).isTrue();
        assertThat(Config.of(Map.of()).isOpenToAnonymous()).isFalse();
        assertThat(Config.of(Map.of("auth.mode", "jwt", "auth.hmacSecret", SECRET, "insecure.anonymous", "true"))
                        .isOpenToAnonymous())
                .isFalse();
    }

    @Test
    void publicKeyAlgorithmWithoutKey_isRefused() throws IOException {
        Path keys = directory.resolve("keys.pem");
        Files.writeString(keys, KeyPairs.pem(KeyPairs.of("ES256").getPublic()));
        Map<String, String> settings =
                new HashMap<>(Map.of("auth.mode", "jwt", "auth.algorithms", "ES256", "auth.keysFile", keys.toString()));
        assertThat(Config.of(settings).auth().algorithms()).containsExactly(TokenAlgorithm.ES256);

        settings.put("auth.algorithms", "ES256,RS256");
        assertThat(problems(settings)).singleElement().asString().contains("no key for [RS256]");
        settings.put("auth.keysFile", directory.resolve("missing").toString());
        assertThat(problems(settings)).singleElement().asString().contains("cannot be read");
        settings.put("auth.keysFile", "");
        assertThatThrownBy(() -> ResolvedSettings.read(null, Map.of(), settings).toConfig(Purpose.DEV))
                .hasMessageContaining("contains [RS256, ES256]")
                .hasMessageNotContaining("\n");
        settings.put("auth.algorithms", "HS256");
        settings.put("auth.keysFile", keys.toString());
        assertThat(problems(settings)).singleElement().asString().contains("add the algorithm");
    }

    @Test
    void secretFileVariable_setsSecret() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "  " + SECRET + "\n");
        for (ConfigKey key : ConfigKey.values()) {
            Map<String, String> variable = Map.of(key.environmentVariable() + "_FILE", file.toString());
            if (key == ConfigKey.OUTBOUND_PROXY) {
                assertThat(problems("", variable))
                        .singleElement()
                        .asString()
                        .contains("must be a URL")
                        .doesNotContain(SECRET);
            } else if (key.isSecret()) {
                assertThat(ResolvedSettings.read(null, variable, Map.of()).valueText(key))
                        .isEqualTo(SECRET);
            } else {
                assertThat(problems("", variable)).singleElement().asString().contains("is not a setting");
            }
        }
        assertThat(load("", Map.of("RTM_AUTH_HMAC_SECRET_FILE", file.toString()))
                        .auth()
                        .hmacSecret())
                .isEqualTo(SECRET);
    }

    @Test
    void unusableSecretFile_isReported() throws IOException {
        Path empty = Files.writeString(directory.resolve("empty"), "\n");
        Path large = Files.writeString(directory.resolve("large"), SECRET.repeat(2_000));
        Map<String, String> reasons = Map.of(
                empty.toString(),
                "is empty",
                large.toString(),
                "more than 65536 bytes",
                directory.toString(),
                "is a folder",
                "~/secret",
                "~ is only expanded by a shell",
                '"' + large.toString() + '"',
                "the quotes are part of the name",
                " ",
                "the file name is empty",
                "\0",
                "not a valid file name");
        reasons.forEach((file, reason) -> assertThat(problems("", Map.of("RTM_CLUSTER_SECRET_FILE", file)))
                .singleElement()
                .asString()
                .startsWith("RTM_CLUSTER_SECRET_FILE is ")
                .contains(reason));
        assertThat(problems("", Map.of("RTM_CLUSTER_SECRET_FILE", large.toString(), "RTM_CLUSTER_SECRET", SECRET)))
                .singleElement()
                .asString()
                .contains("both")
                .doesNotContain(SECRET);
    }

    @Test
    void portZero_isAcceptedTwice() {
        Config config = Config.of(Map.of("http.port", "0", "management.port", "0"));

        assertThat(config.management().port()).isZero();
    }

    @Test
    void secret_isInNoMessageAndNoToString() {
        Config config = Config.of(Map.of(
                "auth.hmacSecret",
                SECRET,
                "auth.hmacSecretAlso",
                "x" + SECRET,
                "cluster.secret",
                "among-nodes",
                "cluster.secretAlso",
                "among-nodes also",
                "management.token",
                SECRET));
        assertThat(config.toString()).doesNotContain(SECRET).doesNotContain("among-nodes");

        assertThat(problems(Map.of("auth.mode", "jwt", "auth.hmacSecret", "short-one")))
                .singleElement()
                .asString()
                .doesNotContain("short-one")
                .contains("not shown");
    }

    @ParameterizedTest
    @CsvSource({
        "https://login.example.com/keys, https://login.example.com/keys",
        "https://login.example.com/keys?key=hunter2, https://login.example.com/keys?...",
        "https://user:hunter2@login.example.com/keys, https://...@login.example.com/keys",
        "user:hunter2@login.example.com/keys, ...@login.example.com/keys"
    })
    void keysUrl_isDisplayedWithoutCredentials(String url, String displayed) {
        ResolvedSettings settings = ResolvedSettings.read(null, Map.of(), Map.of("auth.keysUrl", url));

        assertThat(settings.displayedValue(ConfigKey.AUTH_KEYS_URL)).isEqualTo('"' + displayed + '"');
    }

    @Test
    void unknownSetting_isRefusedWithSuggestion() {
        assertThat(problems(Map.of("http.ports", "1")))
                .containsExactly("http.ports is not a setting: did you mean http.port?");
    }

    private Config load(String content, Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("PATH", "/bin");
        try {
            return ResolvedSettings.read(Files.writeString(file(), content), all, Map.of())
                    .toConfig();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private List<String> problems(String content, Map<String, String> environment) {
        return catchThrowableOfType(ConfigException.class, () -> load(content, environment))
                .problems();
    }

    private static List<String> problems(Map<String, String> settings) {
        return catchThrowableOfType(ConfigException.class, () -> Config.of(settings))
                .problems();
    }

    private String linePrefix(int line) {
        return file() + " line " + line + ": ";
    }

    private Path file() {
        return directory.resolve("rtm.yaml");
    }

    private static Arguments variable(String name, String value, Function<Config, Object> setting) {
        return arguments(name, value, setting);
    }
}
