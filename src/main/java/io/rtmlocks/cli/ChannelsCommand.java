// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.cli.AdminApiOptions.parameter;
import static io.rtmlocks.cli.PruneOptions.counted;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code channels list}, {@code remove}, {@code prune} and {@code delete-storage}. They use the administration API. */
@Command(
        name = "channels",
        description = {
            "Lists and removes the channels of a running service, and deletes their storage.",
            AdminApiOptions.MISSING_SHARD_HELP
        })
final class ChannelsCommand extends CommandGroup {
    private static final String LAST_USE_HELP =
            "Owners, waiters, subscribers, reads and writes count as use, and so do a restore and the upgrade from 1.4.0"
                    + " or earlier. The recorded time can miss up to ten minutes of reads and subscribers, so --unused-for"
                    + " adds that much to its time.";

    /** The options that select channels. */
    static final class Filter extends ListFilter {
        @Option(
                names = "--written-by",
                paramLabel = "USER",
                description = "Only channels whose storage has a value from this user.")
        private @Nullable String author;

        @Option(
                names = "--min-bytes",
                paramLabel = "N",
                converter = LocksCommand.PositiveIntegerConverter.class,
                description = "Only channels whose locks and storage take at least this much memory.")
        private @Nullable Integer bytesMin;

        private String query() {
            return parameter("writtenBy", author) + parameter("minBytes", bytesMin);
        }
    }

    /** The channels that a command is about. */
    static final class Targets {
        @Option(
                names = "--stream",
                description = "Use the STREAM channels of these names instead of the MESSAGE channels.")
        private boolean stream;

        @Parameters(paramLabel = "CHANNEL", arity = "1..*", description = "The names of the channels.")
        private List<String> channels = new ArrayList<>();

        private String path(String channel, String action) {
            return AdminApiOptions.path(
                    "channels/" + LocksCommand.channelType(stream) + "/{channel}/" + action, channel);
        }
    }

    @Command(
            name = "list",
            description = {
                "Prints the channels that have locks or storage, sorted by name.",
                LAST_USE_HELP,
                AdminApiOptions.INCOMPLETE_HELP
            },
            footer = {"", "Example: rtm-locks channels list --written-by mallory"})
    void list(
            @Mixin AdminApiOptions admin,
            @Mixin Filter filter,
            @Option(names = "--json", description = "Print one JSON object.") boolean json)
            throws FailedException, InterruptedException {
        JsonObject listing = filter.read(admin, "channels", filter.query());
        List<String> heads = List.of("CHANNEL", "TYPE", "LOCKS", "HELD", "WAITING", "KEYS", "BYTES", "LAST USED");
        admin.printList(listing, "channels", json, "No matching channels.", heads, ChannelsCommand::row);
    }

    private static List<String> row(JsonObject channel) {
        Stream<String> fields = Stream.of("channel", "channelType", "locks", "held", "waiters", "storageKeys", "bytes")
                .map(field -> LockReport.textOf(channel, field));
        boolean isInUse = channel.getInteger("held") + channel.getInteger("waiters") > 0;
        return Stream.concat(fields, Stream.of(LockReport.lastUse(channel, isInUse)))
                .toList();
    }

    @Command(
            name = "remove",
            description =
                    "Removes these channels, even if they are in use. Owners lose their locks, waits fail, and all"
                            + " locks and storage are deleted. This cannot be undone.",
            footer = {"", "Example: rtm-locks channels remove room-17"})
    void remove(@Mixin AdminApiOptions admin, @Mixin Targets targets) throws FailedException, InterruptedException {
        for (String channel : targets.channels) {
            JsonObject reply = admin.post(targets.path(channel, "remove"), new JsonObject());
            if (reply.getBoolean("changed")) {
                out().println("Removed " + channel + " with " + counted(reply.getInteger("removedLocks"), "locks")
                        + " and " + counted(reply.getInteger("removedKeys"), "keys") + '.');
            } else {
                String patternAdvice = channel.contains("*") ? " For a pattern, use channels prune." : "";
                String typeAdvice = targets.stream
                        ? " For a MESSAGE channel, omit --stream."
                        : " For a STREAM channel, add --stream.";
                out().println(channel + " has no locks and no storage, so nothing changed." + patternAdvice
                        + typeAdvice);
            }
        }
    }

    @Command(
            name = "prune",
            description = {
                "Removes the unused channels of both types that match a pattern, with their locks and storage. Channels"
                        + " with subscribers stay, although a dry run may list them.",
                PruneOptions.HELP,
                LAST_USE_HELP
            },
            footer = {"", "Example: rtm-locks channels prune --unused-for 30d --dry-run 'room-*'"})
    void prune(
            @Mixin AdminApiOptions admin,
            @Mixin PruneOptions options,
            @Parameters(
                            paramLabel = "PATTERN",
                            description = "The name of a channel, in which * stands for any text."
                                    + PruneOptions.ESCAPES_HELP)
                    String pattern)
            throws FailedException, InterruptedException {
        options.prune(admin, "channels", JsonObject.of("match", pattern), LockReport::displayedName);
    }

    @Command(
            name = "delete-storage",
            description = "Deletes all keys in the storage of these channels, whoever wrote them. Their locks stay.",
            footer = {"", "Example: rtm-locks channels delete-storage spam-1 spam-2"})
    void deleteStorage(@Mixin AdminApiOptions admin, @Mixin Targets targets)
            throws FailedException, InterruptedException {
        for (String channel : targets.channels) {
            admin.post(targets.path(channel, "delete-storage"), new JsonObject());
            out().println("The storage of " + channel + " is empty.");
        }
    }
}
