// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.rtmlocks.telemetry.FailureScope;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Lets the HTTP requests of a connection through one at a time, and estimates their memory for {@link ConnectionBuffers}. A request waits
 * until the previous response is complete and the client has read most of it. While a request waits, reading from the connection is paused.
 *
 * <p>Unauthenticated requests count towards the flood limit. If that limit is exceeded, the {@link ConnectionGuard} delays the next
 * request.
 *
 * <p>This handler sits between the decoder and Vert.x. Confined to the event loop of the connection.
 */
public final class HttpRequestGate extends ChannelDuplexHandler implements ConnectionBuffers.Intake {

    private static final int MESSAGE_OVERHEAD_BYTES = 256;
    private static final int HEADER_OVERHEAD_BYTES = 96;

    /** The maximum size of a request head without its URI and headers. */
    private static final int REQUEST_LINE_BYTES = 32;

    private static final int SEPARATOR_BYTES = 4;

    /** The memory per byte of an incomplete request head. In the worst case, the head consists of headers of only four bytes each. */
    private static final int UNPARSED_FACTOR = HEADER_OVERHEAD_BYTES / SEPARATOR_BYTES;

    /**
     * How much of a request's body is still read and discarded after the response has ended. Many clients read the response only after they
     * have sent the whole body, and would lose it if the connection closed earlier.
     */
    private static final int DISCARDED_BYTES_MAX = 1024 * 1024;

    private static final int LINGER_MILLIS = 1_000;

    /** @param bufferedBytes an estimate of its memory */
    private record Part(HttpObject message, int length, int bufferedBytes) {}

    private final Queue<Part> waiting = new ArrayDeque<>(2);
    private final ConnectionGuard guard;
    private ChannelHandlerContext context;
    private ConnectionBuffers buffers;
    private int lastReadBytes;
    private long unparsedBytes;
    private long waitingBytes;
    private boolean isRetryScheduled;

    /** The size of the decoder's line buffer. That buffer doubles until it fits the longest line so far, and never shrinks. */
    private int lineBufferBytes;

    // The state of the latest request that was let through
    private boolean isComplete;
    private boolean isResponding;
    private boolean isAuthenticated;
    private boolean hasToken;
    private long bufferedBytes;
    private long requestBytes;
    private long responseBytes;
    private long discardedBytes;

    @SuppressWarnings("NullAway.Init")
    private HttpRequestGate(ConnectionGuard guard) {
        this.guard = guard;
    }

    /** Adds the handlers that enforce the budget to a new connection of an HTTP/1 server. */
    public static void install(HttpConnection connection, BufferBudget budget, ConnectionGuard guard) {
        ChannelHandlerContext vertx = ((HttpServerConnection) connection).channelHandlerContext();
        Channel channel = vertx.channel();
        ChannelPipeline pipeline = channel.pipeline();
        HttpRequestGate gate = new HttpRequestGate(guard);
        gate.buffers = new ConnectionBuffers(channel, budget, gate, guard);
        ConnectionBuffers.limitReads(channel);
        pipeline.addBefore(pipeline.context(HttpRequestDecoder.class).name(), "buffers", gate.buffers);
        pipeline.addBefore(vertx.name(), "gate", gate);
    }

    /** Marks a request as authenticated by a session or a token. Call it before the response ends. */
    public static void onAuthenticated(HttpServerRequest request) {
        Channel channel = ((HttpServerConnection) request.connection())
                .channelHandlerContext()
                .channel();
        HttpRequestGate gate = channel.pipeline().get(HttpRequestGate.class);
        if (gate != null) {
            gate.isAuthenticated = true;
            gate.buffers.setLoggedIn(true);
        }
    }

    /** Whether the latest request of this connection has been let through with its whole body. */
    public static boolean hasWholeRequest(Channel channel) {
        HttpRequestGate gate = channel.pipeline().get(HttpRequestGate.class);
        return gate != null && gate.isComplete;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext newContext) {
        context = newContext;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        waiting.forEach(part -> ReferenceCountUtil.release(part.message));
        waiting.clear();
    }

    @Override
    public void onBytes(int count) {
        lastReadBytes = count;
        unparsedBytes += count;
    }

    @Override
    public long bufferedBytes() {
        return unparsedBytes * UNPARSED_FACTOR + lineBufferBytes + waitingBytes + bufferedBytes;
    }

    @Override
    public boolean isFull() {
        return !waiting.isEmpty() || discardedBytes > DISCARDED_BYTES_MAX;
    }

    @Override
    public void channelRead(ChannelHandlerContext same, Object message) {
        if (!(message instanceof HttpObject http)) {
            context.fireChannelRead(message);
            return;
        }
        Part part = http instanceof HttpRequest head ? ofHead(head) : ofBody((HttpContent) http);
        unparsedBytes = Math.min(lastReadBytes, Math.max(0, unparsedBytes - part.length));
        waiting.add(part);
        waitingBytes += part.bufferedBytes;
        letThrough();
    }

    /**
     * Measures a request head, and removes its cookies and the query of a WebSocket URL. The service never reads those, and a browser can
     * send large ones.
     */
    private Part ofHead(HttpRequest head) {
        int length = onLine(REQUEST_LINE_BYTES + head.uri().length());
        int keptBytes = MESSAGE_OVERHEAD_BYTES + length;
        for (Iterator<Map.Entry<CharSequence, CharSequence>> all =
                        head.headers().iteratorCharSequence();
                all.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = all.next();
            int lineLength = onLine(lengthOf(header));
            length += lineLength;
            keptBytes += HttpHeaderNames.COOKIE.contentEqualsIgnoreCase(header.getKey())
                    ? 0
                    : HEADER_OVERHEAD_BYTES + lineLength;
        }
        head.headers().remove(HttpHeaderNames.COOKIE);
        int query = head.uri().indexOf('?');
        if (query >= 0 && head.headers().contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)) {
            head.setUri(head.uri().substring(0, query));
        }
        return new Part(head, length, keptBytes);
    }

    private Part ofBody(HttpContent part) {
        if (part instanceof LastHttpContent last) {
            last.trailingHeaders().forEach(trailer -> onLine(lengthOf(trailer)));
        }
        int length = part.content().readableBytes();
        // The buffer that collects a body grows by doubling.
        return new Part(part, length + REQUEST_LINE_BYTES, 2 * length);
    }

    private static int lengthOf(Map.Entry<? extends CharSequence, ? extends CharSequence> header) {
        return header.getKey().length() + header.getValue().length() + SEPARATOR_BYTES;
    }

    private int onLine(int length) {
        lineBufferBytes = Math.max(lineBufferBytes, 2 * Integer.highestOneBit(length));
        return length;
    }

    private void letThrough() {
        while (!waiting.isEmpty() && (!(waiting.element().message instanceof HttpRequest first) || hasTurn(first))) {
            Part next = waiting.remove();
            waitingBytes -= next.bufferedBytes;
            if (next.message instanceof HttpRequest head) {
                beginRequest(head);
            }
            requestBytes += next.length;
            isComplete = next.message instanceof LastHttpContent;
            if (isResponding) {
                bufferedBytes += next.bufferedBytes;
            } else {
                discard(next.length);
            }
            context.fireChannelRead(next.message);
        }
    }

    private boolean hasTurn(HttpRequest head) {
        if (isResponding || isRetryScheduled || !context.channel().isWritable()) {
            return false;
        }
        long delayMillis = guard.delayMillis(head);
        if (delayMillis == 0) {
            return true;
        }
        isRetryScheduled = true;
        later(delayMillis, () -> {
            isRetryScheduled = false;
            resume();
        });
        return false;
    }

    private void beginRequest(HttpRequest head) {
        hasToken = head.headers().contains(HttpHeaderNames.AUTHORIZATION);
        requestBytes = 0;
        isResponding = true;
        isAuthenticated = false;
        responseBytes = 0;
        discardedBytes = 0;
        buffers.setLoggedIn(false);
    }

    /** Counts a part of the body that arrives after the response has ended. */
    private void discard(int length) {
        boolean wasWithinLimit = discardedBytes <= DISCARDED_BYTES_MAX;
        discardedBytes += length;
        if (wasWithinLimit && discardedBytes > DISCARDED_BYTES_MAX) {
            later(LINGER_MILLIS, () -> {
                var _ = context.close();
            });
        }
    }

    @Override
    public void write(ChannelHandlerContext same, Object message, ChannelPromise promise) {
        responseBytes += message instanceof HttpContent part ? part.content().readableBytes() : 0;
        boolean isInterim =
                message instanceof HttpResponse head && head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        if (message instanceof LastHttpContent && !isInterim) {
            endResponse();
        }
        var _ = context.write(message, promise);
    }

    private void endResponse() {
        isResponding = false;
        bufferedBytes = 0;
        if (!isAuthenticated) {
            int sizeCost = Cost.ofBytesIn(requestBytes) + Cost.ofBytesCopied(responseBytes);
            guard.chargeFloodLimit(Cost.HTTP_REQUEST + sizeCost + (hasToken ? Cost.SIGNATURE : 0));
        }
        if (!waiting.isEmpty()) {
            later(0, this::resume);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext same) {
        context.fireChannelWritabilityChanged();
        if (!waiting.isEmpty() && context.channel().isWritable()) {
            later(0, this::resume);
        }
    }

    /** Lets waiting requests through. It then signals the end of a read, because that is when Vert.x flushes its responses. */
    private void resume() {
        if (!waiting.isEmpty()) {
            letThrough();
            context.fireChannelReadComplete();
            buffers.update();
        }
    }

    private void later(long millis, Runnable action) {
        var _ = context.executor().schedule(() -> FailureScope.TASK.run(action), millis, TimeUnit.MILLISECONDS);
    }
}
