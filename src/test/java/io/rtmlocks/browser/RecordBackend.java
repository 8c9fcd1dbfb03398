// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Serves a page with one script, and the routes of {@code documentAt}. It compares versions, and can delay or refuse saves. */
final class RecordBackend {

    /** A save that contains this word is refused with 422. */
    static final String INVALID = "invalid";

    private static final String VERSION = "Document-Version";
    private static final String PAGE =
            "<!doctype html><meta charset=utf-8><link rel=icon href=data:,><main></main><script src=page.js></script>";

    private record Stored(String body, int version) {}

    private final Map<String, Stored> records = new HashMap<>();
    private final Path script;
    private Future<Void> mayStore = Future.succeededFuture();
    private int saves;

    RecordBackend(Path script) {
        this.script = script;
    }

    /** Returns the port. */
    int start(Vertx vertx) {
        return vertx.createHttpServer()
                .requestHandler(this::handle)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    synchronized void add(String id, String body) {
        records.put(id, new Stored(body, 1));
    }

    synchronized String bodyOf(String id) {
        return Objects.requireNonNull(records.get(id)).body();
    }

    /** The number of saves that have arrived, whatever became of them. */
    synchronized int saves() {
        return saves;
    }

    /** Saves wait until the promise is completed. */
    synchronized Promise<Void> delaySaves() {
        Promise<Void> end = Promise.promise();
        mayStore = end.future();
        return end;
    }

    private synchronized void handle(HttpServerRequest request) {
        String id = request.path().replaceAll(".*/", "");
        if (id.isEmpty()) {
            request.response().putHeader("Content-Type", "text/html").end(PAGE);
        } else if (id.equals("page.js")) {
            request.response().sendFile(script.toString());
        } else if (request.method().equals(HttpMethod.PUT)) {
            saves++;
            Future<Void> turn = mayStore;
            request.body().compose(turn::map).onSuccess(body -> save(request, id, body.toString()));
        } else {
            send(request, id);
        }
    }

    private synchronized void save(HttpServerRequest request, String id, String body) {
        int version = Objects.requireNonNull(records.get(id)).version();
        if (body.contains(INVALID)) {
            request.response()
                    .setStatusCode(422)
                    .putHeader("Content-Type", "application/json")
                    .end("{\"errors\": {\"name\": \"Choose another name.\"}}");
        } else if (String.valueOf(version).equals(request.getHeader(VERSION))) {
            records.put(id, new Stored(body, version + 1));
            send(request, id);
        } else {
            request.response().setStatusCode(409).end();
        }
    }

    private void send(HttpServerRequest request, String id) {
        Stored stored = Objects.requireNonNull(records.get(id));
        request.response()
                .putHeader(VERSION, String.valueOf(stored.version()))
                .putHeader("Cache-Control", "no-store")
                .end(stored.body());
    }
}
