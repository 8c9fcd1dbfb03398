// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why clients were refused, so that an operator can answer their users. Thread-safe. */
public final class ClientRefusalLog {

    private static final Logger LOG = LoggerFactory.getLogger(ClientRefusalLog.class);

    private final LogThrottle throttle;

    ClientRefusalLog(LongSupplier monotonicNanos) {
        this.throttle = new LogThrottle(monotonicNanos);
    }

    public void loginRefused(String userId, String address, String reason) {
        if (throttle.shouldLog("login " + address + userId + reason)) {
            LogEvent.LOGIN_REFUSED.log(LOG, "user", userId, "from", address, "why", reason);
        }
    }

    void originRefused(String origin, String host, String address) {
        if (throttle.shouldLog("origin " + address + origin)) {
            LogEvent.ORIGIN_REFUSED.log(LOG, "origin", origin, "host", host, "from", address);
        }
    }

    void noWebSocket(String address) {
        if (throttle.shouldLog("plain " + address)) {
            LogEvent.NO_WEBSOCKET.log(LOG, "from", address);
        }
    }
}
