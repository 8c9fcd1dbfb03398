// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.net.URI;

/** Opens WebSocket connections to a node. Only tests need to supply their own implementation. */
public interface Transport {
    /** An open connection. Its methods never block or throw; if the connection ends, that is reported to the listener. */
    interface Socket {
        void send(String text);

        void close(int code);
    }

    /** Receives the events of a connection. Its methods may be called on any thread, but never concurrently. */
    interface Listener {
        void onOpen(Socket socket);

        void onText(String text);

        /** Called when the connection has closed or could not be established. May be called more than once. */
        void onClose(int code, String reason);
    }

    void open(URI url, Listener listener);
}
