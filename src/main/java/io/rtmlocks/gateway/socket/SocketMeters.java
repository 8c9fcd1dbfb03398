// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.micrometer.core.instrument.Counter;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.Metric;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Counts connections and frames, and has the reports about refused clients. The gateways of a node share it. Thread-safe. */
public final class SocketMeters {

    private final Counter connectionsOpened;
    private final Map<Short, Counter> connectionsClosed = new HashMap<>();
    private final Counter connectionsClosedByPeer;
    private final Counter framesIn;
    private final Counter framesOut;
    private final Counter bytesIn;
    private final Counter bytesOut;
    private final Counter slowConsumersClosed;
    private final LimitReports limits;
    private final ClientRefusalLog refusalLog;

    public SocketMeters(Meters meters, LongSupplier monotonicNanos) {
        refusalLog = new ClientRefusalLog(monotonicNanos);
        connectionsOpened = meters.counter(Metric.CONNECTIONS_OPENED);
        for (String code : Label.CLOSE_CODE.allowedValues()) {
            if (!code.equals(Label.PEER)) {
                connectionsClosed.put(Short.valueOf(code), meters.counter(Metric.CONNECTIONS_CLOSED, code));
            }
        }
        connectionsClosedByPeer = meters.counter(Metric.CONNECTIONS_CLOSED, Label.PEER);
        framesIn = meters.counter(Metric.FRAMES, Label.IN);
        framesOut = meters.counter(Metric.FRAMES, Label.OUT);
        bytesIn = meters.counter(Metric.FRAME_BYTES, Label.IN);
        bytesOut = meters.counter(Metric.FRAME_BYTES, Label.OUT);
        slowConsumersClosed = meters.counter(Metric.SLOW_CONSUMER_CUTS);
        limits = new LimitReports(meters, monotonicNanos);
    }

    public ClientRefusalLog refusalLog() {
        return refusalLog;
    }

    void connectionOpened() {
        connectionsOpened.increment();
    }

    /** The gateway closed a connection. */
    void connectionClosed(short code) {
        connectionsClosed.getOrDefault(code, connectionsClosedByPeer).increment();
    }

    /** A connection ended, though the gateway did not close it. */
    void connectionClosedByPeer() {
        connectionsClosedByPeer.increment();
    }

    void frameIn(int bytes) {
        framesIn.increment();
        bytesIn.increment(bytes);
    }

    void framesOut(int frames, int bytes) {
        framesOut.increment(frames);
        bytesOut.increment(bytes);
    }

    public LimitReports limits() {
        return limits;
    }

    /** Reports that a limit has refused a connection that has not logged in. */
    void limitExceeded(Limit limit, String address) {
        limits.connectionRefused(limit, null, address);
    }

    void slowConsumerClosed() {
        slowConsumersClosed.increment();
    }
}
