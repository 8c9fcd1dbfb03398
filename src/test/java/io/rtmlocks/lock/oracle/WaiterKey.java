// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

/** Identifies a wait, whose {@link ModelWaiter} is replaced when it changes. */
record WaiterKey(ModelSession session, long requestId) {}
