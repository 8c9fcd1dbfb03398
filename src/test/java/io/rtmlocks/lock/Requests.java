// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests with ordinary values, for tests to which only few of them matter. */
public final class Requests {

    /** The terms of a request without any options. */
    public static final GrantTerms DEFAULT_TERMS = new GrantTerms(false, 0, false, 0, 0, null, false, null, null);

    private Requests() {}

    /** Makes the lock if it does not exist. */
    public static Request.AcquireLock acquire(ChannelKey channel, String lockName) {
        return acquire(channel, lockName, false, 0);
    }

    /** @param retry wait while the lock is busy, and be told the position */
    public static Request.AcquireLock acquire(ChannelKey channel, String lockName, boolean retry, long ttlSeconds) {
        return new Request.AcquireLock(
                channel,
                lockName,
                List.of(),
                DEFAULT_TERMS,
                new Request.WaitTerms(retry, 0, retry),
                new Request.NewLock(true, ttlSeconds, 0),
                null);
    }

    /** @param takeOver null to leave the lock to its owner */
    public static Request.AcquireLock acquireExisting(
            ChannelKey channel, String lockName, Request.@Nullable TakeOverTerms takeOver) {
        return new Request.AcquireLock(
                channel,
                lockName,
                List.of(),
                DEFAULT_TERMS,
                new Request.WaitTerms(false, 0, false),
                new Request.NewLock(false, 0, 0),
                takeOver);
    }

    public static Request.ReleaseLock release(ChannelKey channel, String lockName) {
        return new Request.ReleaseLock(channel, lockName, 0, List.of(), "", false, 0);
    }

    public static Request.RevokeLock revoke(ChannelKey channel, String lockName) {
        return new Request.RevokeLock(channel, lockName, null, new Revocation("", ""), 0);
    }
}
