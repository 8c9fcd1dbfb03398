// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.ServerWebSocket;

/**
 * The least that a WebSocket server of Vert.x can do for the same conversation: what the transport alone allows.
 */
final class BaselineServer {
    private final BaselineLocks locks = new BaselineLocks();

    public static void main(String[] arguments) {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true));
        new BaselineServer()
                .listen(vertx)
                .onSuccess(server -> System.out.println("ready http://127.0.0.1:" + server.actualPort() + "/"))
                .onFailure(Throwable::printStackTrace);
    }

    Future<HttpServer> listen(Vertx vertx) {
        HttpServerOptions options = new HttpServerOptions()
                .setPerMessageWebSocketCompressionSupported(false)
                .setPerFrameWebSocketCompressionSupported(false)
                .setTcpNoDelay(true);
        return vertx.createHttpServer(options)
                .webSocketHandler(this::onWebSocket)
                .listen(0, "127.0.0.1");
    }

    private void onWebSocket(ServerWebSocket socket) {
        new Connection(socket);
    }

    /** One client. */
    private final class Connection {
        private final ServerWebSocket socket;
        private BaselineLocks.Client client;

        Connection(ServerWebSocket socket) {
            this.socket = socket;
            socket.textMessageHandler(this::onText);
            socket.closeHandler(v -> {
                if (client != null) {
                    locks.onDisconnected(client);
                }
            });
        }

        private void onText(String text) {
            MinimalRequest frame = MinimalRequest.read(text);
            switch (frame.op) {
                case "login" -> login(frame);
                case "acquireLock" -> locks.acquire(client, frame);
                case "releaseLock" -> locks.release(client, frame);
                case "subscribe" -> locks.subscribe(client, frame);
                default -> socket.writeTextMessage(BaselineLocks.failure(frame.id, -10014));
            }
        }

        private void login(MinimalRequest frame) {
            client = new BaselineLocks.Client(frame.userId, socket::writeTextMessage);
            replyWithRequest(frame);
        }

        private void replyWithRequest(MinimalRequest frame) {
            socket.writeTextMessage(BaselineLocks.replyStart(frame.id)
                    .append(",\"channel\":\"")
                    .append(frame.channel)
                    .append("\",\"channelType\":\"MESSAGE\",\"lockName\":\"")
                    .append(frame.lockName)
                    .append("\",\"owner\":\"")
                    .append(frame.userId)
                    .append("\"}")
                    .toString());
        }
    }
}
