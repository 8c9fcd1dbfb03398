// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.rtmlocks.gateway.socket.LimitReports;
import io.rtmlocks.lock.model.EventKind;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.Label.LoginResult;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.Meters.Counters;
import io.rtmlocks.telemetry.Metric;
import io.rtmlocks.wire.ErrorCode;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts requests, logins and events. Looks each counter up once. */
public final class GatewayMeters {

    private final Meters meters;
    private final LongSupplier nowNanos;
    private final Counter snapshotsRenewed;
    private final Counter channelReads;
    private final Counter fellBehind;
    private final Timer deliveryLatency;
    private final Map<Operation, Timer> latencies = new EnumMap<>(Operation.class);
    private final Counters<LoginResult> logins;
    private final LimitReports limits;
    private final Counters<EventKind> eventsDelivered;

    // These counters are created on first use, because most errors never occur.
    private final Map<Operation, Counter> successes = new EnumMap<>(Operation.class);
    private final Map<Failure, Counter> failures = new HashMap<>();

    private record Failure(String op, ErrorCode error) {}

    /** @param nowNanos the monotonic clock that the shards of this node use as well */
    public GatewayMeters(Meters meters, LimitReports limits, LongSupplier nowNanos) {
        this.limits = limits;
        this.meters = meters;
        this.nowNanos = nowNanos;
        snapshotsRenewed = meters.counter(Metric.SNAPSHOTS_RENEWED);
        channelReads = meters.counter(Metric.CHANNEL_READS);
        fellBehind = meters.counter(Metric.FELL_BEHIND);
        deliveryLatency = meters.histogram(Metric.EVENT_DELIVERY_SECONDS);
        for (Operation operation : EnumSet.complementOf(EnumSet.range(Operation.LOGIN, Operation.HEARTBEAT))) {
            latencies.put(operation, meters.histogram(Metric.COMMAND_SECONDS, operation.op()));
        }
        logins = meters.counters(Metric.LOGINS, LoginResult.class);
        eventsDelivered = meters.counters(Metric.EVENTS_DELIVERED, EventKind.class);
    }

    /** The present time, for measuring durations. */
    public long nowNanos() {
        return nowNanos.getAsLong();
    }

    /**
     * A request got its reply.
     *
     * @param operation null when the frame had none
     * @param error null for success
     */
    public void countReply(@Nullable Operation operation, @Nullable ErrorCode error) {
        if (error == null) {
            successes.computeIfAbsent(operation, this::newCounter).increment();
        } else {
            Failure failure = new Failure(operation == null ? Label.NONE : operation.op(), error);
            failures.computeIfAbsent(failure, this::newCounter).increment();
        }
    }

    private Counter newCounter(Operation operation) {
        return meters.counter(Metric.COMMANDS, operation.op(), Label.SUCCESS);
    }

    private Counter newCounter(Failure failure) {
        return meters.counter(Metric.COMMANDS, failure.op, String.valueOf(failure.error.number()));
    }

    /** A shard replied to a request that does not wait for a lock. */
    public void recordLatency(Operation operation, long elapsedNanos) {
        Objects.requireNonNull(latencies.get(operation)).record(elapsedNanos, TimeUnit.NANOSECONDS);
    }

    public void login(LoginResult result) {
        logins.increment(result);
    }

    public LimitReports limits() {
        return limits;
    }

    public void fellBehind() {
        fellBehind.increment();
    }

    public void snapshotRenewed() {
        snapshotsRenewed.increment();
    }

    public void channelRead() {
        channelReads.increment();
    }

    public void eventsDelivered(EventKind kind, int count) {
        eventsDelivered.increment(kind, count);
    }

    /** @param elapsedNanos from the commit until the last client was sent its event */
    public void recordDeliveryLatency(long elapsedNanos) {
        deliveryLatency.record(elapsedNanos, TimeUnit.NANOSECONDS);
    }
}
