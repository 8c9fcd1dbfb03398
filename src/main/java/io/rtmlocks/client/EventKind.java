// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/** The kinds of events that a subscriber of a channel can get. protocol.md §5 and §6 describe the events. */
public enum EventKind {
    /** Changes of locks; all locks of the channel first. */
    LOCK("withLock"),
    /** The waiters of each lock. */
    QUEUE("withQueue"),
    /** The storage of the channel, at once and after each change. */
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
