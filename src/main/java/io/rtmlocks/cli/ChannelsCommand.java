// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.cli.AdminApiOptions.urlEncode;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code channels list} and {@code channels delete-storage}. They use the administration API of a node. */
@Command(
        name = "channels",
        description = {
            "Lists the channels of a running service, and deletes their storage.",
            AdminApiOptions.MISSING_SHARD_HELP
        })
final class ChannelsCommand extends ConsoleCommand implements Runnable {

    @Override
    public void run() {
        throw usageError("Missing command: list or delete-storage");
    }

    @Command(
            name = "list",
            description = {
                "Prints the channels that have locks or storage, sorted by name.",
                AdminApiOptions.INCOMPLETE_HELP
            },
            footer = {"", "Example: rtm-locks channels list --written-by mallory"})
    void list(
            @Mixin AdminApiOptions admin,
            @Option(
                            names = "--contains",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "Only channels whose name contains this text.")
                    String contains,
            @Option(
                            names = "--written-by",
                            paramLabel = "USER",
                            description = "Only channels whose storage has a value from this user.")
                    @Nullable
                    String author,
            @Option(
                            names = "--most",
                            paramLabel = "N",
                            defaultValue = "10000",
                            converter = LocksCommand.PositiveIntegerConverter.class,
                            description = "The maximum number of channels. Default: ${DEFAULT-VALUE}")
                    int limit,
            @Option(names = "--json", description = "Print one JSON object.") boolean json)
            throws FailedException, InterruptedException {
        String query = "contains=" + urlEncode(contains) + (author == null ? "" : "&writtenBy=" + urlEncode(author));
        JsonObject listing = admin.getAll("channels", query, limit);
        List<String> heads = List.of("CHANNEL", "TYPE", "LOCKS", "HELD", "WAITING", "KEYS");
        admin.printList(listing, "channels", json, "No matching channels.", heads, ChannelsCommand::row);
    }

    private static List<String> row(JsonObject channel) {
        return Stream.of("channel", "channelType", "locks", "held", "waiters", "storageKeys")
                .map(field -> LockReport.textOf(channel, field))
                .toList();
    }

    @Command(
            name = "delete-storage",
            description = "Deletes all keys in the storage of these channels, whoever wrote them. Their locks stay.",
            footer = {"", "Example: rtm-locks channels delete-storage spam-1 spam-2"})
    void deleteStorage(
            @Mixin AdminApiOptions admin,
            @Option(
                            names = "--stream",
                            description = "Use the STREAM channels of these names instead of the MESSAGE channels.")
                    boolean stream,
            @Parameters(paramLabel = "CHANNEL", arity = "1..*", description = "The names of the channels.")
                    List<String> channels)
            throws FailedException, InterruptedException {
        String template = "channels/" + LocksCommand.channelType(stream) + "/{channel}/delete-storage";
        for (String channel : channels) {
            admin.post(AdminApiOptions.path(template, channel), new JsonObject());
            out().println("The storage of " + channel + " is empty.");
        }
    }
}
