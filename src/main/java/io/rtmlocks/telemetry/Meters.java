// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Creates the meters of each {@link Metric}. Callers keep the meter, because a lookup costs more than an increment.
 *
 * <p>Label values are arguments in the order of the metric's labels. A value that {@link Label} does not allow is an error.
 */
public final class Meters {

    private static final Duration[] SHORT_BUCKETS = micros(
            100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000,
            5_000_000);
    private static final Duration[] LONG_BUCKETS = micros(
            10_000, 100_000, 1_000_000, 5_000_000, 15_000_000, 60_000_000, 300_000_000, 900_000_000, 3_600_000_000L);

    private final MeterRegistry registry;

    public Meters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Meters that nobody reads, for tests. */
    public static Meters unexported() {
        return new Meters(new SimpleMeterRegistry());
    }

    public Counter counter(Metric metric, String... labelValues) {
        return Counter.builder(metric.prometheusName())
                .tags(tags(metric, labelValues))
                .description(metric.help())
                .register(registry);
    }

    /** @param type the enum whose constants, in lower case, are the values of the metric's only label */
    public <E extends Enum<E>> Counters<E> counters(Metric metric, Class<E> type) {
        return new Counters<>(this, metric, type);
    }

    public Timer histogram(Metric metric, String... labelValues) {
        return Timer.builder(metric.prometheusName())
                .tags(tags(metric, labelValues))
                .description(metric.help())
                .serviceLevelObjectives(metric.kind() == Metric.Kind.HISTOGRAM ? SHORT_BUCKETS : LONG_BUCKETS)
                .register(registry);
    }

    /**
     * Registers a gauge, or a counter whose total a component keeps.
     *
     * @param value called at each scrape, on a worker thread
     */
    public void observe(Metric metric, LongSupplier value, String... labelValues) {
        // Micrometer holds only a weak reference to the observed object. Pass the registry, which is not collected
        // while in use.
        if (metric.kind() == Metric.Kind.COUNTER) {
            FunctionCounter.builder(metric.prometheusName(), registry, _ -> value.getAsLong())
                    .tags(tags(metric, labelValues))
                    .description(metric.help())
                    .register(registry);
        } else {
            Gauge.builder(metric.prometheusName(), registry, _ -> value.getAsLong())
                    .tags(tags(metric, labelValues))
                    .description(metric.help())
                    .register(registry);
        }
    }

    private static List<Tag> tags(Metric metric, String... labelValues) {
        if (labelValues.length != metric.labels().size()) {
            throw new IllegalArgumentException(metric + " has the labels " + metric.labels());
        }
        List<Tag> tags = new ArrayList<>();
        for (int i = 0; i < labelValues.length; i++) {
            Label label = metric.labels().get(i);
            if (!label.allowedValues().contains(labelValues[i])) {
                throw new IllegalArgumentException(label + " of " + metric + " cannot be " + labelValues[i]);
            }
            tags.add(Tag.of(label.prometheusName(), labelValues[i]));
        }
        return tags;
    }

    private static Duration[] micros(long... micros) {
        return Arrays.stream(micros)
                .mapToObj(each -> Duration.of(each, ChronoUnit.MICROS))
                .toArray(Duration[]::new);
    }

    /** The counters of a metric with one label: one for each constant of an enum. */
    public static final class Counters<E extends Enum<E>> {

        private final Map<E, Counter> counters;

        Counters(Meters meters, Metric metric, Class<E> type) {
            counters = new EnumMap<>(type);
            for (E each : type.getEnumConstants()) {
                counters.put(each, meters.counter(metric, Label.lowerCaseName(each)));
            }
        }

        public void increment(E constant) {
            increment(constant, 1);
        }

        public void increment(E constant, int amount) {
            Objects.requireNonNull(counters.get(constant)).increment(amount);
        }
    }
}
