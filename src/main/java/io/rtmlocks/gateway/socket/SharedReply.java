// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.Future;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.wire.ErrorCause;
import io.rtmlocks.wire.FrameWriter;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.net.impl.MessageWrite;
import io.vertx.core.net.impl.VertxConnection;
import java.nio.charset.StandardCharsets;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The reply to any number of requests, encoded once. Their frames differ only in the id at the start, so all sockets get the same bytes
 * after it. Confined to the gateway's context.
 */
public final class SharedReply implements AutoCloseable {

    /** Replies of at least this length share one buffer among all sockets. Shorter ones are copied, which is cheaper for them. */
    private static final int LONG_FROM_BYTES = 4 * 1024;

    /** Leaves room for any id in the first fragment. */
    private static final int FIRST_PART_BYTES_MAX = TextFrame.FRAGMENT_BYTES_MAX - 32;

    /** The frame without its opening brace, in ASCII. */
    private final String body;

    private final Operation operation;
    private final ObjIntConsumer<Runnable> scheduler;
    private int users = 1;
    private boolean isCounted;
    private @Nullable ByteBuf encoded;

    /** @param scheduler runs a write of so many bytes when the gateway has time for it */
    public SharedReply(Operation operation, StampedReply reply, ObjIntConsumer<Runnable> scheduler) {
        this.body = FrameWriter.reply(0, reply).substring(1);
        this.operation = operation;
        this.scheduler = scheduler;
    }

    public int length() {
        return body.length();
    }

    public boolean isLong() {
        return length() >= LONG_FROM_BYTES;
    }

    /** A copy of the whole frame. */
    public String textFor(long id) {
        return headOf(id) + body;
    }

    /** A short refusal to send instead of this reply. Clients repeat the request after a pause. */
    String refusalFor(long id, long utcMillis) {
        String reason = "too many long replies are waiting to be read on this connection: ask for one at a time";
        return FrameWriter.rateLimited(id, utcMillis, operation, reason, ErrorCause.TOO_MANY_IN_FLIGHT, 0);
    }

    private static String headOf(long id) {
        return "{\"id\":" + id + ',';
    }

    void inTurn(Runnable write) {
        scheduler.accept(write, length());
    }

    /** The memory of the text and its encoding, divided by the current number of references. */
    int bytesPerUser() {
        return 2 * length() / users;
    }

    /** Returns the memory of the text and its encoding at the first call, and 0 afterwards, so that only one queue counts it in full. */
    int takeUncountedBytes() {
        int bytes = isCounted ? 0 : 2 * length();
        isCounted = true;
        return bytes;
    }

    /** Adds a reference, which the caller releases with {@link #close}. */
    SharedReply retain() {
        users++;
        return this;
    }

    /** Writes the frame in order with everything else that the socket is sent. */
    void writeTo(ServerWebSocket socket, long id) {
        VertxConnection connection = TextFrame.connection(socket);
        if (connection == null) {
            socket.writeTextMessage(textFor(id));
            return;
        }
        int firstBytes = Math.min(length(), FIRST_PART_BYTES_MAX);
        if (encoded == null) {
            byte[] bytes = body.getBytes(StandardCharsets.US_ASCII);
            encoded = ByteBufAllocator.DEFAULT.directBuffer(
                    length() + TextFrame.HEADER_BYTES_MAX * (length() / FIRST_PART_BYTES_MAX));
            encoded.writeBytes(bytes, 0, firstBytes);
            if (firstBytes < length()) {
                TextFrame.encode(bytes, firstBytes, encoded);
            }
        }
        String start = headOf(id);
        ByteBuf head = ByteBufAllocator.DEFAULT.directBuffer(TextFrame.HEADER_BYTES_MAX + start.length());
        TextFrame.encodeHeader(true, firstBytes == length(), start.length() + firstBytes, head);
        head.writeCharSequence(start, StandardCharsets.US_ASCII);
        connection.writeToChannel(new Write(connection, head, encoded.retainedDuplicate()));
    }

    /** One entry in the queue of the connection, so that nothing can come between the two parts. */
    private record Write(VertxConnection connection, ByteBuf head, ByteBuf rest) implements MessageWrite {

        @Override
        public void write() {
            Future<?> unusedHead = connection.unsafeWrite(head, false);
            Future<?> unusedRest = connection.unsafeWrite(rest, false);
        }

        @Override
        public void cancel(Throwable cause) {
            head.release();
            rest.release();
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
