// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.handler.codec.http.HttpRequest;
import io.rtmlocks.gateway.budget.ConnectionGuard;
import io.rtmlocks.gateway.budget.FloodLimit;
import io.rtmlocks.telemetry.Limit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Charges the unauthenticated requests of a TCP connection to the address of their client, and reports when a limit delays or closes the
 * connection.
 */
final class HttpGuard implements ConnectionGuard {

    private final String peer;
    private final NodeLimits limits;
    private final LimitReports reports;
    private final LongSupplier monotonicMillis;
    private final FloodLimit floodLimit;
    private final Consumer<Runnable> decodingTurns;

    /** The client of the latest request. A proxy sends the requests of many clients on one connection. */
    private String client;

    /**
     * Whether the latest request is a trusted proxy's own health check, which is exempt from the flood limit. If a flood could delay the
     * check, the proxy would take the node out of service for everybody.
     */
    private boolean isProxyCheck;

    HttpGuard(
            String peer,
            NodeLimits limits,
            LimitReports reports,
            Consumer<Runnable> decodingTurns,
            LongSupplier monotonicMillis) {
        this.peer = peer;
        this.limits = limits;
        this.reports = reports;
        this.monotonicMillis = monotonicMillis;
        this.floodLimit = new FloodLimit(monotonicMillis.getAsLong());
        this.decodingTurns = decodingTurns;
        this.client = peer;
    }

    @Override
    public void decodeInTurn(Runnable decoding) {
        decodingTurns.accept(decoding);
    }

    @Override
    public long delayMillis(HttpRequest head) {
        client = limits.proxies().clientOf(peer, head.headers()::getAll);
        isProxyCheck = head.uri().startsWith("/health/")
                && client.equals(peer)
                && limits.proxies().contains(peer);
        long delayMillis = isProxyCheck
                ? 0
                : floodLimit.delayMillis(limits.accounts().floodLimitOf(client), monotonicMillis.getAsLong());
        if (delayMillis > 0) {
            reports.delayed(Limit.WORK_PER_ADDRESS, null, client);
        }
        return delayMillis;
    }

    @Override
    public void chargeFloodLimit(int cost) {
        if (!isProxyCheck) {
            floodLimit.charge(cost, limits.accounts().floodLimitOf(client), monotonicMillis.getAsLong());
        }
    }

    @Override
    public void onStoppedForBudget() {
        reports.delayed(Limit.BUFFER_BYTES, null, client);
    }

    @Override
    public void onEvicted() {
        reports.connectionRefused(Limit.BUFFER_BYTES, null, client);
    }
}
