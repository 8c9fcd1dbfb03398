// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.Metric;
import io.rtmlocks.telemetry.ProcessMetric;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A node under load exports exactly the names, types, labels and help texts of {@link Metric}. */
class MetricsVocabularyTest {
    /** Metrics that exist only after such a garbage collection. */
    private static final Set<String> ONLY_AFTER_GC =
            Set.of("jvm_gc_concurrent_phase_time_seconds", "jvm_gc_pause_seconds");

    private static final Pattern LABELS = Pattern.compile("(\\w+)\\{(.*)}");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\",?");
    private static final String CLIENT_TEXT = "zebra";

    private static RunningNode node;
    private static Scrape metrics;

    @BeforeAll
    static void runWorkload() {
        node = RunningNode.with("limits.acquirePerSecond", "3", "limits.requestBurst", "0");
        TestClient one = node.login(CLIENT_TEXT + "-user");
        TestClient two = node.login("two");
        String channel = CLIENT_TEXT + "-channel";
        two.subscribe();
        for (TestClient each : new TestClient[] {one, two}) {
            each.callSuccessfully(
                    "subscribe", "channel", channel, "withLock", true, "withQueue", true, "withStorage", true);
        }
        one.call("acquireLock", "channel", channel, "lockName", CLIENT_TEXT, "create", true);
        long acquireId = two.send("acquireLock", "channel", channel, "lockName", CLIENT_TEXT, "retry", true);
        two.awaitReplies();
        one.call("setChannelMetadata", "channel", channel, "data", metadata());
        one.call("releaseLock", "channel", channel, "lockName", CLIENT_TEXT);
        two.reply(acquireId);
        for (int i = 0; i < 10; i++) {
            one.call("acquireLock", "channel", channel, "lockName", CLIENT_TEXT);
        }
        one.call(CLIENT_TEXT + "-op", "channel", channel);
        one.call("getLock", "channel", CLIENT_TEXT + "\n{}\"");
        two.close(1000);
        System.gc();
        metrics = Scrape.of(node.node().managementPort());
    }

    private static JsonArray metadata() {
        return new JsonArray().add(new JsonObject().put("key", CLIENT_TEXT).put("value", CLIENT_TEXT));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void namesAndTypes_matchVocabulary() {
        Map<String, String> expected = new TreeMap<>();
        for (Metric metric : Metric.values()) {
            addExpectedTypes(expected, metric.prometheusName(), ProcessMetric.prometheusTypeOf(metric));
        }
        ProcessMetric.documented()
                .forEach(each -> addExpectedTypes(expected, each.prometheusName(), each.prometheusType()));
        Map<String, String> actual = new TreeMap<>(metrics.types());
        for (String each : ONLY_AFTER_GC) {
            if (!actual.containsKey(each)) {
                expected.keySet().removeAll(Set.of(each, each + "_max"));
            }
        }
        assertThat(actual).isEqualTo(expected);
    }

    private static void addExpectedTypes(Map<String, String> expected, String name, String type) {
        expected.put(name, type);
        if (type.equals("histogram") || type.equals("summary")) {
            expected.put(name + "_max", "gauge");
        }
    }

    @Test
    void helpTexts_matchVocabulary() {
        for (Metric metric : Metric.values()) {
            assertThat(metrics.text()).contains("# HELP " + metric.prometheusName() + " " + metric.help() + "\n");
        }
    }

    @Test
    void labelsAndValues_areInVocabulary() {
        Map<String, Metric> metricsByName = new HashMap<>();
        for (Metric metric : Metric.values()) {
            for (String ending : new String[] {"", "_bucket", "_count", "_sum", "_max"}) {
                metricsByName.put(metric.prometheusName() + ending, metric);
            }
        }
        for (String series : metrics.series().keySet()) {
            Matcher labelled = LABELS.matcher(series);
            if (labelled.matches() && series.startsWith("rtm_")) {
                Metric metric = metricsByName.get(labelled.group(1));
                assertThat(metric).as(series).isNotNull();
                assertLabelsAreKnown(series, metric, labelled.group(2));
            }
        }
    }

    private static void assertLabelsAreKnown(String series, Metric metric, String labels) {
        Map<String, Label> known =
                metric.labels().stream().collect(Collectors.toMap(Label::prometheusName, label -> label));
        Matcher label = LABEL.matcher(labels);
        while (label.find()) {
            if (!label.group(1).equals("le")) {
                assertThat(known).as(series).containsKey(label.group(1));
                assertThat(known.get(label.group(1)).allowedValues()).as(series).contains(label.group(2));
            }
        }
    }

    @Test
    void clientText_isInNoMetric() {
        assertThat(metrics.text()).doesNotContain(CLIENT_TEXT);
    }

    @Test
    void seriesCount_isAsDocumented() {
        assertThat(metrics.series()).hasSizeBetween(400, 900);
    }
}
