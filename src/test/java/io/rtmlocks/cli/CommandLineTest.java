// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rtmlocks.auth.ClaimRules;
import io.rtmlocks.auth.KeyPairs;
import io.rtmlocks.auth.Rights;
import io.rtmlocks.auth.TokenAlgorithm;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.auth.TokenVerifier;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.ops.ManagedNodes;
import io.rtmlocks.node.ops.ManagementVerticle;
import io.rtmlocks.support.tls.TestCertificate;
import io.rtmlocks.telemetry.ServiceState;
import io.rtmlocks.telemetry.ServiceState.Condition;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each command prints its result on standard output and errors on standard error, and ends with the documented status. */
@ExtendWith(VertxExtension.class)
class CommandLineTest {
    private static final String SECRET = "0123456789012345678901234567890123456789";

    private static final Map<String, String> SECRET_ENVIRONMENT = Map.of("RTM_AUTH_HMAC_SECRET", SECRET);

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private String input = "";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--help",
                "dev --help",
                "serve -h",
                "config --help",
                "config show --help",
                "token create -h",
                "locks --help",
                "locks list -h",
                "locks watch -h",
                "locks revoke -h",
                "exec --help"
            })
    void helpOption_printsUsage(String arguments) {
        assertThat(run(Map.of(), arguments)).isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).startsWith("Usage: rtm-locks");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "start", "config", "token", "dev --nodes 10", "dev --port x", "dev --ports 1", "serve now"})
    void invalidArguments_exitWith2AndNameHelp(String arguments) {
        assertThat(run(Map.of(), arguments)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("See: rtm-locks").contains("--help");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"dev", "dev --port 8085", "serve", "config check", "config show", "health", "token create -u bob"
            })
    void invalidSettings_exitWith2AndAreAllNamed(String arguments) {
        Map<String, String> environment = Map.of("RTM_CLUSTER_SHARDS", "none", "RTM_LOCK_TTL_MAX_SECONDS", "1");

        assertThat(run(environment, arguments)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("\n- cluster.shards ").contains("\n- lock.ttlMaxSeconds ");
    }

    /** {@code exec} can run another command of the program, which inherits the variables. */
    @Test
    void variablesOfExec_areIgnored() {
        assertThat(run(Map.of("RTM_FENCING_TOKEN", "7", "RTM_LOCK_NAME", "l"), "config show"))
                .isEqualTo(ExitStatus.OK);
        assertThat(run(Map.of("RTM_FENCING_TOKENS", "7"), "config show")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
    }

    @Test
    void configShow_masksManagementToken() {
        assertThat(run(Map.of("RTM_MANAGEMENT_TOKEN", SECRET), "config show")).isEqualTo(ExitStatus.OK);
        assertThat(out.toString())
                .contains("token: (40 characters, not shown)  # environment")
                .doesNotContain(SECRET);
    }

    @Test
    void devPortWithoutRoomForOtherPorts_isRefused() {
        assertThat(run(Map.of(), "dev --port 65000")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString())
                .startsWith("--port 65000: expected 0 to 64535, ")
                .doesNotContain("66000");
        assertThat(run(Map.of(), "dev --nodes 3 --port 64000")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("--port 64000: expected 0 to 63433, ");
    }

    @Test
    void misspeltCommand_isCorrected() {
        assertThat(run(Map.of(), "serv")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("Did you mean: rtm-locks serve");
    }

    @Test
    void helpAndCompletion_knowAllCommands() {
        assertThat(run(Map.of(), "help exec")).isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).contains("--leave-running");
        assertThat(run(Map.of(), "completion")).isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).contains("complete -F", "--leave-running");
    }

    @Test
    void unknownHost_isExplained(@TempDir Path folder) {
        Map<String, String> settings = Map.of("RTM_HTTP_PORT", "0", "RTM_MANAGEMENT_HOST", "nosuch.invalid");

        assertThat(run(TestSettings.variables(folder, settings), "serve")).isEqualTo(ExitStatus.RESOURCE_IN_USE);
        assertThat(err.toString())
                .contains("of nosuch.invalid: the host name does not resolve. To continue")
                .contains("RTM_MANAGEMENT_HOST");
    }

    @Test
    void configDefault_printsShippedFile() throws IOException {
        assertThat(run(Map.of(), "config default")).isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).isEqualTo(Files.readString(Path.of("conf/rtm-locks.yaml")));
    }

    @Test
    void configCheck_acceptsShippedFile_withAFolderAndASecret(@TempDir Path folder) {
        assertThat(run(
                        Map.of("RTM_DATA_DIR", "" + folder, "RTM_AUTH_HMAC_SECRET", SECRET),
                        "config check -c conf/rtm-locks.yaml"))
                .isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).contains("valid");
    }

    @Test
    void configShow_printsValuesAndSourcesWithoutSecrets(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("my.yaml"), "http:\n  port: 8099\nnode:\n  name: eu-1\n");

        assertThat(run(Map.of("RTM_AUTH_HMAC_SECRET", SECRET), "config show -c " + file))
                .isEqualTo(ExitStatus.OK);
        assertThat(out.toString())
                .contains("http:\n  host: 127.0.0.1  # default\n  port: 8099  # " + file + " line 2\n")
                .contains("  hmacSecret: (40 characters, not shown)  # environment\n")
                .doesNotContain(SECRET);
    }

    @Test
    void tokenCreate_printsTokenWithUserAndRights() {
        assertThat(run(
                        Map.of("RTM_AUTH_HMAC_SECRET", SECRET),
                        "token create -u bob --ttl 30m --allow room*/door=acquire"))
                .isEqualTo(ExitStatus.OK);

        TokenVerifier verifier = new TokenVerifier(
                Set.of(TokenAlgorithm.HS256), ClaimRules.of("", ""), () -> List.of(TokenKey.ofSecret(SECRET)));
        TokenVerifier.VerifiedToken verified = verifier.verify(out.toString().strip(), System.currentTimeMillis());
        assertThat(verified.expiresAtUtcMillis()).isBetween(minutesFromNow(29), minutesFromNow(31));
        assertThat(verified.rights()).isEqualTo(Rights.of(List.of("room*/door=acquire")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token create -u _admin",
                "token create",
                "token create -u bob --ttl 1y",
                "token create -u bob --ttl 0s",
                "token create -u bob --not-before 2h --ttl 2h",
                "token create -u bob --allow room",
                "token create -u bob --allow room=fly"
            })
    void tokenCreateWithInvalidArguments_isRefused(String arguments) {
        assertThat(run(Map.of("RTM_AUTH_HMAC_SECRET", SECRET), arguments)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void tokenCreateWithLateStart_isValidForAnHourFromThen() {
        assertThat(run(SECRET_ENVIRONMENT, "token create -u bob --not-before 2h"))
                .isEqualTo(ExitStatus.OK);

        TokenVerifier verifier = new TokenVerifier(
                Set.of(TokenAlgorithm.HS256), ClaimRules.of("", ""), () -> List.of(TokenKey.ofSecret(SECRET)));
        TokenVerifier.VerifiedToken verified = verifier.verify(out.toString().strip(), minutesFromNow(150));
        assertThat(verified.expiresAtUtcMillis()).isBetween(minutesFromNow(179), minutesFromNow(181));
    }

    /** On a full disk, a script that renews a token file must not replace it with an empty one. */
    @Test
    void tokenThatCannotBeWritten_isAFailure() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();

        assertThat(Commands.run(SECRET_ENVIRONMENT, System.in, closed, err, "token", "create", "-u", "bob"))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("Could not write to standard output");
    }

    @Test
    void illegalUserId_isRefusedWithRule() {
        assertThat(run(SECRET_ENVIRONMENT, "token create -u _admin")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("-u _admin: the user id is reserved");
    }

    static Stream<Arguments> acceptedTokens() {
        return Stream.of(
                arguments("token create -u bob", "token check", "user     bob\n.*signed   HS256\nallows   nothing\n"),
                arguments(
                        "token create -u bob --allow a=* --allow b/l*=get,set",
                        "token check -u bob",
                        ".*\\[a=\\*, b/l\\*=get,set]\n"),
                arguments("token create -u bob --key-id k1", "token check", ".*signed   HS256 by k1\n.*"));
    }

    @ParameterizedTest
    @MethodSource("acceptedTokens")
    void tokenCheckOfValidToken_printsItsContent(String createCommand, String checkCommand, String expectedOutput) {
        assertThat(run(SECRET_ENVIRONMENT, createCommand)).isEqualTo(ExitStatus.OK);
        input = takeOutput();

        assertThat(run(SECRET_ENVIRONMENT, checkCommand)).as(err.toString()).isEqualTo(ExitStatus.OK);
        assertThat(takeOutput()).matches(Pattern.compile(expectedOutput, Pattern.DOTALL));
    }

    static Stream<Arguments> refusedTokens() {
        return Stream.of(
                arguments(
                        "token create -u bob",
                        "token check -u alice",
                        "Refused (-10005): the token is for another user"),
                arguments("token create -u bob --audience x", "token check", "another service (aud)"),
                arguments("token create -u bob --not-before 1h --ttl 2h", "token check", "not valid yet (nbf)"));
    }

    @ParameterizedTest
    @MethodSource("refusedTokens")
    void tokenCheckOfRefusedToken_printsReason(String createCommand, String checkCommand, String reason) {
        assertThat(run(SECRET_ENVIRONMENT, createCommand)).isEqualTo(ExitStatus.OK);
        input = takeOutput();

        assertThat(run(SECRET_ENVIRONMENT, checkCommand)).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains(reason);
        assertThat(takeOutput()).isEmpty();
    }

    @Test
    void tokenCreate_followsTheSettingsForClaimsAndLife() {
        Map<String, String> environment = Map.of(
                "RTM_AUTH_HMAC_SECRET", SECRET,
                "RTM_AUTH_USER_CLAIM", "oid",
                "RTM_AUTH_AUDIENCE", "a,b",
                "RTM_AUTH_AUDIENCE_CLAIM", "azp",
                "RTM_AUTH_TOKEN_LIFE_MAX_SECONDS", "10m",
                "RTM_AUTH_DEFAULT_ALLOW", "a=get, set");
        assertThat(run(environment, "token create -u bob")).isEqualTo(ExitStatus.OK);
        input = "\uFEFF" + takeOutput();

        assertThat(run(environment, "token check")).as(err.toString()).isEqualTo(ExitStatus.OK);
        assertThat(takeOutput()).contains("user     bob", "[a=get,set]");
        assertThat(run(environment, "token create -u bob --ttl 11m")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(run(environment, "token create -u bob --not-before 10m")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
    }

    @Test
    void tokenCreateWithoutRights_saysSo_unlessTheSettingsGrantSome() {
        assertThat(run(SECRET_ENVIRONMENT, "token create -u bob --allow a=*")).isEqualTo(ExitStatus.OK);
        assertThat(run(Map.of("RTM_AUTH_HMAC_SECRET", SECRET, "RTM_AUTH_DEFAULT_ALLOW", "a=*"), "token create -u bob"))
                .isEqualTo(ExitStatus.OK);
        assertThat(err.toString()).isEmpty();

        assertThat(run(SECRET_ENVIRONMENT, "token create -u bob")).isEqualTo(ExitStatus.OK);
        assertThat(err.toString()).contains("Without --allow");
    }

    @Test
    void tokenCreateWithAPrivateKey_needsNoSettings(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(
                directory.resolve("private.pem"),
                KeyPairs.pem(KeyPairs.of("ES256").getPrivate()));

        assertThat(run(Map.of(), "token create -u bob --allow a=* --private-key " + key))
                .as(err.toString())
                .isEqualTo(ExitStatus.OK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "config check"})
    void noSettings_areRefusedWithTheStepsToTake(String arguments) {
        assertThat(run(Map.of(), arguments)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("RTM_DATA_DIR", "RTM_AUTH_HMAC_SECRET", "set auth.mode to none");
    }

    @Test
    void tokenCheckOfMalformedToken_isRefused() {
        assertThat(run(SECRET_ENVIRONMENT, "token check abc")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("three parts");
        assertThat(run(SECRET_ENVIRONMENT, "token check")).isEqualTo(ExitStatus.FAILED);
        assertThat(run(SECRET_ENVIRONMENT, "token check e30.e30.")).isEqualTo(ExitStatus.FAILED);
    }

    @Test
    void tokenCheckWithoutAKey_doesNotJudgeTheToken() {
        run(SECRET_ENVIRONMENT, "token create -u bob");
        input = takeOutput();

        assertThat(run(Map.of(), "token check")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("RTM_AUTH_HMAC_SECRET").doesNotContain("Refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "PS384", "ES256", "EdDSA"})
    void tokenSignedWithPrivateKey_isVerifiedWithPublicKey(String algorithm, @TempDir Path directory) throws Exception {
        KeyPair pair = KeyPairs.of(algorithm.replace("PS384", "RS256"));
        Path privateKey = Files.writeString(directory.resolve("private.pem"), KeyPairs.pem(pair.getPrivate()));
        Path publicKey = Files.writeString(directory.resolve("public.pem"), KeyPairs.pem(pair.getPublic()));
        Map<String, String> environment = Map.of(
                "RTM_AUTH_MODE",
                "jwt",
                "RTM_AUTH_ALGORITHMS",
                algorithm,
                "RTM_AUTH_KEYS_FILE",
                publicKey.toString(),
                "RTM_AUTH_ISSUER",
                "me",
                "RTM_AUTH_AUDIENCE",
                "locks");

        assertThat(run(environment, "token create -u bob --private-key " + privateKey))
                .isEqualTo(ExitStatus.OK);
        input = takeOutput();
        assertThat(run(environment, "token check")).as(err.toString()).isEqualTo(ExitStatus.OK);
        assertThat(takeOutput()).contains("signed   " + algorithm + "\n");
        assertThat(run(SECRET_ENVIRONMENT, "token check")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("does not accept the token's algorithm (alg); it accepts [HS256]");
    }

    /** Returns the output since the last call. */
    private String takeOutput() {
        String text = out.toString();
        out.getBuffer().setLength(0);
        return text;
    }

    @Test
    void tokenCreateWithoutSecret_isRefused() {
        assertThat(run(Map.of(), "token create -u bob")).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("secret of at least 32 bytes", "auth.hmacSecret (RTM_AUTH_HMAC_SECRET)");
    }

    @Test
    void health_exitsWith0OnlyWhenNodeIsReady(Vertx vertx) throws Exception {
        ServiceState[] state = {ManagedNodes.stateWith(Condition.NO_LEADER, "two of three nodes are missing")};
        PrometheusMeterRegistry metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        ManagementVerticle management =
                new ManagementVerticle("127.0.0.1", 0, metrics, ManagedNodes.of(vertx, () -> state[0]));
        Futures.await(vertx.deployVerticle(management));
        Map<String, String> environment = Map.of("RTM_MANAGEMENT_PORT", String.valueOf(management.port()));

        assertThat(run(environment, "health")).isEqualTo(ExitStatus.FAILED);
        assertThat(out.toString()).contains("two of three nodes are missing");

        state[0] = new ServiceState(List.of(), true, "the others lag");
        assertThat(run(environment, "health --stoppable")).isEqualTo(ExitStatus.FAILED);
        assertThat(out.toString()).contains("the others lag");

        state[0] = ServiceState.READY;
        assertThat(run(environment, "health --stoppable")).isEqualTo(ExitStatus.OK);
        assertThat(run(environment, "health")).isEqualTo(ExitStatus.OK);
        String address = "http://127.0.0.1:" + management.port();
        assertThat(run(Map.of(), "health --url " + address)).isEqualTo(ExitStatus.OK);
        assertThat(run(Map.of(), "health --url " + address + "/health/live")).isEqualTo(ExitStatus.OK);
        assertThat(run(Map.of(), "health --url " + address + "/rtm")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("--url is the management port");

        Futures.await(vertx.close());
        assertThat(run(environment, "health")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("No answer from " + address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"health", "nodes list --json"})
    @Tag(Tags.SLOW)
    void nodeBehindTls_isAskedUnderItsName(String command, @TempDir Path folder) throws Exception {
        TestCertificate certificate = new TestCertificate(folder, "localhost");
        HttpServerOptions options = new HttpServerOptions()
                .setSsl(true)
                .setSni(true)
                .setKeyCertOptions(certificate.credentials().keyStoreOptions());
        Vertx vertx = Vertx.vertx();
        try {
            int port = vertx.createHttpServer(options)
                    .requestHandler(request -> request.response()
                            .setStatusCode(503)
                            .end(JsonObject.of(
                                            "error",
                                            "asked as " + request.connection().indicatedServerName())
                                    .encode()))
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();
            // White space around the value of a variable is ignored.
            Map<String, String> environment = Map.of("RTM_OUTBOUND_TLS_AUTHORITY", certificate.certificate() + "\r");

            assertThat(run(environment, command + " --url https://localhost:" + port))
                    .isEqualTo(ExitStatus.FAILED);
            assertThat(out.toString() + err).contains("asked as localhost");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void healthOfUnreachableNode_exitsWith1() {
        assertThat(run(Map.of(), "health --url http://127.0.0.1:1/")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("No answer from http://127.0.0.1:1/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:/etc/passwd", "nowhere", "http:///health"})
    void urlWithoutHttpHost_isRefused(String url) {
        for (String command : List.of("health", "locks list", "locks watch")) {
            assertThat(run(Map.of(), command + " --url " + url)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
            assertThat(err.toString()).contains("--url " + url + ": expected http://", "See: rtm-locks " + command);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "--version"})
    void version_isOneLine(String arguments) {
        assertThat(run(Map.of(), arguments)).isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).matches("rtm-locks .+ \\(format " + FormatVersion.CURRENT + "\\)\\R");
    }

    @Test
    void versionWithJava_addsTheRuntime() {
        assertThat(run(Map.of(), "version --java")).isEqualTo(ExitStatus.OK);
        assertThat(out.toString().lines())
                .satisfiesExactly(
                        release -> assertThat(release)
                                .startsWith("rtm-locks ")
                                .endsWith(" (format " + FormatVersion.CURRENT + ")"),
                        java -> assertThat(java).startsWith("Java " + Runtime.version()));
    }

    private int run(Map<String, String> environment, String arguments) {
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        return Commands.run(environment, in, out, err, arguments.isEmpty() ? new String[0] : arguments.split(" "));
    }

    private static long minutesFromNow(int minutes) {
        return System.currentTimeMillis() + minutes * 60_000L;
    }
}
