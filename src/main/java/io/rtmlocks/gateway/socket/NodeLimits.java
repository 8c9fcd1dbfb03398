// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.budget.Allowances;
import io.rtmlocks.budget.BufferBudget;
import io.rtmlocks.config.Config;
import io.rtmlocks.time.NodeClocks;
import java.util.function.LongSupplier;

/**
 * What the limits count for a whole node. Its gateways share it.
 *
 * @param nanos the clock by which the time for reading is measured
 */
public record NodeLimits(
        ConnectionLimits connections, Allowances allowances, BufferBudget buffers, LongSupplier nanos) {

    /** The budget has room for a few of the largest messages, however large those are set. */
    private static final long FRAMES_IN_BUDGET_MIN = 8;

    /** @param connectionsMax see {@link ConnectionLimits} */
    public static NodeLimits of(Config config, int connectionsMax, NodeClocks clocks) {
        LongSupplier monotonicMillis = clocks::monotonicMillis;
        long bufferBytes = Math.max(
                config.limits().bufferBytes(),
                FRAMES_IN_BUDGET_MIN * config.http().frameBytesMax());
        return new NodeLimits(
                new ConnectionLimits(config.limits(), connectionsMax, monotonicMillis.getAsLong()),
                new Allowances(config.limits(), monotonicMillis),
                new BufferBudget(bufferBytes, monotonicMillis),
                clocks.nanos());
    }
}
