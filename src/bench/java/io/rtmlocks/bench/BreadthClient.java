// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.client.Frame;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A Java process in the benchmark of breadth. It does the steps of {@code src/bench/breadth/clients/agent.js}. */
public final class BreadthClient {
    private static final int HTTP_CALLS_AT_ONCE = 8;

    /** Completes with the value that its scenario checks. */
    interface Operation {
        CompletableFuture<?> start(Frame call);
    }

    private final Map<String, Operation> operations;
    private final int callsAtOnceMax;

    private String operation = "";
    private List<Frame> calls = List.of();
    private int callsAtOnce;
    private final List<CompletableFuture<?>> running = new ArrayList<>();

    private BreadthClient(Map<String, Operation> operations, int callsAtOnceMax) {
        this.operations = operations;
        this.callsAtOnceMax = callsAtOnceMax;
    }

    /** @param arguments the URL of the benchmark, and that of the node's WebSocket or HTTP API */
    public static void main(String... arguments) throws IOException, InterruptedException {
        String url = arguments[1];
        BreadthClient agent = url.startsWith("ws:")
                ? new BreadthClient(ClientOperations.connect(url), Integer.MAX_VALUE)
                : new BreadthClient(BackendOperations.connect(url), HTTP_CALLS_AT_ONCE);
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        JsonObject answer = new JsonObject();
        while (true) {
            HttpRequest poll = HttpRequest.newBuilder(URI.create(arguments[0]))
                    .POST(HttpRequest.BodyPublishers.ofString(answer.encode()))
                    .build();
            String order = http.send(poll, HttpResponse.BodyHandlers.ofString()).body();
            try {
                answer = JsonObject.of("value", agent.perform(new JsonObject(order)));
            } catch (RuntimeException e) {
                answer = JsonObject.of("error", e.toString());
            }
        }
    }

    private Object perform(JsonObject order) {
        return switch (order.getString("step")) {
            case "operations" -> List.copyOf(operations.keySet());
            case "heap" -> liveHeapBytes();
            case "load" -> load(order);
            case "start" -> start();
            case "finish" -> {
                start();
                running.forEach(CompletableFuture::join);
                yield running.size();
            }
            case "results" -> running.stream().map(CompletableFuture::join).toList();
            default -> throw new IllegalArgumentException("unknown step: " + order);
        };
    }

    private static long liveHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private int load(JsonObject order) {
        operation = order.getString("operation");
        callsAtOnce = Math.min(callsAtOnceMax, order.getInteger("callsAtOnce", Integer.MAX_VALUE));
        JsonArray batch = order.getJsonArray("calls");
        calls = IntStream.range(0, batch.size())
                .mapToObj(i -> new Frame(batch.getJsonObject(i).getMap()))
                .toList();
        running.clear();
        return calls.size();
    }

    private int start() {
        Operation chosen = Objects.requireNonNull(operations.get(operation));
        for (int i = running.size(); i < calls.size(); i++) {
            Frame call = calls.get(i);
            running.add(
                    i < callsAtOnce
                            ? chosen.start(call)
                            : running.get(i - callsAtOnce).thenCompose(_ -> chosen.start(call)));
        }
        return running.size();
    }
}
