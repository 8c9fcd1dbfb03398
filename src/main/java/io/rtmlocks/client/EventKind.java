// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/**
 * The kinds of events that a subscriber to a channel can receive. The events are described in the protocol reference, which starts at
 * {@code src/docs/protocol/README.md}.
 */
public enum EventKind {
    /** A snapshot of all locks in the channel, followed by each change. */
    LOCK("withLock"),
    /** Changes to the queue of each lock. */
    QUEUE("withQueue"),
    /** The contents of the channel's storage, on subscribing and after each change. */
    STORAGE("withStorage");

    private final String option;

    EventKind(String option) {
        this.option = option;
    }

    /** The field of {@code subscribe} that asks for these events. */
    String option() {
        return option;
    }

    /** The kind of an event of a channel. */
    static EventKind of(Frame event) {
        if (event.text("event").equals("storage")) {
            return STORAGE;
        }
        return event.text("eventType").equals("QUEUE") ? QUEUE : LOCK;
    }
}
