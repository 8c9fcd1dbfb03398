// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.webhook;

import io.micrometer.core.instrument.Counter;
import io.rtmlocks.support.reload.FileWatcher;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.Metric;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The webhooks with which a node is configured, and their metrics. All its shards share them. Thread-safe. */
public final class Webhooks {

    private static final Logger LOG = LoggerFactory.getLogger(Webhooks.class);
    private static final long BACKOFF_MILLIS_MIN = 1_000;
    private static final long BACKOFF_MILLIS_MAX = 60_000;
    private static final long RETRY_AFTER_MILLIS_MAX = 600_000;

    private final Map<String, WebhookEndpoint> endpoints;
    private final Random random;
    private final LogThrottle throttle;
    private final Counter delivered;
    private final Counter failed;
    private final Counter dropped;

    /** @param endpoints by the name of the webhook */
    public Webhooks(Map<String, WebhookEndpoint> endpoints, Meters meters, NodeClocks clocks) {
        this.endpoints = new TreeMap<>(endpoints);
        this.random = clocks.random();
        this.throttle = new LogThrottle(clocks.nanos());
        this.delivered = meters.counter(Metric.WEBHOOK_DELIVERIES);
        this.failed = meters.counter(Metric.WEBHOOK_FAILURES);
        this.dropped = meters.counter(Metric.WEBHOOK_DROPPED);
    }

    /** Blocks while it reads the files of secrets. */
    public static Webhooks of(List<WebhookTarget> targets, Meters meters) {
        Map<String, WebhookEndpoint> endpoints = new HashMap<>();
        targets.forEach(target ->
                endpoints.put(target.name(), new HttpEndpoint(target, NodeClocks.SYSTEM, HttpEndpoint.TIMEOUT)));
        return new Webhooks(endpoints, meters, NodeClocks.SYSTEM);
    }

    /** Reloads the secrets when their files change. */
    public void watch(FileWatcher watcher) {
        endpoints.values().forEach(endpoint -> endpoint.secretFiles().forEach(watcher::watch));
    }

    /** The deliveries of a shard for one term of its leader. */
    public List<WebhookDelivery> deliveriesOf(WebhookDelivery.Shard shard) {
        return endpoints.entrySet().stream()
                .map(each -> new WebhookDelivery(each.getKey(), each.getValue(), shard, this))
                .toList();
    }

    void onOutcome(String webhook, String messageId, WebhookEndpoint.Outcome outcome) {
        (outcome.isDelivered() ? delivered : failed).increment();
        if (!outcome.isDelivered() && throttle.shouldLog("failed " + webhook)) {
            LogEvent.WEBHOOK_FAILED.log(LOG, "webhook", webhook, "why", outcome.problem(), "id", messageId);
        }
    }

    void onDropped(String webhook, int shard, long count) {
        dropped.increment((double) count);
        if (throttle.shouldLog("dropped " + webhook)) {
            LogEvent.WEBHOOK_EVENTS_DROPPED.log(LOG, "webhook", webhook, "shard", shard);
        }
    }

    /**
     * The delay before the next attempt: exponential backoff with jitter, or the receiver's Retry-After if that is longer.
     *
     * @param earlierFailures the number of consecutive failures before this one
     */
    long backoffMillis(int earlierFailures, WebhookEndpoint.Outcome outcome) {
        long millis = Math.min(BACKOFF_MILLIS_MAX, BACKOFF_MILLIS_MIN << Math.min(earlierFailures, Integer.SIZE));
        return Math.max(
                millis - random.nextLong(millis / 2), Math.min(outcome.retryAfterMillis(), RETRY_AFTER_MILLIS_MAX));
    }
}
