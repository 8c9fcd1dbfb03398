// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.netty.handler.codec.http.HttpRequest;

/** Can delay the HTTP requests of one TCP connection, and is told when the buffer budget affects it. Called on its event loop. */
public interface ConnectionGuard {

    /** Slows nothing down, and reports nothing. */
    ConnectionGuard NONE = new ConnectionGuard() {};

    /** @return how long the request must wait before it is checked again; 0 if it may begin now */
    default long delayMillis(HttpRequest head) {
        return 0;
    }

    /**
     * The latest request has been answered, and was unauthenticated.
     *
     * @param cost in units of {@link Cost}
     */
    default void chargeFloodLimit(int cost) {}

    /** The {@link BufferBudget} is tight, so the connection is not read. */
    default void onStoppedForBudget() {}

    /** The {@link BufferBudget} is about to close the connection. */
    default void onEvicted() {}
}
