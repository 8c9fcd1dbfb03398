// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.lock.model.Operation;
import java.util.function.LongSupplier;

/**
 * The rate limits of one session: one for acquires, and one for all other lock operations. Confined to one thread.
 *
 * <p>They apply in addition to the user's {@link Allowance}, so that one tab that polls cannot use up the allowance of the others.
 */
public final class RequestRates {

    private final RateLimit acquires;
    private final RateLimit others;
    private final LongSupplier monotonicMillis;

    public RequestRates(GatewayLimits limits, LongSupplier monotonicMillis) {
        long nowMillis = monotonicMillis.getAsLong();
        this.acquires = new RateLimit(limits.acquirePerSecond(), limits.requestBurst(), nowMillis);
        this.others = new RateLimit(limits.opsPerSecond(), limits.requestBurst(), nowMillis);
        this.monotonicMillis = monotonicMillis;
    }

    /**
     * Counts a request if it is within its rate limit.
     *
     * @return 0 if the request is allowed; otherwise the time to wait before a retry
     */
    public long draw(Operation operation, int locks) {
        if (!operation.isLock()) {
            return 0;
        }
        RateLimit limit = operation == Operation.ACQUIRE_LOCK ? acquires : others;
        long nowMillis = monotonicMillis.getAsLong();
        return limit.allows(locks, nowMillis) ? 0 : limit.waitMillis(nowMillis);
    }
}
