// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.journal.WebhookBacklog;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.JournalPage;
import io.rtmlocks.lock.model.JournalQuery;
import io.rtmlocks.lock.model.JournalSettings;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.SnapshotCodec;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under random commands and settings, whoever reads a journal or gets its webhooks has every hold, or is told what may be missing. */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class JournalPropertyTest {

    private static final Seeds SEEDS = new Seeds(40, 80, 300);

    private final Set<Object> seen = new HashSet<>();

    @Test
    void randomCommands_nothingIsLostSilently() {
        SEEDS.forEach(seed -> {
            Run run = new Run(seed);
            for (int i = 0; i < LockTablePropertyTest.COMMANDS_PER_RUN; i++) {
                run.step();
            }
        });

        if (Seeds.ARE_FIXED) {
            assertThat(seen)
                    .contains((Object[]) JournalPage.Outcome.values())
                    .contains("gap", "events", "holds", "stopped", "switched off", "paused");
        }
    }

    /** A start or an end. */
    private record Change(ChannelKey channel, String lockName, long holdId, boolean isEnd) {
        static Change of(Hold hold) {
            return new Change(hold.channel(), hold.lockName(), hold.start().id(), hold.end() != null);
        }
    }

    /** Follows the events of a channel or a lock, now and then. */
    private static final class Follower {
        private final ChannelKey channel;
        private final String lockName;
        private final Queue<Change> unread = new ArrayDeque<>();
        private JournalQuery.@Nullable Cursor cursor;
        private boolean hasMissedChanges;

        Follower(ChannelKey channel, String lockName) {
            this.channel = channel;
            this.lockName = lockName;
        }

        boolean follows(Hold hold) {
            return hold.channel().equals(channel) && (lockName.isEmpty() || lockName.equals(hold.lockName()));
        }
    }

    private final class Run {
        private final RunConfig config;
        private final RandomCommands commands;
        private final SplittableRandom random;
        private final LockTable table;
        private final List<Follower> followers = new ArrayList<>();
        private final Set<Change> starts = new HashSet<>();
        private final List<Hold> recordedEnds = new ArrayList<>();
        private long nowUtcMillis;

        Run(long seed) {
            config = RunConfig.of(seed);
            commands = new RandomCommands(config);
            random = new SplittableRandom(seed);
            table = new LockTable(config.limits());
            table.raiseVersion(FormatVersion.CURRENT);
            for (ChannelKey channel : config.channels()) {
                followers.add(new Follower(channel, ""));
                followers.add(new Follower(channel, config.locks().get(0)));
            }
        }

        void step() throws BadMessageException {
            Step step = commands.next();
            nowUtcMillis = step.moment().utcMillis();
            Map<String, List<Hold>> backlogs = new HashMap<>();
            RandomJournals.WEBHOOKS.forEach(name -> backlogs.put(name, backlogOf(name, step.command())));
            JournalSettings former = table.limits().journal();
            List<JournalEntry> formerEntries = entries();
            List<Effect> effects = table.apply(table.lastIndex() + 1, step.moment(), step.command());
            if (former != null && step.command() instanceof Command.LimitsChanged changed) {
                checkRetained(former, formerEntries, changed.limits().journal());
            }
            commands.learnFrom(effects);
            if (random.nextInt(50) == 0) {
                Snapshot snapshot = table.snapshot();
                table.reset(SnapshotCodec.decode(SnapshotWriter.encode(snapshot, 500)));
                assertThat(table.snapshot()).isEqualTo(snapshot);
            }
            List<Hold> changes = changesIn(effects);
            JournalSettings settings = table.limits().journal();
            changes.forEach(hold -> followers.stream()
                    .filter(each -> each.follows(hold))
                    .forEach(each -> {
                        if (settings != null && settings.covers(hold.channel(), hold.lockName())) {
                            each.unread.add(Change.of(hold));
                        } else if (!each.lockName.isEmpty() || !recordsAnyLock(settings, each.channel)) {
                            each.hasMissedChanges = true;
                        }
                    }));
            changes.stream().filter(hold -> hold.end() != null).forEach(recordedEnds::add);
            recordedEnds.removeIf(hold -> settings == null || !settings.covers(hold.channel(), hold.lockName()));
            assertThat(table.journal().bytes()).isLessThanOrEqualTo(settings == null ? 0 : settings.bytesMax());
            backlogs.forEach((name, backlog) -> assertThat(
                            backlog.isEmpty() || table.journal().backlogOf(name) != null)
                    .as("seed %d: the backlog of %s is kept", config.seed(), name)
                    .isTrue());
            if (settings != null) {
                changes.removeIf(hold -> !settings.covers(hold.channel(), hold.lockName()));
                settings.webhooks()
                        .forEach(webhook ->
                                check(webhook, Objects.requireNonNull(backlogs.get(webhook.name())), changes));
            }
            Follower follower = followers.get(random.nextInt(followers.size()));
            if (random.nextInt(3) == 0) {
                follow(follower);
                checkPeriod(follower);
            }
        }

        /** Whoever reads a whole channel gets the events of those locks that the settings name. */
        private static boolean recordsAnyLock(@Nullable JournalSettings settings, ChannelKey channel) {
            return settings != null
                    && settings.patterns().stream()
                            .anyMatch(each -> each.channel().matches(channel.name()));
        }

        private List<JournalEntry> entries() {
            List<JournalEntry> entries = new ArrayList<>();
            table.journal().entries().forEach(entries::add);
            return entries;
        }

        /** New settings delete entries only by a limit that they name. */
        private void checkRetained(
                JournalSettings former, List<JournalEntry> formerEntries, @Nullable JournalSettings wanted) {
            boolean lowersBytes = wanted != null && !wanted.isBytesDefault() && wanted.bytesMax() < former.bytesMax();
            long keepMillis = wanted == null || wanted.isKeepDefault() ? former.keepMillis() : wanted.keepMillis();
            if (!lowersBytes) {
                List<JournalEntry> young = formerEntries.stream()
                        .filter(entry -> entry.utcMillis() >= nowUtcMillis - keepMillis)
                        .toList();
                assertThat(entries()).filteredOn(young::contains).isEqualTo(young);
                if (wanted == null && !young.isEmpty()) {
                    seen.add("switched off");
                }
            }
        }

        private List<Hold> changesIn(List<Effect> effects) {
            Stream<Hold> ended = effects.stream()
                    .flatMap(effect -> effect instanceof Effect.HoldEnded end ? Stream.of(end.hold()) : Stream.empty());
            Stream<Hold> started = lasting().filter(hold -> starts.add(Change.of(hold)));
            return Stream.concat(ended, started).collect(Collectors.toCollection(ArrayList::new));
        }

        private Stream<Hold> lasting() {
            OperatorView view = new OperatorView(table);
            return config.channels().stream()
                    .flatMap(channel ->
                            config.locks().stream().flatMap(lock -> view.lastingHolds(channel, lock).stream()))
                    .sorted(Comparator.comparingLong(hold -> hold.start().id()));
        }

        /** Without skipped entries, and without what the command reports as delivered. */
        private List<Hold> backlogOf(String webhook, Command next) {
            long seq = next instanceof Command.WebhookDelivered delivered
                            && delivered.webhook().equals(webhook)
                    ? delivered.seq()
                    : 0;
            WebhookBacklog backlog = table.journal().backlogOf(webhook);
            return backlog == null
                    ? List.of()
                    : Stream.iterate(
                                    backlog.entryAfter(seq), Objects::nonNull, entry -> backlog.entryAfter(entry.seq()))
                            .filter(entry -> backlog.needs(entry.seq()))
                            .map(JournalEntry::hold)
                            .toList();
        }

        private void check(JournalSettings.Webhook webhook, List<Hold> formerBacklog, List<Hold> changes) {
            Set<Change> backlog = backlogOf(webhook.name(), new Command.Tick()).stream()
                    .map(Change::of)
                    .collect(Collectors.toSet());
            WebhookBacklog.Gap gap = Objects.requireNonNull(table.journal().backlogOf(webhook.name()))
                    .gap();
            if (webhook.isPaused() && !backlog.isEmpty()) {
                seen.add("paused");
            }
            Stream.concat(formerBacklog.stream(), changes.stream().filter(webhook::wants))
                    .filter(hold -> !backlog.contains(Change.of(hold)))
                    .forEach(lost -> {
                        seen.add("gap");
                        assertThat(gap)
                                .as("seed %d: the gap for %s", config.seed(), lost)
                                .isNotNull();
                        assertThat(lost.changedUtcMillis()).isBetween(gap.fromUtcMillis(), gap.untilUtcMillis());
                    });
        }

        private JournalPage read(
                Follower follower, JournalQuery.@Nullable Period period, JournalQuery.@Nullable Cursor after) {
            JournalQuery query =
                    new JournalQuery(follower.channel, follower.lockName, period, after, random.nextInt(1, 6));
            JournalPage page =
                    JournalCommands.pageIn(table.read(new Moment(nowUtcMillis, 0), RandomJournals.call(query, "read")));
            assertThat(page.holds()).hasSizeLessThanOrEqualTo(query.limit());
            seen.add(page.outcome());
            return page;
        }

        private void follow(Follower follower) {
            boolean isStarting = follower.cursor == null;
            JournalPage page = read(follower, null, follower.cursor);
            while (isStarting && page.hasMore()) {
                page = read(follower, null, page.cursor());
            }
            follower.cursor = page.cursor();
            if (isStarting || page.cursor() == null) {
                follower.unread.clear();
                follower.hasMissedChanges = false;
                return;
            }
            if (follower.hasMissedChanges) {
                seen.add("stopped");
                assertThat(page.recordedUntilUtcMillis()).isPositive();
            }
            for (Hold hold : page.holds()) {
                seen.add("events");
                assertThat(Change.of(hold)).isEqualTo(follower.unread.poll());
            }
            assertThat(page.hasMore()).isEqualTo(!follower.unread.isEmpty());
        }

        private void checkPeriod(Follower follower) {
            long fromMillis = nowUtcMillis - random.nextLong(100_000);
            JournalQuery.Period period = new JournalQuery.Period(fromMillis, fromMillis + random.nextLong(50_000));
            JournalPage page = read(follower, period, null);
            List<Hold> found = new ArrayList<>(page.holds());
            while (page.hasMore()) {
                page = read(follower, period, page.cursor());
                found.addAll(page.holds());
            }
            Predicate<Hold> isWanted = hold -> follower.follows(hold)
                    && hold.start().utcMillis() <= period.toUtcMillis()
                    && (hold.end() == null || hold.end().utcMillis() >= fromMillis);
            assertThat(found).doesNotHaveDuplicates().allMatch(isWanted);
            if (page.cursor() != null && page.covers(period)) {
                Stream<Hold> recorded =
                        lasting().filter(hold -> table.journal().covers(hold.channel(), hold.lockName()));
                Stream.concat(recordedEnds.stream(), recorded).filter(isWanted).forEach(hold -> {
                    seen.add("holds");
                    assertThat(found).contains(hold);
                });
            }
        }
    }
}
