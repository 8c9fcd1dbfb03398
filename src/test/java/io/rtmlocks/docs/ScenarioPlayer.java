// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Plays one scenario of asyncapi.yaml on a real node. {@link #play} lists the steps. It continues after a failed step,
 * so that one run reports all differences.
 */
final class ScenarioPlayer {
    private static final Pattern STEP = Pattern.compile(
            "(?<who>\\S+) (?<verb>sends|asks|gets|connects|closes with|loses its connection|is closed with)(?: (?<what>.*))?");
    private static final Pattern TIMES = Pattern.compile("(\\d+) times (.*)");

    /** HTTP carries text alone. */
    private static final List<String> ONLY_BY_WEBSOCKET =
            List.of("alice sends binary", "alice is closed with binaryFrame");

    private final AsyncApi api;
    private final AsyncApi.Scenario scenario;
    private final boolean isOverHttp;
    private final Map<String, AsyncApi.Example> examples;
    private final ExampleMatcher matcher;
    private final Map<String, TestClient> clients = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final Set<String> playedExamples = new LinkedHashSet<>();

    /** @param isOverHttp whether the clients come without a WebSocket */
    ScenarioPlayer(AsyncApi api, AsyncApi.Scenario scenario, boolean isOverHttp) {
        this.isOverHttp = isOverHttp;
        this.api = api;
        this.scenario = scenario;
        this.examples = api.examples();
        this.matcher = new ExampleMatcher(scenario.settings());
    }

    /** The examples that were sent or received. */
    Set<String> playedExamples() {
        return playedExamples;
    }

    /** @return one sentence for each difference */
    List<String> run() {
        if (scenario.settings().containsKey("data.dir")) {
            return inTemporaryFolder(this::run);
        }
        return run("");
    }

    private static List<String> inTemporaryFolder(Function<String, List<String>> action) {
        try {
            Path folder = Files.createTempDirectory("scenario");
            List<String> problems = action.apply(folder.toString());
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
            return problems;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param dataFolder empty for a node that keeps everything in memory */
    private List<String> run(String dataFolder) {
        List<String> settings = new ArrayList<>();
        scenario.settings().forEach(each -> settings.addAll(List.of(each.getKey(), String.valueOf(each.getValue()))));
        settings.addAll(List.of("data.dir", dataFolder));
        try (RunningNode node = RunningNode.with(settings.toArray(String[]::new))) {
            if (isOverHttp) {
                node.overHttp();
            }
            scenario.tokens().forEach(each -> matcher.bind("token", each.getKey(), sign(each.getValue())));
            List<String> steps = new ArrayList<>(scenario.steps());
            steps.removeAll(isOverHttp ? ONLY_BY_WEBSOCKET : List.of());
            for (String step : steps) {
                try {
                    play(node, step);
                } catch (AssertionError | RuntimeException e) {
                    problems.add("'" + step + "': " + e.getMessage());
                }
            }
            clients.forEach(
                    (clientName, client) -> client.received().forEach(frame -> checkUnreadFrame(clientName, frame)));
        }
        return problems;
    }

    private String sign(Object claims) {
        JsonObject token = (JsonObject) claims;
        Instant expires = Instant.now().plusSeconds(token.getLong("seconds"));
        List<String> rights = lines(token, "allow");
        String secret = scenario.settings().getString("auth.hmacSecret");
        TokenBuilder builder = new TokenBuilder(token.getString("user"), expires);
        builder.atMost(lines(token, "atMost"));
        return (rights.isEmpty() ? builder : builder.allow(rights)).sign(TokenKey.ofSecret(secret));
    }

    private static List<String> lines(JsonObject token, String claim) {
        return token.getJsonArray(claim, new JsonArray()).stream()
                .map(String::valueOf)
                .toList();
    }

    private void play(RunningNode node, String step) {
        switch (step) {
            case "the node drains" -> node.node().drain();
            case "the shards fall silent" -> LeaderFaults.makeLeadersUnresponsive(node.node());
            case "the shards lose their leaders" -> LeaderFaults.makeLeadersStepDown(node.node());
            default -> playClientStep(node, step);
        }
    }

    private void playClientStep(RunningNode node, String step) {
        Matcher match = STEP.matcher(step);
        if (!match.matches()) {
            throw new IllegalStateException("no such step");
        }
        String clientName = match.group("who");
        String argument = match.group("what") == null ? "" : match.group("what");
        switch (match.group("verb")) {
            case "connects" ->
                clients.put(
                        clientName,
                        argument.isEmpty() ? node.connect() : node.connectFrom(argument.substring("from ".length())));
            case "sends" -> send(client(node, clientName), argument);
            case "asks" ->
                client(node, clientName).callSuccessfully(matcher.withActualValues(new JsonObject(argument)));
            case "gets" -> expect(client(node, clientName), argument);
            case "closes with" -> client(node, clientName).close(Integer.parseInt(argument));
            case "loses its connection" -> client(node, clientName).disconnect();
            case "is closed with" -> expectClose(client(node, clientName), argument);
            default -> throw new IllegalStateException("no such verb");
        }
    }

    private TestClient client(RunningNode node, String clientName) {
        return clients.computeIfAbsent(clientName, unknown -> node.connect());
    }

    private void send(TestClient client, String argument) {
        Matcher times = TIMES.matcher(argument);
        if (times.matches()) {
            for (int i = 0; i < Integer.parseInt(times.group(1)); i++) {
                send(client, times.group(2));
            }
        } else if (argument.equals("binary")) {
            client.socket().writeBinaryMessage(Buffer.buffer("x"));
        } else if (argument.matches("\\d+ bytes")) {
            client.sendText("x".repeat(Integer.parseInt(argument.replaceAll("\\D", ""))));
        } else if (argument.startsWith("{")) {
            client.sendText(matcher.withActualValues(new JsonObject(argument)).encode());
        } else if (argument.startsWith("text ")) {
            client.sendText(argument.substring("text ".length()));
        } else {
            AsyncApi.Example example = example(argument);
            problems.addAll(api.schemaErrors(example.message(), example.payload()).stream()
                    .map(fault -> argument + " as " + example.message() + fault)
                    .toList());
            client.sendText(matcher.withActualValues(example.payload()).encode());
            playedExamples.add(argument);
        }
    }

    private void expect(TestClient client, String name) {
        JsonObject payload = example(name).payload();
        JsonObject frame = client.take(name, matcher.sameKindAs(payload));
        compare(name, frame);
    }

    private void expectClose(TestClient client, String name) {
        int code = client.closeCode();
        JsonObject closeFrame = new JsonObject().put("code", code);
        if (client.closeReason() != null) {
            closeFrame.put("reason", client.closeReason());
        }
        compare(name, closeFrame);
    }

    private void compare(String name, JsonObject actual) {
        AsyncApi.Example example = example(name);
        List<String> differences = new ArrayList<>(api.schemaErrors(example.message(), actual));
        matcher.compare(example.payload(), actual, differences);
        if (differences.isEmpty()) {
            playedExamples.add(name);
        } else {
            problems.add(name + " is " + actual.encode() + "\n      " + String.join("\n      ", differences));
        }
    }

    /** Frames that a scenario does not wait for must match the description too. */
    private void checkUnreadFrame(String clientName, JsonObject frame) {
        if (api.messages().fieldNames().stream()
                .allMatch(message -> !api.schemaErrors(message, frame).isEmpty())) {
            problems.add(clientName + " got what no message describes: " + frame.encode());
        }
    }

    private AsyncApi.Example example(String name) {
        AsyncApi.Example example = examples.get(name);
        if (example == null) {
            throw new IllegalStateException("there is no example " + name);
        }
        return example;
    }
}
