// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** The kinds of event of a channel; a subscription chooses among them. */
public enum EventKind {
    LOCK,
    STORAGE,
    QUEUE
}
