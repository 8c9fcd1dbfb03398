// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.vertx.core.json.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code resume-grants}. It uses the administration API of a node. */
@Command(
        name = "resume-grants",
        description = {
            "Ends the pause of grants that follows a restore, or init without --new.",
            "Use it only if no client can still rely on a lock of the earlier cluster, for example because that"
                    + " cluster has been down for longer than any ttl, lease or keepSeconds of your apps."
        })
final class ResumeGrantsCommand extends ConsoleCommand implements Callable<Integer> {
    static final String HINT =
            "If no client can still rely on an earlier lock, end that with 'rtm-locks resume-grants'.";

    @Mixin
    private final AdminApiOptions admin = new AdminApiOptions();

    @Override
    public Integer call() throws FailedException, InterruptedException {
        boolean wasPaused = admin.post("resume-grants", new JsonObject()).getBoolean("changed");
        out().println(wasPaused ? "The pause has ended." : "Nothing was changed: grants are not paused.");
        return ExitStatus.OK;
    }
}
