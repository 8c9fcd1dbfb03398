// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.cli.Commands;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.node.ops.Scrape;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of the operating pages, one after another in a seeded order, on one cluster of real processes under load. Each meets
 * whatever the earlier ones have left behind.
 */
@Tag(Tags.PROCESS)
class ProceduresSuite {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int TTL_MAX_SECONDS = 30;
    private static final String SECRET = "RTM_CLUSTER_SECRET";
    private static final String SECRET_ALSO = "RTM_CLUSTER_SECRET_ALSO";

    private enum Procedure {
        GROW,
        SHRINK,
        REPLACE,
        LOSE_TWO_DISKS,
        RESTORE,
        ROTATE_SECRET
    }

    private final List<Integer> nodes = new CopyOnWriteArrayList<>();

    /** Those with which a new node starts. */
    private final Map<String, String> settings = new HashMap<>();

    private Path directory;
    private Random random;
    private ProcessCluster cluster;
    private FencedCounters load;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void proceduresInAnyOrder_clusterHealsAndKeepsItsData(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path parent) {
        Seeds.ONE.forEach(seed -> {
            directory = Files.createDirectory(parent.resolve("seed" + seed));
            random = new Random(new SplittableRandom(seed).nextLong());
            nodes.clear();
            nodes.addAll(List.of(0, 1, 2));
            settings.clear();
            settings.putAll(Map.of(
                    "RTM_DATA_DIR",
                    directory.resolve("data").toString(),
                    "RTM_LOCK_TTL_MAX_SECONDS",
                    "" + TTL_MAX_SECONDS,
                    "RTM_LIMITS_ACQUIRE_PER_SECOND",
                    "0",
                    "RTM_LIMITS_OPS_PER_SECOND",
                    "0",
                    SECRET,
                    UUID.randomUUID().toString()));
            try (ProcessCluster started = new ProcessCluster(nodes.size(), directory, settings);
                    FencedCounters counters = new FencedCounters(user ->
                            started.login(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())), user))) {
                cluster = started;
                load = counters;
                runAll();
            }
        });
    }

    private void runAll() throws Exception {
        List<Procedure> order = Arrays.asList(Procedure.values());
        do {
            Collections.shuffle(order, random);
        } while (order.indexOf(Procedure.SHRINK) < order.indexOf(Procedure.GROW));
        awaitHealth();
        for (Procedure procedure : order) {
            System.out.println(procedure + " of " + order + " on the nodes " + nodes + " in " + directory);
            Collections.shuffle(nodes, random);
            switch (procedure) {
                case GROW -> grow();
                case SHRINK -> shrink();
                case REPLACE -> replace();
                case LOSE_TWO_DISKS -> loseTwoDisks();
                case RESTORE -> restore();
                case ROTATE_SECRET -> rotateSecret();
            }
            cluster.setMembers(nodes);
            awaitHealth();
        }
        for (int node = 0; node < cluster.size(); node++) {
            assertThat(cluster.logText(node).lines())
                    .noneMatch(line -> line.matches(".*(internal-error|replica-failed|replica-outdated).*"));
        }
    }

    private void grow() throws IOException {
        cluster.join(nodes.get(0));
        nodes.add(cluster.size() - 1);
    }

    private void shrink() throws Exception {
        int leaving = nodes.remove(0);
        run("nodes", "remove", "n" + leaving, "--url", urlOf(nodes.get(0)), "--token", TestSettings.MANAGEMENT_TOKEN);
        stop(leaving);
    }

    private void replace() throws IOException {
        int dead = nodes.remove(0);
        cluster.kill(dead);
        grow();
        run("nodes", "remove", "n" + dead, "--url", urlOf(nodes.get(0)), "--token", TestSettings.MANAGEMENT_TOKEN);
    }

    /** A shard that had both disks waits for them, so the operator restores from what is left. */
    private void loseTwoDisks() throws Exception {
        load.allowLoss(true);
        load.awaitTurns();
        List<Integer> lost = List.copyOf(nodes.subList(0, 2));
        lost.forEach(cluster::kill);
        for (int node : lost) {
            Files.move(folderOf(node), directory.resolve("lost" + node));
            cluster.restart(node);
        }
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        Scrape.of(cluster.managementPort(nodes.get(2))).value("rtm_condition{condition=\"data_lost\"}")
                                == 1);
        restore("from-folders", nodes.stream().map(this::folderOf).toList());
    }

    private void restore() throws Exception {
        load.allowLoss(true);
        load.awaitTurns();
        List<Path> backups = new ArrayList<>();
        for (int node : nodes) {
            Path backup = directory.resolve("backup" + node);
            run("data", "backup", folderOf(node).toString(), backup.toString());
            backups.add(backup);
        }
        restore("from-backups", backups);
    }

    private void restore(String name, List<Path> sources) throws Exception {
        Path restored = directory.resolve(name);
        String names = nodes.stream().map(node -> "n" + node).collect(Collectors.joining(","));
        List<String> command =
                new ArrayList<>(List.of("data", "restore", "--replace", "--nodes", names, "--to", restored.toString()));
        sources.forEach(source -> command.add(source.toString()));
        for (int node : nodes) {
            stop(node);
        }
        run(command.toArray(String[]::new));
        for (int node : nodes) {
            Files.move(folderOf(node), directory.resolve(name + "-replaced" + node));
            Files.move(restored.resolve("n" + node), folderOf(node));
            cluster.restart(node);
        }
    }

    private void rotateSecret() throws Exception {
        String former = settings.get(SECRET);
        String next = UUID.randomUUID().toString();
        restartInTurn(Map.of(SECRET_ALSO, next));
        restartInTurn(Map.of(SECRET, next, SECRET_ALSO, former));
        restartInTurn(Map.of(SECRET_ALSO, ""));
    }

    private void restartInTurn(Map<String, String> changes) throws Exception {
        settings.putAll(changes);
        for (int node : nodes) {
            awaitSuccess("health", "--stoppable", "--url", urlOf(node));
            stop(node);
            changes.forEach((variable, value) -> cluster.configure(node, variable, value));
            cluster.restart(node);
            cluster.awaitReady(node);
        }
    }

    private void stop(int node) throws Exception {
        cluster.signal(node, "TERM");
        assertThat(cluster.awaitExit(node)).isZero();
    }

    /** Every node is ready and may stop, the replicas are complete and evenly spread, and clients are served. */
    private void awaitHealth() {
        nodes.forEach(cluster::awaitReady);
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            IntSummaryStatistics replicas = nodes.stream()
                    .mapToInt(node ->
                            (int) Scrape.of(cluster.managementPort(node)).value("rtm_shards_hosted"))
                    .summaryStatistics();
            assertThat(replicas.getSum()).isEqualTo(3 * ProcessCluster.SHARDS);
            assertThat(replicas.getMax() - replicas.getMin()).isLessThanOrEqualTo(1);
        });
        for (int node : nodes) {
            awaitSuccess("health", "--url", urlOf(node));
            awaitSuccess("health", "--stoppable", "--url", urlOf(node));
        }
        load.allowLoss(false);
        load.awaitTurns();
    }

    private Path folderOf(int node) {
        return directory.resolve("data").resolve("n" + node);
    }

    private String urlOf(int node) {
        return "http://127.0.0.1:" + cluster.managementPort(node);
    }

    private static void awaitSuccess(String... command) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> run(command));
    }

    private static void run(String... command) {
        StringWriter printed = new StringWriter();
        int status = Commands.run(printed, printed, command);
        assertThat(status).as("%s: %s", List.of(command), printed).isZero();
    }
}
