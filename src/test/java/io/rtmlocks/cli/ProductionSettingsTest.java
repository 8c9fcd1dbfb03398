// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.rtmlocks.auth.FakeProvider;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.Purpose;
import io.rtmlocks.config.ResolvedSettings;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.TestNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with the effective settings of each way to go live checks rights, and serves no demo. */
@Tag(Tags.SLOW)
class ProductionSettingsTest {
    private static final String SECRET = "s".repeat(32);
    private static final String UNIT = "conf/systemd/rtm-locks.service";
    private static final String GO_LIVE = "src/docs/operating/go-live.md";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    /** The other two ways name the file themselves, which {@link DeploymentExamples} checks. */
    @Test
    void manual_copiesTheProductionSettingsToWhereTheUnitReadsThem() throws IOException {
        Path home = Path.of(firstGroup("WorkingDirectory=(.*)", read(UNIT)));
        String settings = firstGroup("ExecStart=.* (?:-c|--config)[ =](\\S+)", read(UNIT));

        String source = firstGroup("\\b(?:install|cp) .*?(\\S+) +" + Pattern.quote(settings) + "\\s", read(GO_LIVE));

        assertThat(home.resolve(source)).isEqualTo(home.resolve(DeploymentExamples.PRODUCTION));
    }

    private static String firstGroup(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as("a match for %s", pattern).isTrue();
        return matcher.group(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"systemd", "compose", "kubernetes"})
    void ownTokens_haveOnlyTheirRights(String way) throws Exception {
        JWSSigner signer = new MACSigner(SECRET);
        Map<String, Object> rights = Map.of("allow", List.of("documents=*"));
        try (RunningNode node = start(way, DeploymentExamples.PRODUCTION)) {
            String withoutRights = token(JWSAlgorithm.HS256, signer, 1, Map.of());
            assertThat(lease(node, "documents", withoutRights)).isEqualTo(403);
            assertThat(new ApiClient(node.port(), withoutRights)
                            .get("channels/documents/locks")
                            .body())
                    .contains("claim allow", "auth.defaultAllow");
            assertThat(lease(node, "documents", token(JWSAlgorithm.HS256, signer, 7 * 24 + 1, rights)))
                    .isEqualTo(401);
            assertThat(lease(node, "documents", token(JWSAlgorithm.HS256, signer, 1, rights)))
                    .isEqualTo(201);
            assertThat(statusOf(request(node, "/manual/README.md"))).isEqualTo(404);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"systemd", "compose", "kubernetes"})
    void providersTokens_haveTheRightsOfItsSettings(String way) throws Exception {
        RSAKey key = new RSAKeyGenerator(2048).generate();
        Map<String, Object> claims = Map.of("iss", "https://DOMAIN/", "aud", "API_ID", "azp", "CLIENT_ID");
        String token = token(JWSAlgorithm.RS256, new RSASSASigner(key), 24, claims);
        try (FakeProvider provider = new FakeProvider()) {
            provider.respond(200, new JWKSet(key).toString());
            String settings = read("conf/production.yaml")
                    + read("conf/identity-providers/auth0.yaml")
                            .replaceFirst("keysUrl: .*", "keysUrl: " + provider.url());
            try (RunningNode node = start(way, Files.writeString(directory.resolve("settings.yaml"), settings))) {
                assertThat(lease(node, "payroll", token)).isEqualTo(403);
                assertThat(lease(node, "documents", token)).isEqualTo(201);
                assertThat(statusOf(request(node, "/manual/README.md"))).isEqualTo(404);
            }
        }
    }

    /** Changes only the addresses and the data folder, so that the node runs alone on loopback, and lets it begin. */
    private RunningNode start(String way, Path file) throws IOException {
        DeploymentExamples examples = new DeploymentExamples(Files.writeString(directory.resolve("secret"), SECRET));
        switch (way) {
            case "compose" -> examples.checkCompose(read("conf/docker/compose.yaml"));
            case "kubernetes" -> examples.checkKubernetes(read("conf/kubernetes/rtm-locks.yaml"));
            default -> examples.checkSystemd(read(UNIT), read(GO_LIVE).replaceAll("(?m)^(?!RTM_\\w+=).*", ""));
        }
        assertThat(examples.problems()).isEmpty();
        Map<String, String> variables = new HashMap<>(examples.lastVariables());
        variables.keySet().removeIf(name -> name.matches("RTM_(CLUSTER_.*|DATA_DIR|MANAGEMENT_HOST)"));
        Map<String, String> local = Map.of(
                "http.host", "127.0.0.1",
                "http.port", "0",
                "management.port", "0",
                "data.dir", directory.resolve("data").toString(),
                "cluster.initBefore", Instant.now().plusSeconds(600).toString());
        Config config = ResolvedSettings.read(file, variables, local).toConfig(Purpose.SERVE);
        return RunningNode.startedBy((vertx, defaults) -> TestNodes.start(vertx, config));
    }

    private static String token(JWSAlgorithm algorithm, JWSSigner signer, int hours, Map<String, Object> more)
            throws Exception {
        Map<String, Object> claims = new HashMap<>(more);
        claims.put("sub", "alice");
        claims.put("exp", Instant.now().getEpochSecond() + hours * 3600L);
        JWSObject token = new JWSObject(new JWSHeader(algorithm), new Payload(claims));
        token.sign(signer);
        return token.serialize();
    }

    private static int lease(RunningNode node, String channel, String token) throws Exception {
        return statusOf(request(node, "/v1/channels/" + channel + "/leases")
                .headers("Authorization", "Bearer " + token, "Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"lockName\":\"a\",\"create\":true,\"seconds\":10}")));
    }

    private static HttpRequest.Builder request(RunningNode node, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + path));
    }

    private static int statusOf(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Path.of(file));
    }
}
