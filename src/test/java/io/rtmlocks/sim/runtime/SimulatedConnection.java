// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

/** The client's end of its connection to a gateway. Frames arrive in order until the connection breaks. */
public interface SimulatedConnection {

    int DELAY_MILLIS_MAX = 20;
    int ABNORMAL_CLOSURE = 1006;

    /** Receives the events of the client's end. */
    interface ClientHandler {
        /** The server has written a frame, which arrives later or never. */
        void onFrameSent(String text);

        void onText(String text);

        void onClose(int code);
    }

    void send(String text);

    /** Closes with a code. The server gets it if the connection works. */
    void close(int code);

    /** Drops everything from now on without closing. */
    void blackhole();

    /** Breaks the connection. The client notices, and so does the server of a WebSocket. */
    void disconnect();

    /** Frames pile up while the client does not read. */
    void setReading(boolean shouldRead);

    boolean isClientReading();

    boolean isConnectedTo(SimulatedProcess process);
}
