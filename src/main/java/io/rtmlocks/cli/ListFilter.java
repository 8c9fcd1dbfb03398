// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.cli.AdminApiOptions.parameter;

import io.rtmlocks.cli.ConsoleCommand.FailedException;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select both channels and locks. A subclass adds those of one list. */
abstract class ListFilter {
    /** In the help, {@code channels} or {@code locks}. */
    private static final String ENTRIES = "${PARENT-COMMAND-NAME}";

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description = "Only " + ENTRIES + " whose name contains this text.")
    private @Nullable String contains;

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description =
                    "Only " + ENTRIES + " with this name, in which * stands for any text." + PruneOptions.ESCAPES_HELP)
    private @Nullable String pattern;

    @Option(
            names = "--unused-for",
            paramLabel = "TIME",
            converter = PruneOptions.SecondsConverter.class,
            description = "Only " + ENTRIES + " that are known not to have been used for this long.")
    private @Nullable Long unusedSeconds;

    @Option(
            names = "--most",
            paramLabel = "N",
            defaultValue = "10000",
            converter = LocksCommand.PositiveIntegerConverter.class,
            description = "The maximum number of " + ENTRIES + ". Default: ${DEFAULT-VALUE}")
    private int limit;

    /** Reads the selected entries of the named list. The query has the parameters for the options of the subclass. */
    JsonObject read(AdminApiOptions admin, String list, String query) throws FailedException, InterruptedException {
        String common = parameter("contains", contains)
                + parameter("match", pattern)
                + parameter("unusedForSeconds", unusedSeconds);
        return admin.getAll(list, common + query, limit);
    }
}
