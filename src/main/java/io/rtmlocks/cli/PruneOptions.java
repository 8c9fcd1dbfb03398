// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.cli.AdminApiOptions.objects;
import static io.rtmlocks.cli.AdminApiOptions.parameter;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options and the procedure that {@code channels prune} and {@code locks prune} share. A first walk through all shards finds what is
 * unused, and a second one removes what has still not been used since the first began.
 */
final class PruneOptions extends ConsoleCommand {
    static final String HELP =
            "Looks at all shards first, and removes nothing if one does not answer. Whatever is used in"
                    + " the meantime stays. If the command stops halfway, run it again.";

    static final String ESCAPES_HELP = " Inside a name, write a star as \\*, a slash as \\/ and a backslash as \\\\.";

    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Option(
            names = "--unused-for",
            paramLabel = "TIME",
            required = true,
            converter = SecondsConverter.class,
            description = "Only what has not been used for this long, such as 12h or 30d.")
    private long unusedSeconds;

    @Option(names = "--dry-run", description = "Print what would be removed, and remove nothing.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Confirm the removal, which cannot be undone.")
    private boolean isConfirmed;

    /** Parses a duration of whole seconds. It needs a unit, because an operator who writes 30 may well mean days. */
    static final class SecondsConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            Duration time = new TimeConverter().convert(text);
            if (text.strip().matches(".*[0-9]")) {
                throw new TypeConversionException("'" + text + "' needs a unit, as in 90s, 30m, 12h or 30d");
            }
            if (time.toMillisPart() != 0) {
                throw new TypeConversionException("'" + text + "' is not a whole number of seconds");
            }
            return time.toSeconds();
        }
    }

    /** @param unusedSinceUtcMillis the time, on the service's clock, after which none of them was used */
    private record Found(int count, long unusedSinceUtcMillis) {}

    /**
     * @param list {@code channels} or {@code locks}
     * @param filter the fields of the administration API that select the entries, apart from their last use
     * @param nameOf the name under which an entry is printed
     */
    void prune(AdminApiOptions admin, String list, JsonObject filter, Function<JsonObject, String> nameOf)
            throws FailedException, InterruptedException {
        Found found = find(admin, list, filter, nameOf);
        if (found.count == 0) {
            err().println("No matching " + list + ".");
        } else if (isDryRun) {
            requireOutputWritten();
            err().println("Would remove " + counted(found.count, list) + ".");
        } else if (isConfirmed) {
            remove(admin, list, filter.copy().put("unusedSince", found.unusedSinceUtcMillis), found.count);
        } else {
            throw new FailedException("This would remove " + counted(found.count, list)
                    + ". Add --dry-run to see which, or --yes to go ahead.");
        }
    }

    private Found find(AdminApiOptions admin, String list, JsonObject filter, Function<JsonObject, String> nameOf)
            throws FailedException, InterruptedException {
        String path = filter.stream()
                .map(field -> parameter(field.getKey(), field.getValue()))
                .collect(Collectors.joining("", "unused/" + list + "?unusedForSeconds=" + unusedSeconds, ""));
        Set<List<String>> seen = new HashSet<>();
        JsonObject page = admin.get(path);
        long unusedSince = page.getLong("unusedSince");
        while (true) {
            for (JsonObject entry : objects(page, list)) {
                List<String> names = List.of(
                        entry.getString("channelType"), entry.getString("channel"), entry.getString("lockName", ""));
                if (entry.getLong("lastUsed") <= unusedSince && seen.add(names) && isDryRun) {
                    out().println(LockReport.time(entry, "lastUsed") + "  " + nameOf.apply(entry));
                }
            }
            if (!page.containsKey("next")) {
                return new Found(seen.size(), unusedSince);
            }
            page = admin.get(path + parameter("after", page.getString("next")));
        }
    }

    private void remove(AdminApiOptions admin, String list, JsonObject body, int count)
            throws FailedException, InterruptedException {
        err().println("Removing " + counted(count, list) + ".");
        int removed = 0;
        long reportedNanos = System.nanoTime();
        JsonObject step;
        do {
            try {
                step = admin.post("unused/" + list + "/remove", body);
            } catch (FailedException e) {
                err().println(e.getMessage());
                throw new FailedException("Stopped after removing at least " + removed + " of " + counted(count, list)
                        + ". Run the command again to remove the rest.");
            }
            removed += step.getInteger("removed");
            body.put("after", step.getString("next"));
            if (System.nanoTime() - reportedNanos >= PROGRESS_INTERVAL_NANOS) {
                reportedNanos = System.nanoTime();
                err().println(removed + " of " + count);
            }
        } while (step.containsKey("next"));
        String rest = removed < count
                ? " Skipped " + (count - removed) + " that had subscribers, or were used or removed in the meantime."
                : "";
        out().println("Removed " + counted(removed, list) + '.' + rest);
    }

    static String counted(int count, String plural) {
        return count + " " + (count == 1 ? plural.substring(0, plural.length() - 1) : plural);
    }
}
