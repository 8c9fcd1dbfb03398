// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.internal.http.WebSocketInternal;
import io.vertx.core.net.impl.MessageWrite;
import io.vertx.core.net.impl.VertxConnection;
import io.vertx.core.net.impl.VertxHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Text messages that are encoded as WebSocket frames once, and then sent to many sockets. This works because a server does not mask its
 * frames, so each socket gets the same bytes (RFC 6455 §5.2). The bytes are in memory only once, however many sockets have queued them.
 *
 * <p>Two cases are left to Vert.x: a long text for a single socket, and a socket without a Vert.x connection in its pipeline.
 */
public final class TextFrame implements AutoCloseable {

    private static final int FINAL = 0x80;
    private static final int TEXT = 0x01;
    static final int ONE_BYTE_LENGTH_MAX = 125;
    private static final int TWO_BYTE_LENGTH = 126;
    static final int HEADER_BYTES_MAX = 4;

    /** Longer texts are split into fragments, because WebSocket libraries limit the size of a frame. */
    static final int FRAGMENT_BYTES_MAX = 0xFFFF;

    /** The longest text that is sure to fit into one fragment, because a Java {@code char} takes at most three bytes in UTF-8. */
    static final int CHARACTERS_MAX = FRAGMENT_BYTES_MAX / 3;

    private final List<String> texts;
    private final int length;
    private int users = 1;
    private int sockets;

    /**
     * The encoded frames, in a reference-counted buffer. This object holds one reference until it is closed, and each write holds another.
     */
    @Nullable
    ByteBuf encoded;

    /** @param texts each becomes one message */
    public TextFrame(List<String> texts) {
        this.texts = texts;
        this.length = texts.stream().mapToInt(String::length).sum();
    }

    public List<String> texts() {
        return texts;
    }

    /** The number of characters in all texts. */
    public int length() {
        return length;
    }

    /** The share of the memory that is charged to the next socket that gets the texts. */
    int nextShare() {
        return length / ++sockets;
    }

    /** The memory of the texts, divided by the current number of references. */
    int bytesPerUser() {
        return length / users;
    }

    /** Adds a reference, which the caller releases with {@link #close}. */
    public TextFrame retain() {
        users++;
        return this;
    }

    /** Writes the texts in order with everything else that the socket is sent. */
    void writeTo(ServerWebSocket socket) {
        VertxConnection connection = connection(socket);
        if (connection == null) {
            texts.forEach(socket::writeTextMessage);
            return;
        }
        if (encoded == null) {
            encoded = ByteBufAllocator.DEFAULT.directBuffer(
                    length + HEADER_BYTES_MAX * (texts.size() + length / FRAGMENT_BYTES_MAX));
            for (String text : texts) {
                encode(text.getBytes(StandardCharsets.UTF_8), encoded);
            }
        }
        connection.writeToChannel(new SharedWrite(connection, encoded.retainedDuplicate()));
    }

    /** Writes a text that only this socket gets. A short text is buffered by the socket's writer, and a long one goes through Vert.x. */
    static void write(ServerWebSocket socket, String text, WriteCoalescer.SocketWriter writer) {
        VertxConnection connection = text.length() <= CHARACTERS_MAX ? connection(socket) : null;
        if (connection == null) {
            socket.writeTextMessage(text);
        } else {
            connection.writeToChannel(() -> writer.addText(text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** @return null when Vert.x has to write the text */
    static @Nullable VertxConnection connection(ServerWebSocket socket) {
        ChannelHandler handler =
                ((WebSocketInternal) socket).channelHandlerContext().handler();
        return handler instanceof VertxHandler<?> vertxHandler ? vertxHandler.getConnection() : null;
    }

    /** A write of the shared bytes that waits in the connection's queue. It is cancelled if the connection closes first. */
    private record SharedWrite(VertxConnection connection, ByteBuf bytes) implements MessageWrite {
        @Override
        public void write() {
            var _ = connection.unsafeWrite(bytes, false);
        }

        @Override
        public void cancel(Throwable cause) {
            bytes.release();
        }
    }

    static void encode(byte[] utf8, ByteBuf out) {
        encode(utf8, 0, out);
    }

    /** Encodes the fragments from this position on. */
    static void encode(byte[] utf8, int start, ByteBuf out) {
        int from = start;
        do {
            int bytes = Math.min(utf8.length - from, FRAGMENT_BYTES_MAX);
            encodeHeader(from == 0, from + bytes == utf8.length, bytes, out);
            out.writeBytes(utf8, from, bytes);
            from += bytes;
        } while (from < utf8.length);
    }

    static void encodeHeader(boolean isFirst, boolean isFinal, int bytes, ByteBuf out) {
        out.writeByte((isFirst ? TEXT : 0) | (isFinal ? FINAL : 0));
        if (bytes <= ONE_BYTE_LENGTH_MAX) {
            out.writeByte(bytes);
        } else {
            out.writeByte(TWO_BYTE_LENGTH).writeShort(bytes);
        }
    }

    /** Releases one reference. Writes in progress continue. */
    @Override
    public void close() {
        if (--users == 0 && encoded != null) {
            encoded.release();
        }
    }
}
