// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.vertx.core.buffer.Buffer;

/**
 * Carries the texts of one connection: a WebSocket, or HTTP requests.
 *
 * <p>Texts keep their order, and each arrives once, or the connection ends. Confined to the gateway's context.
 */
interface FrameTransport {

    /** What comes from the client. */
    interface Receiver {

        /** Called before the frames that were read together, unless they are pongs. */
        void onDataReceived();

        /** @param fragment of a message in UTF-8; a final one is valid during the call only */
        void onText(Buffer fragment, boolean isFinal);

        /** @param needsReply whether the transport replies with as many bytes */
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
     * @param queuedBytesMax what may wait for the client before {@link #isWriteQueueFull}
     */
    void open(Receiver receiver, int queuedBytesMax);

    /** The address of the client, or of a proxy that is not trusted. */
    String remoteAddress();

    boolean isOpen();

    /** Sends a text; queues it while the client reads slowly. */
    void write(String text);

    /** The same for texts that other clients get as well. */
    void write(TextFrame frame);

    /** The same for the reply to the request with this id. */
    default void write(SharedReply reply, long id) {
        write(reply.textFor(id));
    }

    boolean isWriteQueueFull();

    /** Whether the transport has stopped reading, because the client goes on sending and does not read. */
    boolean isJammed();

    /** Flushes what is written in this turn before what others are sent. */
    void flushFirst();

    /** From now on the connection is among the last that the buffer budget closes. */
    void onLoggedIn();

    /** @param bytes of a request that is under way, for the buffer budget; negative when it has its reply */
    void addRequestBytes(long bytes);

    /** Asks for {@link Receiver#onPong}, if the transport can. */
    void ping();

    /** Stops reading: the client or the network keeps what comes until {@link #resumeReading}. */
    void pauseReading();

    void resumeReading();

    /** Sends what is queued, and then closes the connection with this code. */
    void close(short code, String reason);

    /** Ends the connection now, as a broken network does. */
    void disconnect();
}
