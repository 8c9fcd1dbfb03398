// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.harness.HttpRequests;
import io.rtmlocks.sim.client.Worker;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/** One HTTP request as a gateway gets it from Vert.x, on a TCP connection of its own. */
public final class SimulatedCall {

    /** Learns once how a call of the HTTP API has ended. */
    public interface Listener {
        void onEnd(int status, JsonObject body);
    }

    private final HttpRequests.Request request;
    private final StringBuilder written = new StringBuilder();
    private final BiConsumer<Integer, String> onEnd;
    private Handler<Object> onClosed = none -> {};
    private int status = 200;
    private boolean isOver;
    private boolean isClosed;

    /** @param onEnd learns the status and the body, once */
    public SimulatedCall(HttpRequests.Request request, BiConsumer<Integer, String> onEnd) {
        this.request = request;
        this.onEnd = onEnd;
    }

    /** A call of the HTTP API. */
    public SimulatedCall(Worker.Job job, String token, Listener listener) {
        this(
                requestOf(job, token),
                (status, body) -> listener.onEnd(status, body.isEmpty() ? new JsonObject() : new JsonObject(body)));
    }

    private static HttpRequests.Request requestOf(Worker.Job job, String token) {
        Map<String, String> headers = new HashMap<>(Map.of("Authorization", "Bearer " + token));
        if (job.hasKey()) {
            headers.put("Idempotency-Key", job.name());
        }
        String target = "/v1/channels/" + job.channel().name() + "/" + job.path()
                + (job.path().contains("?") ? "&" : "?") + "channelType="
                + job.channel().type();
        return new HttpRequests.Request(
                job.method(), target, headers, job.body().encode());
    }

    public HttpServerRequest asRequest() {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().setAll(request.headers());
        HttpServerResponse response = new Stub()
                .run("putHeader", given -> {})
                .run("endHandler", given -> {})
                .run("closeHandler", given -> onClosed = SimulatedVertx.handler(given))
                .run("setStatusCode", given -> status = (Integer) given[0])
                .answer("closed", none -> isClosed)
                .answer("ended", none -> isOver)
                .answer("headWritten", none -> true)
                .answer("write", given -> {
                    written.append(given[0]);
                    return null;
                })
                .answer("end", given -> {
                    end(
                            status,
                            written.append(given.length == 0 ? "" : given[0]).toString());
                    return null;
                })
                .as(HttpServerResponse.class);
        String[] target = request.target().split("\\?", 2);
        return SimulatedPost.requestWith(request.body(), response)
                .answer("path", none -> target[0])
                .answer("query", none -> target.length > 1 ? target[1] : null)
                .answer("method", none -> HttpMethod.valueOf(request.method()))
                .answer("headers", none -> headers)
                .as(HttpServerRequest.class);
    }

    private void end(int endStatus, String body) {
        if (!isOver) {
            isOver = true;
            onEnd.accept(endStatus, body);
        }
    }

    /** The caller gives up, unless it has its response. */
    public void close(Executor node) {
        end(Worker.NO_RESPONSE, "");
        node.execute(() -> {
            isClosed = true;
            onClosed.handle(null);
        });
    }
}
