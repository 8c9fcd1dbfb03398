// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Revocation;

/** The notice ends with the timer "notice" of the lock. */
record ModelTakeOver(WaiterKey caller, Revocation revocation, boolean isOwn) {}
