// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.node.ops.Scrape;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the running nodes of a cluster have used and done, together. The difference of two readings is that of the time between them.
 *
 * @param cpuMillis without the compiler of the JVM, which is busy for longer than a workload runs
 * @param commandsByNode that each node has committed as a leader
 * @param elections that a replica won
 * @param busBytes that the nodes sent each other
 * @param busPackets the TCP segments with those bytes
 */
record Usage(
        int nodes,
        double seconds,
        double cpuMillis,
        List<Double> commandsByNode,
        double syncs,
        double elections,
        double busBytes,
        double busPackets) {

    private static final int BALANCED_WITHIN_SECONDS = 30;

    static Usage of(Servers servers) throws IOException {
        return of(servers, servers.pids().size());
    }

    /** @param nodes only so many of the first processes count */
    static Usage of(Servers servers, int nodes) throws IOException {
        double cpuMillis = ProcessStatistics.cpuMillis(servers.pids().subList(0, nodes));
        double seconds = System.nanoTime() / 1e9;
        List<Scrape> scrapes =
                servers.managementPorts().stream().limit(nodes).map(Scrape::of).toList();
        String connections =
                connectionsTo(servers.busPorts().stream().limit(nodes).toList());
        return new Usage(
                nodes,
                seconds,
                cpuMillis,
                scrapes.stream()
                        .map(scrape -> scrape.valueOrZero("rtm_log_commands_total"))
                        .toList(),
                sum(scrapes, "rtm_disk_sync_seconds_count"),
                sum(scrapes, "rtm_leader_changes_total{change=\"gained\"}"),
                sum(connections, "bytes_sent"),
                sum(connections, "data_segs_out"));
    }

    private static double sum(List<Scrape> scrapes, String series) {
        return scrapes.stream()
                .mapToDouble(scrape -> scrape.valueOrZero(series))
                .sum();
    }

    /** What {@code ss} of iproute2 says about the connections to these ports. */
    private static String connectionsTo(List<Integer> ports) throws IOException {
        if (ports.isEmpty()) {
            return "";
        }
        String filter = ports.stream().map(port -> "dport = :" + port).collect(Collectors.joining(" or ", "( ", " )"));
        Process process = new ProcessBuilder("ss", "-tinH", "state", "established", filter).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static double sum(String connections, String field) {
        return Pattern.compile(" " + field + ":(\\d+)")
                .matcher(connections)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    /** Waits until the nodes have spread the leaders among them, so that no later election is one of those. */
    static void awaitBalance(BenchmarkEnvironment stage, Servers servers) throws Exception {
        for (int second = 0; second < BALANCED_WITHIN_SECONDS; second++) {
            List<Scrape> scrapes =
                    servers.managementPorts().stream().map(Scrape::of).toList();
            DoubleSummaryStatistics led = scrapes.stream()
                    .mapToDouble(scrape -> scrape.value("rtm_shards_led"))
                    .summaryStatistics();
            if (scrapes.isEmpty()
                    || (led.getMax() - led.getMin() <= 1 && sum(scrapes, "rtm_shards_without_leader") == 0)) {
                return;
            }
            stage.idle(1);
        }
    }

    Usage since(Usage earlier) {
        return new Usage(
                nodes,
                seconds - earlier.seconds,
                cpuMillis - earlier.cpuMillis,
                IntStream.range(0, commandsByNode.size())
                        .mapToObj(i -> commandsByNode.get(i) - earlier.commandsByNode.get(i))
                        .toList(),
                syncs - earlier.syncs,
                elections - earlier.elections,
                busBytes - earlier.busBytes,
                busPackets - earlier.busPackets);
    }

    double commands() {
        return commandsByNode.stream().reduce(0.0, Double::sum);
    }

    double commandsOfBusiestNode() {
        return commandsByNode.stream().reduce(0.0, Math::max);
    }
}
