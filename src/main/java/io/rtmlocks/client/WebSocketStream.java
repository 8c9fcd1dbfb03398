// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A client's end of a WebSocket (RFC 6455), over a blocking socket. One thread calls {@link #upgrade}, {@link #read} and {@link #close()};
 * any thread may send, and a thread of this class writes.
 */
final class WebSocketStream implements Transport.Socket, AutoCloseable {
    /** Sent with the handshake, because some firewalls refuse requests without a {@code User-Agent} header. */
    static final String USER_AGENT = "rtm-locks-java/"
            + Objects.requireNonNullElse(WebSocketStream.class.getPackage().getImplementationVersion(), "0");

    /** The size limit for an incoming message. It is far above the largest snapshot of a channel. */
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    /** How long the node has to close the connection after this client's close frame. */
    private static final int CLOSE_MILLIS_MAX = 2_000;

    /** The fixed string that RFC 6455 appends to the client's key to compute {@code Sec-WebSocket-Accept}. */
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private static final int KEY_BYTES = 16;
    private static final int HEAD_CHARS_MAX = 16_384;
    private static final String END_OF_HEAD = "\r\n\r\n";

    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;

    private static final int NO_CODE = 1005;
    private static final int CLOSE_CODE_BYTES = 2;
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int OPCODE = 0x0F;
    private static final int LENGTH = 0x7F;
    private static final int TWO_BYTE_LENGTH = 126;
    private static final int EIGHT_BYTE_LENGTH = 127;
    private static final int MASK_BYTES = 4;
    private static final int HEAD_BYTES_MAX = 14;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Socket tcp;
    private final DataInputStream in;
    private final OutputStream out;
    private final ByteArrayOutputStream fragments = new ByteArrayOutputStream();
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(task -> ClientThread.daemon("rtm-locks-writer", task));
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Whether a close frame has been queued. Later frames are dropped, because none may follow a close frame. */
    private boolean isCloseSent;

    /** @param socket {@code tcp}, or TLS over it */
    WebSocketStream(Socket socket, Socket tcp) throws IOException {
        this.tcp = tcp;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = socket.getOutputStream();
    }

    /**
     * Performs the WebSocket opening handshake (section 4 of the RFC). Sends no {@code Origin} header, because this client is not a page.
     *
     * @throws IOException if the server refuses, with its HTTP status
     */
    void upgrade(URI url) throws IOException, GeneralSecurityException {
        byte[] random = new byte[KEY_BYTES];
        RANDOM.nextBytes(random);
        String key = Base64.getEncoder().encodeToString(random);
        String authority = url.getRawAuthority();
        String path = url.getRawPath() + (url.getRawQuery() == null ? "" : '?' + url.getRawQuery());
        String request = String.join(
                "\r\n",
                "GET " + path + " HTTP/1.1",
                "Host: " + authority.substring(authority.lastIndexOf('@') + 1),
                "User-Agent: " + USER_AGENT,
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Key: " + key,
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Protocol: rtm-locks.v1");
        out.write((request + END_OF_HEAD).getBytes(StandardCharsets.US_ASCII));
        out.flush();
        checkAccepted(readHead().split("\r\n", -1), key);
    }

    private static void checkAccepted(String[] head, String key) throws IOException, GeneralSecurityException {
        String[] status = head[0].split(" ", -1);
        if (status.length < 2 || !status[0].startsWith("HTTP/")) {
            throw new IOException("the server does not speak HTTP");
        }
        if (!status[1].equals("101")) {
            throw new IOException("the server responded with HTTP status " + status[1]);
        }
        byte[] hash =
                MessageDigest.getInstance("SHA-1").digest((key + ACCEPT_SUFFIX).getBytes(StandardCharsets.US_ASCII));
        String accept = Base64.getEncoder().encodeToString(hash);
        boolean isAccepted = Arrays.stream(head)
                .map(line -> line.split(":", 2))
                .anyMatch(header -> header[0].equalsIgnoreCase("Sec-WebSocket-Accept")
                        && header.length == 2
                        && header[1].strip().equals(accept));
        if (!isAccepted) {
            throw new IOException("the server does not speak WebSocket");
        }
    }

    private String readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf(END_OF_HEAD, head.length() - END_OF_HEAD.length()) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_CHARS_MAX) {
                throw new EOFException("the connection ended during the handshake, or the response is too long");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    /**
     * Passes each text message to the listener, until a close frame arrives. Control frames may come between the fragments of a message.
     */
    void read(Transport.Listener listener) throws IOException {
        while (true) {
            int first = in.readUnsignedByte();
            byte[] payload = new byte[readLength()];
            in.readFully(payload);
            switch (first & OPCODE) {
                case TEXT, CONTINUATION -> onFragment(payload, (first & FINAL) != 0, listener);
                case PING -> write(PONG, payload);
                case PONG -> {}
                case CLOSE -> {
                    write(CLOSE, payload);
                    onClose(ByteBuffer.wrap(payload), listener);
                    return;
                }
                default -> throw new IOException("an unexpected WebSocket frame with opcode " + (first & OPCODE));
            }
        }
    }

    private void onFragment(byte[] payload, boolean isLast, Transport.Listener listener) {
        fragments.writeBytes(payload);
        if (isLast) {
            listener.onText(fragments.toString(StandardCharsets.UTF_8));
            fragments.reset();
        }
    }

    private static void onClose(ByteBuffer payload, Transport.Listener listener) {
        if (payload.remaining() < CLOSE_CODE_BYTES) {
            listener.onClose(NO_CODE, "");
        } else {
            listener.onClose(
                    payload.getChar(), StandardCharsets.UTF_8.decode(payload).toString());
        }
    }

    private int readLength() throws IOException {
        int second = in.readUnsignedByte();
        if ((second & MASKED) != 0) {
            throw new IOException("a masked WebSocket frame from a server");
        }
        int length = second & LENGTH;
        long bytes = switch (length) {
            case TWO_BYTE_LENGTH -> in.readUnsignedShort();
            case EIGHT_BYTE_LENGTH -> in.readLong();
            default -> length;
        };
        if (bytes < 0 || bytes > MESSAGE_BYTES_MAX - fragments.size()) {
            throw new IOException("a WebSocket message over " + MESSAGE_BYTES_MAX + " bytes");
        }
        return (int) bytes;
    }

    @Override
    public void send(String text) {
        write(TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close(int code) {
        write(
                CLOSE,
                ByteBuffer.allocate(CLOSE_CODE_BYTES).putShort((short) code).array());
        ClientThread.runAfter(ended, Duration.ofMillis(CLOSE_MILLIS_MAX), this::disconnect);
    }

    /** Called when the reader has finished. Waits briefly for the writer to send the frames that are still queued. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            var _ = writer.awaitTermination(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ended.complete(null);
    }

    /** Closes the TCP socket, which unblocks the reader and writer threads. */
    private void disconnect() {
        try {
            tcp.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void write(int opcode, byte[] payload) {
        if (isCloseSent) {
            return;
        }
        isCloseSent = opcode == CLOSE;
        try {
            writer.execute(() -> writeFrame(opcode, payload));
        } catch (RejectedExecutionException e) {
            // The connection has ended and the writer is shut down. Drop the frame; the reader thread reports the end.
        } catch (OutOfMemoryError e) {
            // The system refuses a thread for the writer. The reader will report the end of the connection.
            disconnect();
        }
    }

    /** Writes one frame, with the random mask that RFC 6455 requires of clients. */
    private void writeFrame(int opcode, byte[] payload) {
        ByteBuffer frame = ByteBuffer.allocate(HEAD_BYTES_MAX + payload.length);
        frame.put((byte) (FINAL | opcode));
        if (payload.length < TWO_BYTE_LENGTH) {
            frame.put((byte) (MASKED | payload.length));
        } else if (payload.length <= 0xFFFF) {
            frame.put((byte) (MASKED | TWO_BYTE_LENGTH)).putShort((short) payload.length);
        } else {
            frame.put((byte) (MASKED | EIGHT_BYTE_LENGTH)).putLong(payload.length);
        }
        byte[] mask = new byte[MASK_BYTES];
        RANDOM.nextBytes(mask);
        frame.put(mask);
        for (int i = 0; i < payload.length; i++) {
            frame.put((byte) (payload[i] ^ mask[i % MASK_BYTES]));
        }
        try {
            out.write(frame.array(), 0, frame.position());
            out.flush();
        } catch (IOException e) {
            disconnect();
        }
    }
}
