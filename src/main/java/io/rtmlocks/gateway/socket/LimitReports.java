// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.micrometer.core.instrument.Counter;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.Meters.Counters;
import io.rtmlocks.telemetry.Metric;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Reports each refusal or delay by a limit, in a metric and in a throttled log line. Thread-safe. */
public final class LimitReports {
    private static final Logger LOG = LoggerFactory.getLogger(LimitReports.class);

    private static final Set<Limit> DELAYING =
            EnumSet.of(Limit.WORK_PER_USER, Limit.WORK_PER_ADDRESS, Limit.BUFFER_BYTES, Limit.LOGIN_QUEUE);

    private final Counters<Limit> refusals;
    private final Map<Limit, Counter> delays = new EnumMap<>(Limit.class);

    // Separate, so that clients without a login cannot crowd out the lines about users.
    private final LogThrottle userLines;
    private final LogThrottle strangerLines;

    LimitReports(Meters meters, LongSupplier monotonicNanos) {
        refusals = meters.counters(Metric.REFUSALS, Limit.class);
        DELAYING.forEach(limit -> delays.put(limit, meters.counter(Metric.DELAYS, Label.lowerCaseName(limit))));
        userLines = new LogThrottle(monotonicNanos);
        strangerLines = new LogThrottle(monotonicNanos);
    }

    /** @param userId null if it is not known */
    public void requestRefused(Limit limit, @Nullable String userId) {
        refusals.increment(limit);
        log(LogEvent.REQUEST_LIMITED, limit, userId, null);
    }

    /**
     * Reports closed sessions that were forgotten early. The log names only the user who had the most, because the others may be harmless.
     *
     * @param userIds one for each session
     */
    public void sessionsForgotten(List<String> userIds) {
        Map<String, Integer> counts = new HashMap<>();
        for (String userId : userIds) {
            refusals.increment(Limit.CLOSED_SESSION_BYTES);
            counts.merge(userId, 1, Integer::sum);
        }
        if (!counts.isEmpty() && userLines.shouldLog(LogEvent.SESSIONS_FORGOTTEN.name())) {
            Map.Entry<String, Integer> most = Collections.max(counts.entrySet(), Map.Entry.comparingByValue());
            LogEvent.SESSIONS_FORGOTTEN.log(
                    LOG, "sessions", userIds.size(), "topUser", most.getKey(), "ofTopUser", most.getValue());
        }
    }

    /** Logs a shard's rejection if it is due to a limit. No metric is incremented here, because the shard has already done that. */
    public void onRejected(Rejection rejection, String userId) {
        Limit limit = Limit.of(rejection);
        if (limit != null) {
            log(LogEvent.REQUEST_LIMITED, limit, userId, null);
        }
    }

    /** @param userId null before a login */
    void connectionRefused(Limit limit, @Nullable String userId, String address) {
        refusals.increment(limit);
        log(LogEvent.CONNECTION_LIMITED, limit, userId, address);
    }

    /** @param userId null before a login */
    public void delayed(Limit limit, @Nullable String userId, String address) {
        Objects.requireNonNull(delays.get(limit)).increment();
        log(LogEvent.CLIENT_DELAYED, limit, userId, address);
    }

    private void log(LogEvent event, Limit limit, @Nullable String userId, @Nullable String address) {
        // These two limits are throttled for all users together. After a failover or on a full node they affect
        // thousands of users, none of whom is the cause.
        String subject =
                limit == Limit.LOGIN_QUEUE || limit == Limit.CONNECTION_MEMORY ? "" : userId == null ? address : userId;
        if (!(userId == null ? strangerLines : userLines).shouldLog(event + " " + limit + " " + subject)) {
            return;
        }
        LoggingEventBuilder line = event.on(LOG).addKeyValue("limit", limit);
        line = limit.setting() == null ? line : line.addKeyValue("setting", limit.setting());
        line = userId == null ? line : line.addKeyValue("user", userId);
        (address == null ? line : line.addKeyValue("from", address)).log();
    }
}
