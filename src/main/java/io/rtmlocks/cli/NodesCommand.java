// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.cli.AdminApiOptions.objects;

import io.rtmlocks.node.admin.Gaps;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code nodes list} and {@code nodes remove}. They use the administration API of a node. */
@Command(name = "nodes", description = "Lists the nodes of a running cluster, and removes one.")
final class NodesCommand extends CommandGroup {
    private static final int POLL_MILLIS = 1_000;

    /** After this many polls without progress, the removal is requested again, because the nodes may have forgotten it or now refuse it. */
    private static final int IDLE_POLLS_MAX = 10;

    @Command(
            name = "list",
            description =
                    "Prints the nodes of the cluster, including those that are down, and warns of those that must not stop now.",
            footer = {"", "Example: rtm-locks nodes list"})
    void list(
            @Mixin AdminApiOptions admin,
            @Option(names = "--json", description = "Print one JSON object.") boolean json)
            throws FailedException, InterruptedException {
        JsonObject listing = admin.get("nodes");
        if (json) {
            out().printJson(listing);
        } else {
            List<String> heads = List.of("NODE", "RELEASE", "ZONE", "REPLICAS", "LEADS", "BEHIND", "STATE");
            printTable(heads, objects(listing, "nodes"), NodesCommand::tableRow);
            warnOfNeededNodes(objects(listing, "nodes"));
        }
        List<Integer> unplaced = Gaps.of(listing).missingShards();
        if (!unplaced.isEmpty()) {
            err().println("Incomplete: this node does not know yet where the replicas of shards " + unplaced + " are.");
        }
    }

    private void warnOfNeededNodes(List<JsonObject> nodes) {
        boolean isAnyReady = nodes.stream().anyMatch(node -> node.getBoolean("ready"));
        for (JsonObject node : nodes) {
            if (nodes.size() > 1 && isAnyReady && !node.getBoolean("stoppable", true)) {
                err().println("Do not stop " + node.getString("node") + " now: " + node.getString("whyNeeded") + ".");
            }
        }
    }

    private static List<String> tableRow(JsonObject node) {
        return List.of(
                node.getString("node"),
                LockReport.textOf(node, "release"),
                LockReport.textOf(node, "zone"),
                String.valueOf(shardsOf(node).size()),
                LockReport.textOf(node, "leads"),
                LockReport.textOf(node, "lag"),
                stateOf(node));
    }

    private static String stateOf(JsonObject node) {
        List<JsonObject> problems = node.containsKey("problems") ? objects(node, "problems") : List.of();
        String state = node.getBoolean("ready") ? "ready" : "not ready: " + node.getString("why");
        if (!problems.isEmpty()) {
            state = problems.stream()
                    .map(each -> each.getString("reason") + " (for " + each.getLong("forMs") / 1_000 + " s so far)")
                    .collect(Collectors.joining("; ", node.getString("status") + ": ", ""));
        }
        if (!node.getBoolean("ready") && node.getBoolean("serving", false)) {
            state += "; still serving clients";
        }
        return node.getBoolean("leaving", false) ? "leaving, " + state : state;
    }

    private static Set<Integer> shardsOf(JsonObject node) {
        Set<Integer> shards = new TreeSet<>();
        node.getJsonArray("shards", new JsonArray()).forEach(shard -> shards.add((Integer) shard));
        return shards;
    }

    @Command(
            name = "remove",
            description = {
                "Moves all replicas off a node, and reports when it can be shut down permanently.",
                "The node keeps serving its clients in the meantime. This also works for a node that is down."
                        + " You can interrupt the command and run it again.",
                "The command refuses to leave a shard without a majority, or fewer than three running nodes."
            },
            footer = {"", "Example: rtm-locks nodes remove node-4"})
    void remove(
            @Mixin AdminApiOptions admin,
            @Option(names = "--force", description = "Remove the node even if fewer than three running nodes remain.")
                    boolean isForced,
            @Parameters(paramLabel = "NAME", description = "The node's node.name.") String name)
            throws FailedException, InterruptedException {
        JsonObject node = find(admin, name)
                .orElseThrow(() -> new FailedException(
                        "The cluster has no node named " + name + ". Run nodes list to see all names."));
        requestRemoval(admin, name, isForced);
        int idlePolls = 0;
        for (Set<Integer> left = shardsOf(node); !left.isEmpty(); ) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            Set<Integer> now = pollShards(admin, name, node.getString("incarnation"));
            printProgress(left, now);
            idlePolls = now.equals(left) ? idlePolls + 1 : 0;
            left = now;
            if (idlePolls % IDLE_POLLS_MAX == IDLE_POLLS_MAX - 1) {
                requestRemoval(admin, name, isForced);
            }
        }
        out().println(name + " has no replicas left and can be shut down permanently.");
    }

    private static void requestRemoval(AdminApiOptions admin, String name, boolean isForced)
            throws FailedException, InterruptedException {
        admin.post(
                AdminApiOptions.path("nodes/{node}/remove", name),
                isForced ? JsonObject.of("force", true) : new JsonObject());
    }

    /** The shards of which the node still has a replica. */
    private static Set<Integer> pollShards(AdminApiOptions admin, String name, String incarnation)
            throws FailedException, InterruptedException {
        Optional<JsonObject> node = find(admin, name);
        if (node.isPresent() && isOther(node.get().getString("incarnation"), incarnation)) {
            throw new FailedException(
                    name + " has restarted, which cancelled its removal. Run the command again to remove it.");
        }
        return node.map(NodesCommand::shardsOf).orElse(Set.of());
    }

    /**
     * Whether the node has restarted, judging by its incarnation, a random id that changes with each start. A node that is down has an
     * empty incarnation, and then the result is false.
     */
    private static boolean isOther(String incarnation, String former) {
        return !incarnation.isEmpty() && !former.isEmpty() && !incarnation.equals(former);
    }

    /**
     * Looks up the named node in the cluster's list of nodes. Fails if that list lacks the location of some replicas, because the named
     * node might then wrongly appear to have no replicas left.
     */
    private static Optional<JsonObject> find(AdminApiOptions admin, String name)
            throws FailedException, InterruptedException {
        JsonObject listing = admin.get("nodes");
        admin.reportGaps(Gaps.of(listing));
        return objects(listing, "nodes").stream()
                .filter(each -> each.getString("node").equals(name))
                .findFirst();
    }

    private void printProgress(Set<Integer> before, Set<Integer> now) {
        for (int shard : before) {
            if (!now.contains(shard)) {
                out().println("Shard " + shard + " has moved; " + now.size() + " to go.");
            }
        }
    }
}
