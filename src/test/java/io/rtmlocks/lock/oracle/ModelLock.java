// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.LockLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A lock. Its grants and waiters are in the lists of the {@link Model}. */
final class ModelLock {
    ChannelKey channel;
    String name;
    int ttlSeconds;

    String creator = "";
    boolean isTemporary;
    long maxHoldSeconds;
    long maxHolders;
    boolean isFixed;
    boolean isModerated;

    /** The order that arrivals and hosts have given to the waits for a moderated lock, including some that have ended. */
    final List<WaiterKey> order = new ArrayList<>();

    long lastToken;

    /** When the lock was last created or set, or lost an owner or a waiter. */
    long usedUtcMillis;

    /** The user whose hold goes on while the timer "remainder" runs. */
    String remainderOf = "";

    @Nullable
    ModelTakeOver takeOver;

    ModelLock(ChannelKey channel, String name, int ttlSeconds) {
        this.channel = channel;
        this.name = name;
        this.ttlSeconds = ttlSeconds;
    }

    LockLimits limits() {
        return new LockLimits(maxHoldSeconds, maxHolders, isFixed, isModerated);
    }
}
