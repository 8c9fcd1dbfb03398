// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.vertx.core.json.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code init}: begins a cluster or a single node. It uses the administration API of a node. */
@Command(
        name = "init",
        description = {
            "Begins a cluster, or a single node, whose data folders are empty.",
            "Run it once, at any node, when all nodes are running. Until then, they serve nobody. If the cluster has"
                    + " begun already, the command changes nothing, and succeeds."
        },
        footer = {"", "Example: rtm-locks init --new"})
final class InitCommand extends ConsoleCommand implements Callable<Integer> {

    @Mixin
    private final AdminApiOptions admin = new AdminApiOptions();

    @Option(
            names = "--new",
            description =
                    "This is a new installation, so grant locks at once. Otherwise clients may still rely on locks"
                            + " of a cluster that was lost, and grants pause for lock.ttlMaxSeconds or data.waitAfterLossSeconds.")
    private boolean isNew;

    @Option(
            names = "--ignore-missing",
            description =
                    "Begin although addresses in cluster.members do not answer. Use it only for addresses at which"
                            + " no node will ever run with data. cluster.size still applies.")
    private boolean ignoresMissing;

    @Override
    public Integer call() throws FailedException, InterruptedException {
        JsonObject reply = admin.post("init", JsonObject.of("new", isNew, "ignoreMissing", ignoresMissing));
        String id = reply.getString("clusterId");
        String cluster = id.isEmpty() ? "a cluster of an earlier release" : "the cluster " + id;
        out().println(
                        reply.getBoolean("changed")
                                ? "This node now belongs to " + cluster + "."
                                : "Nothing was changed: this node already belongs to " + cluster + ".");
        long pausedMillis = reply.getLong("grantsPausedMs");
        if (pausedMillis > 0) {
            out().println("It grants no locks for " + (pausedMillis + 999) / 1_000 + " s. " + ResumeGrantsCommand.HINT);
        }
        return ExitStatus.OK;
    }
}
