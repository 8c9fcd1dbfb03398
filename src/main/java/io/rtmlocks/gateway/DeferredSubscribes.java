// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.lock.model.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The {@code subscribe} frames that follow a login during an {@link OwnerRush}. They wait unprocessed, as if the network had delayed them.
 * Any other request of the connection ends the wait, so requests keep their order and nothing that keeps or frees a lock is delayed.
 */
final class DeferredSubscribes {

    /** The frames are outside the buffer budget. */
    private static final int LENGTH_MAX = 2_048;

    private final List<String> texts = new ArrayList<>();
    private final Consumer<String> handler;
    private int length;
    private boolean isOver;

    /** @param handler processes a frame that has waited */
    DeferredSubscribes(Consumer<String> handler) {
        this.handler = handler;
    }

    /** @return whether the frame has to wait; otherwise the caller processes it now */
    boolean defers(Operation operation, String text) {
        if (isOver || operation == Operation.HEARTBEAT) {
            return false;
        }
        length += text.length();
        if (operation == Operation.SUBSCRIBE && length <= LENGTH_MAX) {
            texts.add(text);
            return true;
        }
        release();
        return false;
    }

    /** Processes the frames that are waiting, and defers no further ones. */
    void release() {
        isOver = true;
        texts.forEach(handler);
        texts.clear();
    }
}
