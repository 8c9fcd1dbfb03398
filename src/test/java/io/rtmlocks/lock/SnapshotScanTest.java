// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever commands a table applies while it is scanned, the scan has the state of its beginning, and the table's counts stay right. */
class SnapshotScanTest {

    private static final Seeds SEEDS = new Seeds(20, 60, 400);

    /** A scan that is being read, and what it must give. */
    private static final class Reading {
        private final Snapshot expected;
        private final SnapshotScan scan;
        private final List<Snapshot.ChannelState> channels = new ArrayList<>();
        private final List<Snapshot.SessionState> sessions = new ArrayList<>();
        private final List<JournalEntry> journal = new ArrayList<>();
        private final List<CallRecord> callRecords = new ArrayList<>();

        Reading(LockTable table) {
            expected = table.snapshot();
            scan = table.scan();
        }

        /** @return whether the scan is complete, and has been checked */
        boolean read(int count) {
            for (int i = 0; i < count; i++) {
                if (scan.channels().hasNext()) {
                    channels.add(scan.channels().next());
                } else if (scan.sessions().hasNext()) {
                    sessions.add(scan.sessions().next());
                } else if (scan.journal().hasNext()) {
                    journal.add(scan.journal().next());
                } else if (scan.callRecords().hasNext()) {
                    callRecords.add(scan.callRecords().next());
                } else {
                    scan.close();
                    assertThat(new Snapshot(scan.header(), channels, sessions, journal, callRecords))
                            .isEqualTo(expected);
                    return true;
                }
            }
            return false;
        }
    }

    /** Each command meets a scan that has read nothing, so that it must announce everything that it changes. */
    @Test
    @Tag(Tags.SLOW)
    void anyCommand_leavesANewScanUnchanged() {
        SEEDS.forEach(seed -> {
            RandomTable random = new RandomTable(seed);
            for (int i = 0; i < LockTablePropertyTest.COMMANDS_PER_RUN; i++) {
                Reading reading = new Reading(random.table);
                random.applyNext();
                reading.read(Integer.MAX_VALUE);
            }
        });
    }

    @Test
    void overlappingScans_haveTheStateOfTheirBeginning() {
        SEEDS.forEach(seed -> {
            RandomTable random = new RandomTable(seed);
            SplittableRandom draws = new SplittableRandom(seed);
            List<Reading> readings = new ArrayList<>();
            for (int i = 0; i < LockTablePropertyTest.COMMANDS_PER_RUN; i++) {
                if (readings.isEmpty() || draws.nextInt(30) == 0) {
                    readings.add(new Reading(random.table));
                }
                random.applyNext();
                if (draws.nextInt(100) == 0) {
                    random.table.reset(random.table.snapshot());
                }
                readings.removeIf(reading -> reading.read(draws.nextInt(2)));
            }
        });
    }

    @Test
    void countsAndOnlineGateways_matchTheSnapshot() {
        SEEDS.forEach(seed -> {
            RandomTable random = new RandomTable(seed);
            for (int i = 1; i <= LockTablePropertyTest.COMMANDS_PER_RUN; i++) {
                random.applyNext();
                if (i % 25 == 0) {
                    checkCounts(random.table);
                    checkCounts(random.table.snapshot().toTable());
                }
            }
        });
    }

    private static void checkCounts(LockTable table) {
        Snapshot snapshot = table.snapshot();
        List<Snapshot.LockState> locks = snapshot.channels().stream()
                .flatMap(channel -> channel.locks().stream())
                .toList();
        assertThat(table.counts().locks()).isEqualTo(locks.size());
        assertThat(table.counts().held())
                .isEqualTo(
                        locks.stream().filter(lock -> !lock.owners().isEmpty()).count());
        assertThat(table.counts().waiters())
                .isEqualTo(
                        locks.stream().mapToInt(lock -> lock.waiters().size()).sum());
        assertThat(table.onlineGateways())
                .isEqualTo(snapshot.sessions().stream()
                        .filter(Snapshot.SessionState::online)
                        .map(Snapshot.SessionState::gateway)
                        .collect(Collectors.toSet()));
    }

    /** Some tables settle their commands as the releases before {@link FormatVersion#EXPLICIT_GRANTS} do. */
    private static final class RandomTable {
        private final LockTable table;
        private final RandomCommands commands;

        RandomTable(long seed) {
            RunConfig config = RunConfig.of(seed);
            commands = new RandomCommands(config);
            table = new LockTable(config.limits());
            boolean isOld = new SplittableRandom(seed).split().nextInt(4) == 0;
            table.raiseVersion(isOld ? FormatVersion.EXPLICIT_GRANTS - 1 : FormatVersion.CURRENT);
        }

        /** No gateway sends a table what its version does not know. */
        void applyNext() {
            Step step = commands.next();
            while (!CommandBatch.isKnown(step.command(), table.version())) {
                step = commands.next();
            }
            commands.learnFrom(table.apply(table.lastIndex() + 1, step.moment(), step.command()));
        }
    }
}
