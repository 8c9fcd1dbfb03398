// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

/** A timer for {@code dueMillis}; its {@code subject} is a lock, a holder, the key of a waiter, or a session. */
record Timer(long dueMillis, long serial, String kind, Object subject) {}
