// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static io.rtmlocks.harness.Futures.await;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import java.util.List;

/** A proxy in front of a node that lets no WebSocket through, as some offices, hotels and hospitals have it. */
final class ObstructingProxy {

    /** What it does. */
    enum Kind {
        /** It answers the upgrade with 403. */
        REFUSES,
        /** It accepts the upgrade, and nothing that follows arrives. */
        SWALLOWS,
        /** It refuses the upgrade, and holds each response back until that ends. */
        BUFFERS,
        /** It refuses the upgrade, and cuts each response that takes longer than {@link #CUT_MILLIS}. */
        CUTS
    }

    private static final long CUT_MILLIS = 1_500;
    private static final int CONNECTIONS_MAX = 100;
    private static final int FORBIDDEN = 403;
    private static final int BAD_GATEWAY = 502;

    private final Vertx vertx;
    private final Kind kind;
    private final int nodePort;
    private final HttpClient client;
    private final HttpServer server;

    ObstructingProxy(Vertx vertx, Kind kind, int nodePort) {
        this.vertx = vertx;
        this.kind = kind;
        this.nodePort = nodePort;
        client = vertx.createHttpClient(new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX));
        server = vertx.createHttpServer(new HttpServerOptions().setWebSocketSubProtocols(List.of("rtm-locks.v1")))
                .requestHandler(this::onRequest);
        if (kind == Kind.SWALLOWS) {
            server.webSocketHandler(webSocket -> webSocket.handler(frame -> {}));
        }
        await(server.listen(0, "127.0.0.1"));
    }

    int port() {
        return server.actualPort();
    }

    private void onRequest(HttpServerRequest request) {
        if (request.headers().contains(HttpHeaders.UPGRADE)) {
            request.response().setStatusCode(FORBIDDEN).end();
            return;
        }
        RequestOptions options = new RequestOptions()
                .setMethod(request.method())
                .setHost("127.0.0.1")
                .setPort(nodePort)
                .setURI(request.uri());
        request.headers().forEach(options::putHeader);
        request.body()
                .compose(body -> client.request(options).compose(forwarded -> forwarded.send(body)))
                .onSuccess(response -> pass(response, request))
                .onFailure(
                        failure -> request.response().setStatusCode(BAD_GATEWAY).end());
    }

    private void pass(HttpClientResponse from, HttpServerRequest request) {
        HttpServerResponse to = request.response().setStatusCode(from.statusCode());
        to.headers().addAll(from.headers());
        if (kind == Kind.BUFFERS) {
            to.headers().remove(HttpHeaders.TRANSFER_ENCODING);
            from.body().onSuccess(to::end);
            return;
        }
        if (kind == Kind.CUTS) {
            vertx.setTimer(CUT_MILLIS, timer -> {
                if (!to.ended()) {
                    request.connection().close();
                }
            });
        }
        from.handler(part -> {
            if (!to.closed()) {
                to.write(part);
            }
        });
        from.endHandler(end -> to.end());
        from.exceptionHandler(failure -> request.connection().close());
    }
}
