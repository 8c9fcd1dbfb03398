// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;

/** A WebSocket client that writes any bytes, also those that the protocol forbids. */
public final class RawClient implements AutoCloseable {

    public static final int TEXT = 1;
    static final int CLOSE = 8;
    public static final int PING = 9;
    public static final int PONG = 10;

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int LENGTH_16 = 126;
    private static final int LENGTH_64 = 127;

    /** A frame from the server; {@code opcode} -1 is the end of the connection. */
    public record Received(int opcode, byte[] payload) {
        static final Received END = new Received(-1, new byte[0]);

        public String text() {
            return new String(payload, StandardCharsets.UTF_8);
        }

        /** The name of this frame in tables of outcomes. */
        public String outcome() {
            return switch (opcode) {
                case -1 -> "end";
                case TEXT -> "text";
                case CLOSE ->
                    "close "
                            + (payload.length < 2
                                    ? ""
                                    : ByteBuffer.wrap(payload).getShort() & 0xffff);
                case PING -> "ping";
                case PONG -> "pong " + payload.length;
                default -> "opcode " + opcode;
            };
        }
    }

    private final Socket socket;
    private final DataInputStream in;

    /** Opens a TCP connection. */
    public RawClient(int port) {
        this(SocketFactory.getDefault(), port);
    }

    public RawClient(SocketFactory sockets, int port) {
        try {
            socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a WebSocket. */
    public static RawClient upgraded(int port) {
        RawClient client = new RawClient(port);
        client.write(upgradeRequest(""));
        String head = client.readResponseHead();
        if (!head.startsWith("HTTP/1.1 101")) {
            throw new IllegalStateException(head);
        }
        return client;
    }

    /** Opens a WebSocket and logs in. */
    public static RawClient loggedIn(int port, String userId) {
        RawClient client = upgraded(port);
        client.write(text("{\"id\":1,\"op\":\"login\",\"userId\":\"" + userId + "\"}"));
        if (!client.nextFrame().text().contains("\"errorCode\":0")) {
            throw new IllegalStateException("not logged in");
        }
        return client;
    }

    /**
     * The handshake request.
     *
     * @param headers additional ones, each with its line end
     */
    public static byte[] upgradeRequest(String headers) {
        return ("GET /rtm HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" + headers
                        + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    public static byte[] text(String text) {
        return frame(FINAL | TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** A masked frame, its length in the shortest form. */
    public static byte[] frame(int firstByte, byte... payload) {
        int length = payload.length;
        ByteBuffer frame = ByteBuffer.allocate(length + 14).put((byte) firstByte);
        if (length < LENGTH_16) {
            frame.put((byte) (MASKED | length));
        } else if (length < 65_536) {
            frame.put((byte) (MASKED | LENGTH_16)).putShort((short) length);
        } else {
            frame.put((byte) (MASKED | LENGTH_64)).putLong(length);
        }
        byte[] mask = {0x11, 0x22, 0x33, 0x44};
        frame.put(mask);
        for (int i = 0; i < length; i++) {
            frame.put((byte) (payload[i] ^ mask[i % 4]));
        }
        byte[] bytes = new byte[frame.position()];
        frame.flip().get(bytes);
        return bytes;
    }

    /** Writes until the server closes the connection. */
    public void write(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
        } catch (SocketException e) {
            // frames that the server sent before can still be read
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the sending direction only. */
    public void shutdownOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next frame that is neither a ping nor a heartbeat, or the end. Answers pings and close frames. */
    public Received nextFrame() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (System.nanoTime() < deadline) {
            Received received = read();
            if (received.opcode == PING) {
                write(frame(FINAL | PONG, received.payload));
            } else if (received.opcode == CLOSE) {
                write(frame(FINAL | CLOSE, received.payload));
                return received;
            } else if (!received.text().startsWith("{\"event\":\"heartbeat\"")) {
                return received;
            }
        }
        throw new AssertionError("only heartbeats came");
    }

    private Received read() {
        try {
            int opcode = in.readUnsignedByte() & 0x0f;
            int length = in.readUnsignedByte();
            int longer =
                    length == LENGTH_16 ? in.readUnsignedShort() : length == LENGTH_64 ? (int) in.readLong() : length;
            byte[] payload = new byte[longer];
            in.readFully(payload);
            return new Received(opcode, payload);
        } catch (EOFException | SocketException e) {
            return Received.END;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The head of the HTTP response, or what came before the end of the connection. */
    public String readResponseHead() {
        StringBuilder head = new StringBuilder();
        try {
            while (!head.toString().endsWith("\r\n\r\n")) {
                head.append((char) in.readUnsignedByte());
            }
        } catch (EOFException | SocketException e) {
            head.append("<end>");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return head.toString();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
