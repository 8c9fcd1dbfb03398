// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.CloseableResource;
import io.vertx.core.internal.http.HttpServerInternal;
import java.lang.reflect.Field;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Netty channel on which a server accepts connections. Vert.x exposes it only as the parent of a connection that has finished its
 * TLS handshake, and a crowd can use up all file descriptors before the first handshake ends. So this class reads two private fields.
 */
final class ListeningChannel {

    private ListeningChannel() {}

    /**
     * @param server a server that is already listening
     * @return null if Vert.x has not created the server
     * @throws IllegalStateException if another version of Vert.x has other fields
     */
    static @Nullable Channel of(HttpServer server) {
        if (!(server instanceof HttpServerInternal internal)) {
            return null;
        }
        Object resource = read(((TcpHttpServer) internal.unwrap()).tcpServer(), "resource");
        return (Channel) ((Future<?>) read(((CloseableResource<?>) resource).get(), "bindFuture")).result();
    }

    private static Object read(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return Objects.requireNonNull(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot find the listening channel in this version of Vert.x", e);
        }
    }
}
