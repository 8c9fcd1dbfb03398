// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryWriter;
import io.rtmlocks.wire.binary.SnapshotPart;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;

/** The content of {@code applied-by-format-N.gz}: runs of random commands, each command followed by a checksum of the table after it. */
public final class RecordedCommands {

    static final int RUNS = 12;
    static final int COMMANDS_PER_RUN = 300;
    static final BinaryCodec<Moment> MOMENT = BinaryCodecs.of(Moment.class);
    static final BinaryCodec<Command> COMMAND = BinaryCodecs.of(Command.class);

    private RecordedCommands() {}

    /** Records what this build does in the current format. */
    public static byte[] ofCurrentFormat() throws IOException {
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
        return compressed.toByteArray();
    }

    /** Covers the table, and the outcome of the command. Replicas may differ in the words of an error. */
    static long checksum(LockTable table, List<Effect> effects) {
        CRC32C checksum = new CRC32C();
        Snapshot snapshot = table.snapshot();
        Snapshot withoutReplies = new Snapshot(
                snapshot.header(),
                snapshot.channels(),
                snapshot.sessions().stream()
                        .map(RecordedCommands::withoutReplies)
                        .toList(),
                List.of(),
                List.of());
        for (SnapshotPart part : SnapshotWriter.encode(withoutReplies, Integer.MAX_VALUE)) {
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
                session.replyEnd(),
                session.callRetentionMillis(),
                session.otherAttempts());
    }
}
