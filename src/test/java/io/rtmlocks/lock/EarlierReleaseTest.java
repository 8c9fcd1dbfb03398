// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.version.FormatVersion;
import io.rtmlocks.wire.BadMessageException;
import io.rtmlocks.wire.BinaryCodec;
import io.rtmlocks.wire.BinaryReader;
import io.rtmlocks.wire.BinaryWriter;
import io.rtmlocks.wire.SnapshotCodec;
import io.rtmlocks.wire.SnapshotPart;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * While a cluster is upgraded, replicas of two releases apply the same commands and must come to the same state. So this release does with
 * the commands of the earlier one what that did.
 *
 * <p>The file of each release has random commands and a checksum of the table after each; this release would write the same bytes.
 * {@code -Drtm.format.write=true} writes that of the present format, for a new release. When this test fails, guard the new behaviour
 * with {@link LockTable#version}.
 */
class EarlierReleaseTest {

    private static final int RUNS = 12;
    private static final int COMMANDS_PER_RUN = 300;
    private static final BinaryCodec<Moment> MOMENT = BinaryCodec.of(Moment.class);
    private static final BinaryCodec<Snapshot> SNAPSHOT = BinaryCodec.of(Snapshot.class);
    private static final BinaryCodec<Command> COMMAND = BinaryCodec.of(Command.class);

    private static Path fileOf(int version) {
        return Path.of("src/test/resources/wire/applied-by-format-" + version + ".gz");
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 13})
    void commandsOfEarlierRelease_giveTheSameState(int version) throws IOException, BadMessageException {
        if (Boolean.getBoolean("rtm.format.write")) {
            write();
        }
        byte[] content = read(version);
        BinaryReader in = new BinaryReader(content);
        BinaryWriter out = new BinaryWriter(version);
        for (int run = 0; run < RUNS; run++) {
            LockTable table = new LockTable(TableLimits.STANDARD);
            for (int i = 1; i <= COMMANDS_PER_RUN; i++) {
                Moment moment = MOMENT.decode(in);
                Command command = COMMAND.decode(in);
                List<Effect> effects = table.apply(i, moment, command);

                long checksum = checksum(table, effects);
                assertThat(checksum)
                        .as("run %d, after command %d: %s", run, i, command)
                        .isEqualTo(in.number());
                out.value(moment, MOMENT).value(command, COMMAND).number(checksum);
            }
            assertThat(SNAPSHOT.isComplete(table.snapshot(), version))
                    .as("the earlier release knows all that is in the table")
                    .isTrue();
        }
        assertThat(out.toBytes()).isEqualTo(content);
    }

    /** Owners, waits and take-overs that an earlier release began lack what this one notes about them. */
    @ParameterizedTest
    @ValueSource(ints = {12, 13})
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

    /** Each session comes back, demotes or promotes each of its waits, and logs out. */
    private static void goOn(LockTable table) throws BadMessageException {
        Moment moment = new Moment(0, table.lastMonotonicMillis);
        long id = 1_000_000;
        List<Snapshot.SessionState> sessions = table.snapshot().sessions();
        for (Snapshot.SessionState session : sessions) {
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
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(upgraded, Integer.MAX_VALUE))
                        .toTable()
                        .snapshot())
                .isEqualTo(upgraded);
        sessions.forEach(session -> table.apply(
                table.lastIndex() + 1, moment, new Command.SessionLogout(session.id(), session.epoch() + 1)));
        assertThat(table.counts().waiters()).isZero();
    }

    private static byte[] read(int version) throws IOException {
        return new GZIPInputStream(new ByteArrayInputStream(Files.readAllBytes(fileOf(version)))).readAllBytes();
    }

    private static void write() throws IOException {
        BinaryWriter out = new BinaryWriter();
        for (int run = 0; run < RUNS; run++) {
            RunConfig config = RunConfig.of(run);
            RandomCommands commands = new RandomCommands(config);
            LockTable table = new LockTable(TableLimits.STANDARD);
            for (int i = 1; i <= COMMANDS_PER_RUN; i++) {
                Step step = switch (i) {
                    case 1 -> new Step(new Moment(0, 0), new Command.LeaderChanged(config.limits()));
                    case 2 -> new Step(new Moment(0, 0), new Command.VersionRaised(FormatVersion.CURRENT));
                    default -> commands.next();
                };
                List<Effect> effects = table.apply(i, step.moment(), step.command());
                commands.learnFrom(effects);
                out.value(step.moment(), MOMENT).value(step.command(), COMMAND).number(checksum(table, effects));
            }
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(out.toBytes());
        }
        Files.write(fileOf(FormatVersion.CURRENT), compressed.toByteArray());
    }

    /** Covers the table, and the outcome of the command. Replicas may differ in the words of an error. */
    private static long checksum(LockTable table, List<Effect> effects) {
        CRC32C checksum = new CRC32C();
        Snapshot snapshot = table.snapshot();
        Snapshot withoutReplies = new Snapshot(
                snapshot.header(),
                snapshot.channels(),
                snapshot.sessions().stream()
                        .map(EarlierReleaseTest::withoutReplies)
                        .toList());
        for (SnapshotPart part : SnapshotCodec.encode(withoutReplies, Integer.MAX_VALUE)) {
            checksum.update(part.bytes());
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Replied replied) {
                Reply reply = replied.stampedReply().reply();
                Rejection rejection = reply.rejection();
                checksum.update((reply.getClass().getSimpleName() + (rejection == null ? "" : rejection.kind()))
                        .getBytes(UTF_8));
            }
        }
        return checksum.getValue();
    }

    private static Snapshot.SessionState withoutReplies(Snapshot.SessionState session) {
        return new Snapshot.SessionState(
                session.id(),
                session.userId(),
                session.epoch(),
                session.gateway(),
                session.online(),
                session.eviction(),
                List.of(),
                session.ownedLocks(),
                session.waiterRequestIds(),
                session.sentLosses(),
                session.pendingLosses(),
                List.of(),
                session.keptMillis(),
                session.replyEnd());
    }
}
