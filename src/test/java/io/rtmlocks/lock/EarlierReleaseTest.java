// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static io.rtmlocks.lock.RecordedCommands.COMMAND;
import static io.rtmlocks.lock.RecordedCommands.COMMANDS_PER_RUN;
import static io.rtmlocks.lock.RecordedCommands.MOMENT;
import static io.rtmlocks.lock.RecordedCommands.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import io.rtmlocks.wire.binary.FrozenFormats;
import io.rtmlocks.wire.binary.SnapshotCodec;
import io.rtmlocks.wire.binary.SnapshotWriter;
import io.rtmlocks.wire.binary.StoredTypes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * During a rolling upgrade, replicas of two releases apply the same commands and must reach the same state. This test replays the
 * {@link RecordedCommands} of every released format, and expects the same states and the same bytes as that release produced.
 */
class EarlierReleaseTest {

    private static final FrozenFormats FROZEN = FrozenFormats.OF_PROJECT;
    private static final BinaryCodec<Snapshot> SNAPSHOT = BinaryCodecs.of(Snapshot.class);

    /** With incompatible types the recorded commands cannot even be decoded, and that error would not say what to do. */
    @BeforeAll
    static void checkTypes() throws IOException {
        StoredTypes.ofService().assertCompatibleWith(FROZEN);
    }

    static List<Integer> releasedFormats() {
        return FROZEN.formats();
    }

    @ParameterizedTest
    @MethodSource("releasedFormats")
    @Tag(Tags.SLOW)
    void commandsOfEarlierRelease_giveTheSameState(int version) throws IOException, BadMessageException {
        String advice = "Guard new behaviour and new values with context.knows(%1$d). %2$s"
                .formatted(FROZEN.next(), FROZEN.advice());
        byte[] content = read(version);
        BinaryReader in = new BinaryReader(content);
        BinaryWriter out = new BinaryWriter(version);
        for (int run = 0; run < RUNS; run++) {
            LockTable table = new LockTable(TableLimits.STANDARD);
            for (int i = 1; i <= COMMANDS_PER_RUN; i++) {
                Moment moment = MOMENT.decode(in);
                Command command = COMMAND.decode(in);
                List<Effect> effects = table.apply(i, moment, command);

                long checksum = RecordedCommands.checksum(table, effects);
                assertThat(checksum)
                        .as(
                                "The state differs from that of format %d in run %d after command %d, %s. %s",
                                version, run, i, command, advice)
                        .isEqualTo(in.number());
                out.value(moment, MOMENT).value(command, COMMAND).number(checksum);
            }
            assertThat(SNAPSHOT.isComplete(table.snapshot(), version))
                    .as("The table contains values that format %d cannot store. %s", version, advice)
                    .isTrue();
        }
        assertThat(out.toBytes())
                .withFailMessage("Commands are no longer encoded as in format %d. %s", version, advice)
                .isEqualTo(content);
    }

    /** Owners, waits and take-overs that an earlier release began lack what this one notes about them. */
    @ParameterizedTest
    @MethodSource("releasedFormats")
    void tableOfEarlierRelease_goesOnAfterTheUpgrade(int version) throws IOException, BadMessageException {
        BinaryReader in = new BinaryReader(read(version));
        for (int run = 0; run < RUNS; run++) {
            LockTable table = new LockTable(TableLimits.STANDARD);
            Moment moment = new Moment(0, 0);
            for (int i = 1; i <= COMMANDS_PER_RUN; i++) {
                moment = MOMENT.decode(in);
                table.apply(i, moment, COMMAND.decode(in));
                in.number();
            }
            table.apply(table.lastIndex() + 1, moment, new Command.VersionRaised(FormatVersion.CURRENT));
            goOn(table);
        }
    }

    /** Each session comes back, demotes or promotes each of its waits, and logs out. A call of the HTTP API can only be given up. */
    private static void goOn(LockTable table) throws BadMessageException {
        Moment moment = new Moment(0, table.lastMonotonicMillis);
        long id = 1_000_000;
        List<Snapshot.SessionState> sessions = table.snapshot().sessions();
        for (Snapshot.SessionState session : sessions) {
            if (session.callRetentionMillis() > 0) {
                continue;
            }
            long epoch = session.epoch() + 1;
            table.apply(
                    table.lastIndex() + 1,
                    moment,
                    new Command.SessionOnline(session.id(), epoch, session.userId(), "g"));
            for (LockTable.Wait wait : table.waitsOf(session.id())) {
                Request.TakeOverTerms takeOver = wait.isPromoted() ? null : new Request.TakeOverTerms(10, "");
                Request change = new Request.ChangeWait(
                        wait.request().channel(), wait.request().lockName(), 0, takeOver);
                table.apply(
                        table.lastIndex() + 1,
                        moment,
                        new Command.ClientRequest(new Caller(session.id(), epoch, ++id), change));
            }
        }
        Snapshot upgraded = table.snapshot();
        assertThat(SnapshotCodec.decode(SnapshotWriter.encode(upgraded, Integer.MAX_VALUE))
                        .toTable()
                        .snapshot())
                .isEqualTo(upgraded);
        upgraded.sessions()
                .forEach(session -> table.apply(
                        table.lastIndex() + 1, moment, new Command.SessionLogout(session.id(), session.epoch())));
        assertThat(table.counts().waiters()).isZero();
    }

    private static byte[] read(int version) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(FROZEN.commandsFile(version)))) {
            return in.readAllBytes();
        }
    }
}
