// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import io.netty.handler.codec.http.HttpRequest;

/** Can delay the HTTP requests of one TCP connection, and is told when the buffer budget affects it. Called on its event loop. */
public interface ConnectionGuard {

    /** A guard that delays no request and reports nothing. */
    ConnectionGuard NONE = new ConnectionGuard() {};

    /** @return how long the request must wait before it is checked again; 0 if it may begin now */
    default long delayMillis(HttpRequest head) {
        return 0;
    }

    /**
     * Called when the response to an unauthenticated request has ended.
     *
     * @param cost in units of {@link Cost}
     */
    default void chargeFloodLimit(int cost) {}

    /** Runs the decoding of a large chunk of input from a connection without a login, now or in a later turn of the event loop. */
    default void decodeInTurn(Runnable decoding) {
        decoding.run();
    }

    /** Called when reading from the connection is paused because the {@link BufferBudget} is tight. */
    default void onStoppedForBudget() {}

    /** The {@link BufferBudget} is about to close the connection. */
    default void onEvicted() {}
}
