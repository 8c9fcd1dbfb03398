// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.vertx.core.buffer.Buffer;

/**
 * Carries the text messages of one connection: a WebSocket, or HTTP requests.
 *
 * <p>Texts keep their order, and each arrives once, or the connection ends. Confined to the gateway's context.
 */
interface FrameTransport {

    /** Receives the client's input, and the changes in the state of the connection. */
    interface Receiver {

        /** The client has sent something other than a pong, so it is not idle. Called before that data is delivered. */
        void onDataReceived();

        /** @param fragment a part of a message, in UTF-8. The buffer of a final fragment is valid only during this call */
        void onText(Buffer fragment, boolean isFinal);

        /** @param needsReply whether the transport answers with a frame of the same size, as it does for a ping */
        void onControlFrame(int frameBytes, boolean needsReply);

        /** The client is still connected, although its scripts may be blocked. */
        void onPong();

        /** The client has read what was queued. */
        void onWritable();

        /** The bytes break the rules of the transport, which asks to close the connection with this code. */
        void onProtocolError(short code, String reason);

        /** The connection is over, though the gateway did not close it. */
        void onClosedByPeer(ClientSocket.Closure closure);
    }

    /**
     * Begins to read.
     *
     * @param queuedBytesMax how many bytes may be queued for the client before {@link #isWriteQueueFull} returns true
     */
    void open(Receiver receiver, int queuedBytesMax);

    /** The address of the client, or of a proxy that is not trusted. */
    String remoteAddress();

    boolean isOpen();

    /** Sends a text; queues it while the client reads slowly. */
    void write(String text);

    /** Sends or queues messages whose encoding is shared with other clients. */
    void write(TextFrame frame);

    /** Sends or queues a shared reply, as the reply to the request with this id. */
    default void write(SharedReply reply, long id) {
        write(reply.textFor(id));
    }

    boolean isWriteQueueFull();

    /** Whether the transport has stopped reading, because the client goes on sending and does not read. */
    boolean isJammed();

    /** Flushes this connection ahead of the others at the end of this turn of the event loop, if the transport can. */
    default void flushFirst() {}

    /** From now on the connection is among the last that the buffer budget closes. */
    void onLoggedIn();

    /** @param bytes the memory of a pending request, for the buffer budget; negative when the request has been answered */
    void addRequestBytes(long bytes);

    /** Sends a ping, if the transport has pings. Over HTTP, clients send {@linkplain Receiver#onPong pongs} on their own. */
    default void ping() {}

    /** Stops reading. Further input waits at the client or in the network until {@link #resumeReading}. */
    void pauseReading();

    void resumeReading();

    /** Sends what is queued, and then closes the connection with this code. */
    void close(short code, String reason);

    /** Ends the connection now, as a broken network does. */
    void disconnect();
}
