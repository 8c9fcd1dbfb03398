// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.netty.handler.codec.http.HttpRequest;

/** Decides when the HTTP requests of one TCP connection wait, and learns what the budget does to it. Called on its event loop. */
public interface ConnectionGuard {

    /** Slows nothing down, and reports nothing. */
    ConnectionGuard NONE = new ConnectionGuard() {};

    /** @return for how long this request waits before the question is asked again; 0 if it begins now */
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
