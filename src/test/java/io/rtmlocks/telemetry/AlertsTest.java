// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The dashboard and the alerts use only existing metrics and labels, and every alert is documented. */
class AlertsTest {
    private static final Pattern NAME = Pattern.compile("\\b(?:rtm|jvm|process|system)_\\w+");
    private static final Pattern SELECTOR = Pattern.compile("(\\w+)\\{([^}]*)}");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)\\s*(?:=~|!~|!=|=)\\s*\"([^\"]*)\"");
    private static final List<String> PROMETHEUS_LABELS = List.of("job", "instance", "area");

    @Test
    void everyAlert_usesExistingMetricsAndLabels() throws IOException {
        for (Map<String, Object> rule : rules()) {
            String expr = (String) rule.get("expr");
            assertThat(unknownNames(expr)).as("%s: %s", rule.get("alert"), expr).isEmpty();
            assertThat(expr.contains("up{") || NAME.matcher(expr).find()).isTrue();
        }
    }

    @Test
    void everyAlert_hasUniqueNameAndKnownSeverity() throws IOException {
        assertThat(alertNames()).isNotEmpty().doesNotHaveDuplicates();
        assertThat(rules())
                .allSatisfy(rule -> assertThat(((Map<?, ?>) rule.get("labels")).get("severity"))
                        .isIn("page", "ticket"));
    }

    @Test
    void noAlert_firesForOtherApps() throws IOException {
        assertThat(rules()).allSatisfy(rule -> assertOnlyOfNodes((String) rule.get("expr")));
    }

    @Test
    void everyAlert_hasARemedy_andLinksToAnEntryOfTheRunbookThatNamesIt() throws IOException {
        Map<String, String> entries = new HashMap<>();
        for (String entry :
                Files.readString(Path.of("src/docs/operating/runbook.md")).split("\n## ")) {
            String title = entry.lines().findFirst().orElseThrow().toLowerCase(Locale.ROOT);
            entries.put(
                    "manual/operating/runbook.md#"
                            + title.replaceAll("[^a-z ]", "").replace(' ', '-'),
                    entry);
        }

        assertThat(rules()).allSatisfy(rule -> {
            Map<?, ?> annotations = (Map<?, ?>) rule.get("annotations");
            assertThat((String) annotations.get("description")).isNotBlank();
            assertThat(entries.get((String) annotations.get("runbook_url"))).contains("`" + rule.get("alert") + "`");
        });
        assertThat(Pattern.compile("`(Rtm\\w+)`")
                        .matcher(String.join("", entries.values()))
                        .results())
                .extracting(name -> name.group(1))
                .isSubsetOf(alertNames());
    }

    @Test
    void everyPanel_usesExistingMetricsAndLabels() throws IOException {
        JsonObject dashboard = new JsonObject(Files.readString(Path.of("conf/grafana-dashboard.json")));
        assertThat(dashboard.getString("title")).isNotBlank();
        assertThat(dashboard.getInteger("schemaVersion")).isPositive();
        List<String> expressions = new ArrayList<>();
        List<Integer> ids = new ArrayList<>();
        for (Object each : dashboard.getJsonArray("panels")) {
            JsonObject panel = (JsonObject) each;
            ids.add(panel.getInteger("id"));
            assertThat(panel.getJsonObject("gridPos").fieldNames()).containsExactlyInAnyOrder("h", "w", "x", "y");
            if (!panel.getString("type").equals("row")) {
                assertThat(panel.getJsonArray("targets")).isNotEmpty();
                panel.getJsonArray("targets").forEach(target -> {
                    String expr = ((JsonObject) target).getString("expr");
                    assertThat(unknownNames(expr))
                            .as("%s: %s", panel.getString("title"), expr)
                            .isEmpty();
                    assertOnlyOfNodes(expr);
                    expressions.add(expr);
                });
            }
        }
        assertThat(ids).doesNotHaveDuplicates();
        String allExpressions = String.join("\n", expressions);
        assertThat(Stream.of(Metric.values())
                        .map(Metric::prometheusName)
                        .filter(name -> !allExpressions.contains(name)))
                .as("metrics on no panel")
                .isEmpty();
    }

    /** Other apps in the same Prometheus export the metrics of the JVM and of the process under the same names. */
    private static void assertOnlyOfNodes(String expr) {
        if (expr.contains("jvm_") || expr.contains("process_")) {
            assertThat(expr.strip()).containsPattern("and on \\((job, )?instance\\) rtm_ready$");
        }
    }

    @Test
    void unknownMetricOrLabel_isFound() {
        assertThat(unknownNames("rtm_nodez > 0")).containsExactly("rtm_nodez");
        assertThat(unknownNames("rate(rtm_frames_total_sum[5m])")).containsExactly("rtm_frames_total_sum");
        assertThat(unknownNames("rtm_refusals_total{limit=\"connection\"}")).containsExactly("limit=connection");
        assertThat(unknownNames("rtm_refusals_total{result=\"new\"}")).containsExactly("result=new");
        assertThat(unknownNames("rate(rtm_command_seconds_bucket{op=\"getLock\",instance=~\"$instance\"}[5m])"))
                .isEmpty();
    }

    /** The metrics, labels and label values in a query that no node exports. */
    private static List<String> unknownNames(String expr) {
        Map<String, List<Label>> exported = exportedMetrics();
        List<String> unknown = new ArrayList<>(NAME.matcher(expr)
                .results()
                .map(MatchResult::group)
                .filter(name -> !exported.containsKey(name))
                .toList());
        Matcher selector = SELECTOR.matcher(expr);
        while (selector.find()) {
            List<Label> labels = exported.getOrDefault(selector.group(1), List.of());
            MATCHER.matcher(selector.group(2)).results().forEach(each -> {
                if (!PROMETHEUS_LABELS.contains(each.group(1)) && !isKnown(labels, each.group(1), each.group(2))) {
                    unknown.add(each.group(1) + "=" + each.group(2));
                }
            });
        }
        return unknown;
    }

    private static boolean isKnown(List<Label> labels, String name, String values) {
        return labels.stream()
                .filter(label -> label.prometheusName().equals(name))
                .anyMatch(label -> label.allowedValues().containsAll(List.of(values.split("\\|"))));
    }

    /** Every exported name, with its labels. */
    private static Map<String, List<Label>> exportedMetrics() {
        Map<String, List<Label>> exported = new HashMap<>();
        for (Metric metric : Metric.values()) {
            if (ProcessMetric.prometheusTypeOf(metric).equals("histogram")) {
                Stream.of("_bucket", "_count", "_sum", "_max")
                        .forEach(suffix -> exported.put(metric.prometheusName() + suffix, metric.labels()));
            } else {
                exported.put(metric.prometheusName(), metric.labels());
            }
        }
        for (ProcessMetric each : ProcessMetric.documented()) {
            if (each.prometheusType().equals("summary")) {
                Stream.of("_count", "_sum", "_max")
                        .forEach(suffix -> exported.put(each.prometheusName() + suffix, List.of()));
            } else {
                exported.put(each.prometheusName(), List.of());
            }
        }
        return exported;
    }

    private static List<String> alertNames() throws IOException {
        return rules().stream().map(rule -> (String) rule.get("alert")).toList();
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> rules() throws IOException {
        Map<String, Object> file = new Yaml(new SafeConstructor(new LoaderOptions()))
                .load(Files.readString(Path.of("conf/prometheus-alerts.yml")));
        return ((List<Map<String, Object>>) file.get("groups"))
                .stream()
                        .flatMap(group -> ((List<Map<String, Object>>) group.get("rules")).stream())
                        .toList();
    }
}
