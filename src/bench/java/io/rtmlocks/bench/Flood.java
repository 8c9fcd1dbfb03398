// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps connections to nodes on this machine full: each writes as fast as its node reads, and is opened again when the node closes it. It
 * shares the cores with the nodes, so it runs on one thread and parses nothing.
 */
final class Flood {

    /**
     * What each connection does.
     *
     * @param connections to each node
     * @param opening written first
     * @param next gets a number that is new each time, and returns what to write next: null for nothing more
     */
    record Script(
            int connections,
            boolean isWebSocket,
            String opening,
            LongFunction<@Nullable String> next,
            Reading reading) {}

    enum Reading {
        ALL,
        NOTHING,
        /** Closes the connection when it has written everything once and got a response. */
        THEN_RECONNECT
    }

    /** Opening a connection costs this process about as much as the node. */
    private static final int CONNECTS_PER_SECOND = 750;

    private static final int SEND_BUFFER_BYTES = 32 * 1024;
    private static final int SELECT_MILLIS = 10;

    /** The response to a handshake and the reply to a login have fewer. */
    private static final int OPENING_RESPONSE_BYTES = 1_000;

    private static final String HANDSHAKE =
            "GET /rtm HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Key: cnRtLWxvY2tzLWxvYWQtLQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";

    private final ByteBuffer discarded = ByteBuffer.allocateDirect(256 * 1024);
    private final Map<String, ByteBuffer> openings = new HashMap<>();
    private final String localAddress;
    private final List<Endpoint> nodes;
    private long number;

    Flood(String localAddress, List<Endpoint> nodes) {
        this.localAddress = localAddress;
        this.nodes = nodes;
    }

    /** A text as a client's frame, with a mask of zeros; one character for each byte. */
    static String frame(String text) {
        int length = text.length();
        String size =
                length < 126 ? "" + (char) (0x80 | length) : "\u00fe" + (char) (length >> 8) + (char) (length & 0xff);
        return '\u0081' + size + "\0\0\0\0" + text;
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Thousands of copies would make this process pause for its garbage collector, and the other users with it. */
    private ByteBuffer openingOf(Script script) {
        return openings.computeIfAbsent(
                        script.opening,
                        text -> ByteBuffer.allocateDirect(text.length())
                                .put(bytes(text))
                                .flip())
                .duplicate();
    }

    /** Returns after that time, with all connections closed. */
    void run(Script script, long millis) throws IOException {
        Queue<Endpoint> missing = new ArrayDeque<>();
        for (int i = 0; i < script.connections; i++) {
            missing.addAll(nodes);
        }
        try (Selector selector = Selector.open()) {
            long startNanos = System.nanoTime();
            long connects = 0;
            for (long passed = 0;
                    passed < millis;
                    passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)) {
                for (; connects <= passed * CONNECTS_PER_SECOND / 1_000; connects++) {
                    if (!missing.isEmpty()) {
                        new Connection(script, missing.remove(), missing).open(selector);
                    }
                }
                selector.select(key -> ((Connection) key.attachment()).onReady(key), SELECT_MILLIS);
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        }
    }

    private final class Connection {
        private final Script script;
        private final Endpoint node;
        private final Queue<Endpoint> missing;
        private ByteBuffer output;
        private boolean isInHandshake;
        private boolean hasWrittenAll;
        private long receivedBytes;

        Connection(Script script, Endpoint node, Queue<Endpoint> missing) {
            this.script = script;
            this.node = node;
            this.missing = missing;
            this.isInHandshake = script.isWebSocket;
            this.output = isInHandshake ? bytes(HANDSHAKE) : openingOf(script);
        }

        void open(Selector selector) throws IOException {
            SocketChannel channel = SocketChannel.open();
            channel.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES)
                    .setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.bind(new InetSocketAddress(localAddress, 0)).configureBlocking(false);
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT | SelectionKey.OP_WRITE, this);
            try {
                channel.connect(new InetSocketAddress(node.host(), node.port()));
            } catch (IOException refused) {
                end(key);
            }
        }

        void onReady(SelectionKey key) {
            SocketChannel channel = (SocketChannel) key.channel();
            try {
                if (!channel.finishConnect()) {
                    return;
                }
                if (key.isReadable() && !read(channel)) {
                    end(key);
                    return;
                }
                write(channel);
                boolean reads = script.reading != Reading.NOTHING || isInHandshake;
                key.interestOps(
                        (reads ? SelectionKey.OP_READ : 0) | (output.hasRemaining() ? SelectionKey.OP_WRITE : 0));
            } catch (IOException reset) {
                end(key);
            }
        }

        /** @return whether the connection goes on */
        private boolean read(SocketChannel channel) throws IOException {
            int count = channel.read(discarded.clear());
            receivedBytes += count;
            if (isInHandshake && count > 0) {
                isInHandshake = false;
                output = openingOf(script);
                return discarded.get("HTTP/1.1 ".length()) == '1';
            }
            boolean hasCloseFrame = script.isWebSocket && count > 0 && endsWithCloseFrame(count);
            boolean isDone =
                    script.reading == Reading.THEN_RECONNECT && hasWrittenAll && receivedBytes > OPENING_RESPONSE_BYTES;
            return count >= 0 && !hasCloseFrame && !isDone;
        }

        /** The node sends nothing after it, and the texts of the protocol are ASCII. */
        private boolean endsWithCloseFrame(int count) {
            for (int i = Math.max(0, count - 127); i < count - 1; i++) {
                if (discarded.get(i) == (byte) 0x88 && discarded.get(i + 1) == count - i - 2) {
                    return true;
                }
            }
            return false;
        }

        private void write(SocketChannel channel) throws IOException {
            if (output.hasRemaining()) {
                channel.write(output);
            }
            if (!output.hasRemaining() && !isInHandshake && !hasWrittenAll) {
                String next = script.next.apply(++number);
                hasWrittenAll = next == null;
                output = next == null ? output : bytes(next);
            }
        }

        private void end(SelectionKey key) {
            try {
                key.channel().close();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            missing.add(node);
        }
    }
}
