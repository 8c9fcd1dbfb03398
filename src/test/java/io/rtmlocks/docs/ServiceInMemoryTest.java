// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.js.NodeRuntime;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The service of {@code rtm-locks/testing} does what a node does: it plays the scenarios of asyncapi.yaml, which {@link AsyncApiTest} plays
 * on a node, and gets the same frames.
 */
class ServiceInMemoryTest {
    /** About login tokens, rates, bytes and connections, and about shards that fail: a service in memory has none of them. */
    private static final Set<String> SCENARIOS_OF_A_NODE = Set.of(
            "tokens and rights",
            "too many bytes",
            "no memory",
            "no memory for one user",
            "too fast",
            "allowance used up",
            "not let in",
            "a node that goes",
            "nodes that clients can reach",
            "signs of doubt",
            "shards that do not answer",
            "shards without a leader");

    /** No time ends while random requests are compared, and they reach the limits. */
    private static final Map<String, Integer> SETTINGS_OF_BOTH = Map.of(
            "lock.ttlMinSeconds", 100,
            "lock.ttlDefaultSeconds", 200,
            "session.leaveGraceMs", 90_000,
            "limits.waitersPerLock", 4,
            "limits.waitersPerUser", 9,
            "limits.placesPerUser", 1,
            "lock.keepMaxSeconds", 800,
            "limits.locksPerUser", 12);

    @Test
    void scenarios_haveTheSameFramesAsOnANode(@TempDir Path directory) throws Exception {
        AsyncApi api = AsyncApi.read();
        JsonObject examples = new JsonObject();
        api.examples().forEach((name, example) -> examples.put(name, example.payload()));
        JsonArray scenarios = new JsonArray();
        for (AsyncApi.Scenario scenario : api.scenarios()) {
            if (!SCENARIOS_OF_A_NODE.contains(scenario.name())) {
                scenarios.add(new JsonObject()
                        .put("name", scenario.name())
                        .put("settings", scenario.settings())
                        .put("steps", new JsonArray(scenario.steps())));
            }
        }
        JsonObject play = new JsonObject().put("examples", examples).put("scenarios", scenarios);
        Path file = Files.writeString(directory.resolve("scenarios.json"), play.encode());

        NodeRuntime.Outcome outcome =
                NodeRuntime.run(List.of("src/test/js/programs/scenario-player.mjs", file.toString()));

        assertThat(scenarios).hasSizeGreaterThan(8);
        assertThat(outcome.output()).isEmpty();
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    @Tag(Tags.SLOW)
    void randomRequests_haveEveryField_andTheSameFramesAsOnANode(@TempDir Path directory) throws Exception {
        compare(directory, "");
    }

    @Test
    @Tag(Tags.SLOW)
    void randomRights_allowAndForbidEachOperation_asOnANode(@TempDir Path directory) throws Exception {
        compare(directory, "0123456789012345678901234567890123456789");
    }

    /** @param secret of the login tokens, which have random rights; empty for a node that needs no tokens */
    private static void compare(Path directory, String secret) throws Exception {
        List<String> settings = new ArrayList<>(List.of("cluster.shards", "1", "limits.badFramesPerMinute", "100000"));
        if (!secret.isEmpty()) {
            settings.addAll(List.of("auth.mode", "jwt", "auth.hmacSecret", secret));
        }
        SETTINGS_OF_BOTH.forEach((key, value) -> settings.addAll(List.of(key, value.toString())));
        try (RunningNode node = RunningNode.withoutRateLimits(settings.toArray(String[]::new))) {
            Seeds seeds = new Seeds(4, 21, 21);
            JsonObject comparison = new JsonObject()
                    .put("url", "ws://127.0.0.1:" + node.port() + "/rtm")
                    .put("settings", SETTINGS_OF_BOTH)
                    .put("secret", secret)
                    .put("seed", seeds.chooseFirst())
                    .put("rounds", seeds.count())
                    .put("fields", requestFields(AsyncApi.read()))
                    .put("checksCoverage", Seeds.REACH_RARE_CASES);
            Path file = Files.writeString(directory.resolve("comparison.json"), comparison.encode());

            NodeRuntime.Outcome outcome =
                    NodeRuntime.run(List.of("src/test/js/programs/comparison.mjs", file.toString()));

            assertThat(outcome.output()).isEmpty();
            assertThat(outcome.exitCode()).isZero();
        }
    }

    /** Each field of each request, such as {@code acquireLock.takeOver.reason}. */
    private static List<String> requestFields(AsyncApi api) {
        List<String> fields = new ArrayList<>();
        for (String message : api.messages().fieldNames()) {
            JsonObject payload = api.messages().getJsonObject(message).getJsonObject("payload");
            if (payload.getJsonObject("properties", new JsonObject()).containsKey("op")) {
                api.allowed(message, "op").forEach(op -> addFields(api, op, payload, fields));
            }
        }
        assertThat(fields).contains("acquireLock.takeOver.reason", "setChannelMetadata.data.revision");
        return fields;
    }

    private static void addFields(AsyncApi api, String path, JsonObject schema, List<String> fields) {
        if (schema.containsKey("$ref")) {
            addFields(api, path, (JsonObject) api.resolve(schema.getString("$ref")), fields);
        } else if (schema.containsKey("items")) {
            addFields(api, path, schema.getJsonObject("items"), fields);
        } else {
            fields.add(path);
            JsonObject properties = schema.getJsonObject("properties", new JsonObject());
            properties
                    .fieldNames()
                    .forEach(name -> addFields(api, path + "." + name, properties.getJsonObject(name), fields));
        }
    }

    @Test
    void testOfAJavaProgram_passes(@TempDir Path directory) throws Exception {
        String code = Files.readString(Path.of("src/examples/java-client/SeatTest.java"));
        JavaExamples.compile(directory, "SeatTest", code, System.getProperty("java.class.path"));
        try (URLClassLoader classes =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            Class<?> test = classes.loadClass("SeatTest");

            test.getMethod("revokedSeat_isNotOurs").invoke(test.getConstructor().newInstance());
        }
    }
}
