// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.config.Config;
import io.rtmlocks.config.HeapShares;
import io.rtmlocks.gateway.budget.Accounts;
import io.rtmlocks.gateway.budget.BufferBudget;
import io.rtmlocks.memory.ConnectionMemory;
import io.rtmlocks.support.time.NodeClocks;
import java.util.function.LongSupplier;

/** The limits and their counters that all gateways of a node share. */
public record NodeLimits(
        ConnectionLimits connections,
        ConnectionMemory memory,
        Accounts accounts,
        BufferBudget buffers,
        TrustedProxies proxies) {

    /** The buffer budget has room for at least this many frames of the maximum size, however large {@code http.frameBytesMax} is. */
    private static final long FRAMES_IN_BUDGET_MIN = 8;

    /** @param connectionsMax the maximum number of client connections of the whole node */
    public static NodeLimits of(Config config, int connectionsMax, ConnectionMemory memory, NodeClocks clocks) {
        LongSupplier monotonicMillis = clocks::monotonicMillis;
        long bufferBytes = Math.max(
                config.limits().bufferBytes(),
                FRAMES_IN_BUDGET_MIN * config.http().frameBytesMax());
        TrustedProxies proxies = new TrustedProxies(config.http().trustedProxies());
        memory.setShareBytes(
                (long) Math.max(connectionsMax, HeapShares.current().connections()) * HeapShares.CONNECTION_BYTES);
        return new NodeLimits(
                new ConnectionLimits(config.limits(), connectionsMax, proxies::contains, monotonicMillis.getAsLong()),
                memory,
                new Accounts(config.limits(), monotonicMillis),
                new BufferBudget(bufferBytes, monotonicMillis),
                proxies);
    }
}
