// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static io.rtmlocks.gateway.MisbehavingUser.NAME;
import static io.rtmlocks.gateway.MisbehavingUser.OWN;
import static io.rtmlocks.gateway.MisbehavingUser.SECRET;
import static io.rtmlocks.gateway.MisbehavingUser.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.HttpRequests;
import io.rtmlocks.harness.HttpRequests.Request;
import io.rtmlocks.harness.HttpRequests.Response;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/**
 * The {@link MisbehavingUser} with plain HTTP requests. It calls the HTTP API with the lease ids and the idempotency key of an honest
 * backend, repeats requests, hangs up, and invents the ids of leases and of connections. It fails the test if a response goes beyond its
 * rights.
 */
final class MisbehavingCaller {

    /** The honest backend uses this key and lock too. */
    static final String KEY = "order-1";

    static final String LEASED_LOCK = "leased";

    private static final String FORWARDED_FRAME = "{\"id\":1,\"op\":\"getLock\",\"channel\":\"" + SECRET + "\"}";

    private record Call(CompletableFuture<Response> response, Consumer<Response> check) {}

    private final HttpRequests http;
    private final IntUnaryOperator choices;
    private final String token;
    private final Map<String, Long> counts;
    private final List<String> foreignLeases;
    private final List<String> ownLeases = new ArrayList<>(List.of("none.1"));
    private final List<String> connectionIds = new ArrayList<>(List.of("node.none/x/y"));
    private final List<Call> calls = new ArrayList<>();
    private Request last;

    /**
     * @param foreignLeases the ids of the honest backend's leases
     * @param counts gets what it has achieved
     */
    MisbehavingCaller(
            HttpRequests http,
            IntUnaryOperator choices,
            String token,
            List<String> foreignLeases,
            Map<String, Long> counts) {
        this.http = http;
        this.choices = choices;
        this.token = token;
        this.foreignLeases = foreignLeases;
        this.counts = counts;
        this.last = takeLease();
    }

    /** A request to the HTTP API. The path is below that of the channel. */
    static Request apiRequest(String token, String key, String method, String channel, String path, JsonObject body) {
        Map<String, String> headers = new HashMap<>(Map.of("Authorization", "Bearer " + token));
        if (!key.isEmpty()) {
            headers.put("Idempotency-Key", key);
        }
        return new Request(
                method, "/v1/channels/" + channel + "/" + path, headers, body.isEmpty() ? "" : body.encode());
    }

    /** Does one thing. */
    void act() {
        checkResponses();
        switch (choose(10)) {
            case 0, 1 -> callApi(takeLease());
            case 2 -> callApi(useLease(OWN, pick(ownLeases)));
            case 3 -> callApi(useLease(anyChannel(), pick(foreignLeases)));
            case 4 -> callApi(useLease(anyChannel(), inventedFrom(pick(choose(2) == 0 ? ownLeases : foreignLeases))));
            case 5 -> callApi(last);
            case 6 ->
                callApi(request("GET", anyChannel(), pick(List.of("locks", "storage", "journal")), JsonObject.of()));
            case 7 -> hangUp();
            case 8 -> openConnection();
            default -> useInventedConnection();
        }
    }

    /** Closes the connections of all requests that are under way. */
    void hangUp() {
        checkResponses();
        calls.forEach(call -> call.response.cancel(true));
        calls.clear();
    }

    // What it does

    private Request takeLease() {
        String channel = choose(3) == 0 ? anyChannel() : OWN;
        JsonObject body = JsonObject.of("lockName", LEASED_LOCK, "seconds", 1 + choose(3), "create", true);
        switch (choose(4)) {
            case 0 -> body.put("waitMs", 2_000);
            case 1 -> body.put("takeOver", JsonObject.of("own", true));
            case 2 -> body.put("for", pick(List.of(NAME, "alice")));
            default -> {}
        }
        return request("POST", channel, "leases", body);
    }

    private Request useLease(String channel, String id) {
        String path = "leases/" + id;
        return switch (choose(4)) {
            case 0 -> request("GET", channel, path, JsonObject.of());
            case 1 -> request("PATCH", channel, path, JsonObject.of("seconds", 1 + choose(3)));
            case 2 -> request("POST", channel, path + "/commit", JsonObject.of());
            default -> request("DELETE", channel, path, JsonObject.of());
        };
    }

    private Request request(String method, String channel, String path, JsonObject body) {
        return apiRequest(token, pick(List.of("", KEY, "key-" + choose(100))), method, channel, path, body);
    }

    private void callApi(Request request) {
        last = request;
        calls.add(new Call(http.start(request), response -> check(request, response)));
    }

    /** It never logs in there, and only wants an id from which to invent others. */
    private void openConnection() {
        post(
                JsonObject.of("received", 0),
                "",
                response -> response.body()
                        .lines()
                        .map(line -> new JsonObject(line).getString("connectionId"))
                        .limit(1)
                        .forEach(connectionIds::add));
    }

    private void useInventedConnection() {
        JsonObject envelope =
                JsonObject.of("connectionId", inventedFrom(pick(connectionIds)), "received", 0, "sent", 0);
        post(envelope, FORWARDED_FRAME, response -> {
            assertThat(response.body().lines())
                    .as("frames of an invented connection")
                    .allMatch(line -> new JsonObject(line).containsKey("close"));
            counts.merge("invented connections", 1L, Long::sum);
        });
    }

    private void post(JsonObject envelope, String frame, Consumer<Response> check) {
        Request request = new Request(
                "POST", "/rtm", Map.of(), envelope.put("timeoutMs", 100).encode() + "\n" + frame);
        calls.add(new Call(http.start(request), response -> {
            if (response.status() == 200) {
                check.accept(response);
            }
        }));
    }

    /** Inserts a letter anywhere. */
    private String inventedFrom(String id) {
        return new StringBuilder(id)
                .insert(choose(id.length() + 1), (char) ('a' + choose(26)))
                .toString();
    }

    private String anyChannel() {
        return pick(List.of(OWN, SHARED, SECRET));
    }

    private int choose(int bound) {
        return choices.applyAsInt(bound);
    }

    /** One of the last four. */
    private <T> T pick(List<T> values) {
        return values.get(values.size() - 1 - choose(Math.min(4, values.size())));
    }

    // What it must not get

    private void checkResponses() {
        List<Call> answered =
                calls.stream().filter(call -> call.response.isDone()).toList();
        calls.removeAll(answered);
        answered.forEach(call -> call.check.accept(call.response.join()));
    }

    private void check(Request request, Response response) {
        if (response.status() >= 300) {
            return;
        }
        String place = request.target().substring("/v1/channels/".length());
        assertThat(place)
                .as("beyond its rights: %s for %s", response, request)
                .matches(OWN + "/(leases.*|locks)|" + SHARED + "/locks");
        if (response.status() == 201) {
            JsonObject lease = new JsonObject(response.body());
            assertThat(List.of(lease.getString("owner"), lease.getString("takenBy")))
                    .as("the lease of another user: %s", lease)
                    .containsOnly(NAME);
            ownLeases.add(lease.getString("id"));
            counts.merge("leases", 1L, Long::sum);
        }
    }
}
