// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.journal.WebhookBacklog;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.JournalPage;
import io.rtmlocks.lock.model.JournalQuery;
import io.rtmlocks.lock.model.JournalSettings;
import io.rtmlocks.lock.model.LockPattern;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.wire.LockPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a script that concern the journal.
 *
 * <pre>
 * journal on c,hall/L* keep=1h bytes=2000 webhooks=shop,audit:ends  other settings under the same leader
 * journal off
 * journal events lock=L after=A limit=2                            prints a page, and names its cursor with the next letter
 * journal holds lock=L from=10s to=20s                             the same for a period, counted from the start of the script
 * journal backlog shop                                             prints what the webhook has yet to get
 * journal delivered shop 3 gap=1
 * journal skip shop 3
 * </pre>
 */
final class JournalCommands {

    private final ScriptNames names;
    private final long startUtcMillis;
    private final List<JournalQuery.Cursor> cursors = new ArrayList<>();

    JournalCommands(ScriptNames names, long startUtcMillis) {
        this.names = names;
        this.startUtcMillis = startUtcMillis;
    }

    /** @return the lines that it prints */
    List<String> play(
            ScriptLine line, LockTable table, long nowUtcMillis, Consumer<Command> apply, CommandCoverage coverage) {
        String verb = line.word();
        switch (verb) {
            case "on" -> apply.accept(new Command.LimitsChanged(table.limits().withJournal(settings(line))));
            case "off" -> apply.accept(new Command.LimitsChanged(table.limits().withJournal(null)));
            case "delivered" ->
                apply.accept(
                        new Command.WebhookDelivered(line.word(), Long.parseLong(line.word()), line.number("gap", 0)));
            case "skip" -> apply.accept(new Command.WebhookSkipped(line.word(), Long.parseLong(line.word())));
            case "backlog" -> {
                return backlog(table.journal().backlogOf(line.word()));
            }
            default -> {
                Command read = RandomJournals.call(query(verb, line), "read");
                coverage.markUsed(read);
                return lines(pageIn(coverage.markUsed(table.read(new Moment(nowUtcMillis, 0), read))));
            }
        }
        return List.of();
    }

    static JournalPage pageIn(List<Effect> effects) {
        return (JournalPage) ((Effect.Replied) effects.get(0)).stampedReply().reply();
    }

    private static JournalSettings settings(ScriptLine line) {
        List<String> patterns = List.of(line.word().split(","));
        List<Glob> channels = patterns.stream()
                .filter(each -> !each.contains("/"))
                .map(Glob::parse)
                .toList();
        List<LockPattern> locks = patterns.stream()
                .filter(each -> each.contains("/"))
                .map(LockPath::pattern)
                .toList();
        List<JournalSettings.Webhook> webhooks = Stream.of(
                        line.option("webhooks", "").split(","))
                .filter(name -> !name.isEmpty())
                .map(name -> new JournalSettings.Webhook(
                        name.replace(":ends", ""), channels, !name.endsWith(":ends"), true, locks))
                .toList();
        String keep = line.optionOrNull("keep");
        String bytes = line.optionOrNull("bytes");
        return new JournalSettings(
                channels,
                ScriptLine.millis(keep == null ? "24h" : keep),
                bytes == null ? 1_000_000 : Long.parseLong(bytes),
                webhooks,
                keep == null,
                bytes == null,
                locks);
    }

    private JournalQuery query(String verb, ScriptLine line) {
        JournalQuery.Period period = verb.equals("events")
                ? null
                : new JournalQuery.Period(
                        startUtcMillis + ScriptLine.millis(line.option("from", "0s")),
                        startUtcMillis + ScriptLine.millis(line.option("to", "1000h")));
        String after = line.optionOrNull("after");
        return new JournalQuery(
                line.channel(),
                line.option("lock", ""),
                period,
                after == null ? null : cursors.get(after.charAt(0) - 'A'),
                (int) line.number("limit", 100));
    }

    private List<String> lines(JournalPage page) {
        if (page.cursor() == null) {
            return List.of(page.outcome().name());
        }
        List<String> lines = new ArrayList<>();
        page.holds()
                .forEach(hold -> lines.add(
                        line(page.period() != null ? "hold" : hold.end() == null ? "started" : "ended", hold)));
        long completeMillis = page.completeSinceUtcMillis();
        long untilMillis = page.recordedUntilUtcMillis();
        lines.add("cursor " + (char) ('A' + cursors.size()) + (page.hasMore() ? ", more" : "") + ", complete since "
                + names.formatMoment(completeMillis)
                + (untilMillis == 0 ? "" : " until " + names.formatMoment(untilMillis)));
        cursors.add(page.cursor());
        return lines;
    }

    private List<String> backlog(@Nullable WebhookBacklog backlog) {
        if (backlog == null) {
            return List.of("no such webhook");
        }
        List<String> lines = new ArrayList<>();
        WebhookBacklog.Gap gap = backlog.gap();
        if (gap != null) {
            lines.add(line("gap " + gap.seq(), gap.asEvent(0)));
        }
        for (JournalEntry entry = backlog.entryAfter(0); entry != null; entry = backlog.entryAfter(entry.seq())) {
            String type = entry.hold().end() == null ? " started" : " ended";
            lines.add(line(entry.seq() + (backlog.needs(entry.seq()) ? type : " skipped"), entry.hold()));
        }
        return lines;
    }

    private String line(String prefix, Described value) {
        FieldText text = new FieldText(prefix, names);
        value.describe(text);
        return text.lines().get(0);
    }
}
