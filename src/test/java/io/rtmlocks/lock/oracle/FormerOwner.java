// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.LockEvent;
import org.jspecify.annotations.Nullable;

/** Who has lost a lock in this command, and why. */
record FormerOwner(@Nullable String userId, LockEvent.@Nullable Cause cause) {
    static final FormerOwner NONE = new FormerOwner(null, null);
}
