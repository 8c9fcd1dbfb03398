// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Frames over HTTP, as protocol/http-transport.md describes them: one request for what comes, and one at a time for what goes. */
public final class HttpLink implements ClientLink {

    private static final int BATCH_BYTES = 32 * 1_024;

    /** To be shared by the clients of a test. */
    public static HttpClient newHttpClient(Vertx vertx) {
        return vertx.createHttpClient(new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(10_000));
    }

    private final HttpClient http;
    private final Context context;
    private final List<Integer> ports;
    private final @Nullable String origin;
    private final boolean isStreamed;
    private final Promise<Void> opened = Promise.promise();
    private final Queue<String> outgoing = new ArrayDeque<>();

    private Consumer<String> onText = text -> {};
    private Runnable onClosed = () -> {};
    private @Nullable HttpClientResponse current;
    private @Nullable String connection;
    private int requests;
    private long sent;
    private long received;
    private boolean isSending;
    private boolean isPaused;
    private volatile boolean isClosed;
    private volatile int closeCode = NO_CODE;
    private volatile @Nullable String closeReason;

    /**
     * @param ports of the nodes, which get the requests in turn, as a load balancer does it
     * @param origin of the page, null for a client without one
     * @param isStreamed whether responses go on after their first frames
     */
    HttpLink(Vertx vertx, HttpClient http, List<Integer> ports, @Nullable String origin, boolean isStreamed) {
        this.http = http;
        this.context = vertx.getOrCreateContext();
        this.ports = ports;
        this.origin = origin;
        this.isStreamed = isStreamed;
    }

    @Override
    public void open(Consumer<String> newOnText, Runnable newOnClosed) {
        context.runOnContext(v -> {
            onText = newOnText;
            onClosed = newOnClosed;
            receive();
        });
    }

    /** Completes when the node has opened the connection; fails with the HTTP status of a refusal. */
    Future<Void> opened() {
        return opened.future();
    }

    private Future<HttpClientResponse> post(JsonObject envelope, List<String> frames) {
        StringBuilder body = new StringBuilder(envelope.encode()).append('\n');
        frames.forEach(frame -> body.append(frame).append('\n'));
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost("127.0.0.1")
                .setPort(ports.get(requests++ % ports.size()))
                .setURI("/rtm")
                .putHeader("Content-Type", "text/plain");
        if (origin != null) {
            options.putHeader("Origin", origin);
        }
        return http.request(options)
                .compose(request -> request.send(Buffer.buffer(body.toString())))
                .compose(response -> response.statusCode() == 200
                        ? Future.succeededFuture(response)
                        : Future.failedFuture("HTTP status " + response.statusCode()));
    }

    private JsonObject envelope() {
        return connection == null ? new JsonObject() : new JsonObject().put("connectionId", connection);
    }

    private void receive() {
        if (isClosed || isPaused) {
            return;
        }
        post(envelope().put("received", received).put("stream", isStreamed), List.of())
                .onSuccess(response -> {
                    current = response;
                    RecordParser lines = RecordParser.newDelimited("\n", line -> onLine(new JsonObject(line)));
                    response.handler(lines);
                    response.endHandler(v -> receive());
                    response.exceptionHandler(this::fail);
                })
                .onFailure(this::fail);
    }

    private void onLine(JsonObject line) {
        if (line.containsKey("close")) {
            end(line.getInteger("close"), line.getString("reason"));
        } else if (line.containsKey("connectionId")) {
            connection = line.getString("connectionId");
            opened.tryComplete();
            sendNext();
        } else if (!isClosed) {
            received++;
            onText.accept(line.encode());
        }
    }

    private void fail(Throwable cause) {
        opened.tryFail(cause);
        end(NO_CODE, null);
    }

    private void end(int code, @Nullable String reason) {
        if (!isClosed) {
            closeCode = code;
            closeReason = reason;
            isClosed = true;
            onClosed.run();
        }
    }

    @Override
    public void send(String text) {
        context.runOnContext(v -> {
            outgoing.add(text);
            sendNext();
        });
    }

    private void sendNext() {
        if (isSending || isClosed || connection == null || outgoing.isEmpty()) {
            return;
        }
        List<String> batch = new ArrayList<>();
        for (int bytes = 0;
                !outgoing.isEmpty() && bytes < BATCH_BYTES;
                bytes += batch.get(batch.size() - 1).length()) {
            batch.add(outgoing.remove());
        }
        isSending = true;
        JsonObject envelope = envelope().put("sent", sent);
        post(envelope, batch)
                .recover(connectionWasClosed -> post(envelope, batch))
                .compose(HttpClientResponse::body)
                .onSuccess(body -> {
                    isSending = false;
                    sent += batch.size();
                    sendNext();
                })
                .onFailure(this::fail);
    }

    @Override
    public void pause() {
        context.runOnContext(v -> {
            isPaused = true;
            if (current != null) {
                current.pause();
            }
        });
    }

    @Override
    public void resume() {
        context.runOnContext(v -> {
            isPaused = false;
            if (current != null) {
                current.resume();
            }
        });
    }

    @Override
    public Future<Void> close(int code) {
        Promise<Void> closed = Promise.promise();
        context.runOnContext(v -> post(envelope().put("sent", sent).put("close", code), List.copyOf(outgoing))
                .<Void>mapEmpty()
                .onSuccess(response -> end(code, null))
                .onComplete(closed));
        return closed.future();
    }

    /** The node gets no more requests. */
    @Override
    public void disconnect() {
        context.runOnContext(v -> {
            end(NO_CODE, null);
            if (current != null) {
                current.request().connection().close();
            }
        });
    }

    @Override
    public int closeCode() {
        return closeCode;
    }

    @Override
    public @Nullable String closeReason() {
        return closeReason;
    }
}
