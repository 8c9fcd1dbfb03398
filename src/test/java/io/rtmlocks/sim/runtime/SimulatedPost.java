// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.rtmlocks.gateway.socket.HttpConnections;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** {@code POST /rtm} as a gateway gets it from Vert.x, on a TCP connection of its own. */
public final class SimulatedPost {

    private SimulatedPost() {}

    static HttpServerRequest of(String body, HttpConnections.Response client) {
        return requestWith(body, responseTo(client)).as(HttpServerRequest.class);
    }

    public static Stub requestWith(String body, HttpServerResponse response) {
        HttpServerConnection connection = connection();
        return new Stub()
                .answer("path", none -> "/rtm")
                .answer("method", none -> HttpMethod.POST)
                .answer("headers", none -> MultiMap.caseInsensitiveMultiMap())
                .answer("isSSL", none -> false)
                .answer("remoteAddress", none -> SocketAddress.inetSocketAddress(0, "127.0.0.1"))
                .answer("connection", none -> connection)
                .answer("response", none -> response)
                .run("handler", given -> SimulatedVertx.handler(given).handle(Buffer.buffer(body)))
                .run("endHandler", given -> SimulatedVertx.handler(given).handle(null));
    }

    private static HttpServerResponse responseTo(HttpConnections.Response client) {
        return new Stub()
                .run("putHeader", given -> {})
                .run("endHandler", given -> {})
                .answer("ended", none -> false)
                .answer("closed", none -> false)
                .answer("headWritten", none -> true)
                .answer("write", given -> write(client, given, false))
                .answer("end", given -> write(client, given, true))
                .as(HttpServerResponse.class);
    }

    private static @Nullable Object write(HttpConnections.Response client, Object[] given, boolean isLast) {
        client.write((String) given[0], isLast);
        return null;
    }

    /** Its pipeline has no handlers, so no request times out. */
    private static HttpServerConnection connection() {
        ChannelPipeline pipeline = new Stub().answer("get", none -> null).as(ChannelPipeline.class);
        Channel channel = new Stub().answer("pipeline", none -> pipeline).as(Channel.class);
        ChannelHandlerContext context =
                new Stub().answer("channel", none -> channel).as(ChannelHandlerContext.class);
        return new Stub().answer("channelHandlerContext", none -> context).as(HttpServerConnection.class);
    }
}
