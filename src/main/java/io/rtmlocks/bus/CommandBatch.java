// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.memory.StateBudget;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that a gateway sends to the leader of a shard, in order.
 *
 * <p>A gateway and a leader exchange numbered batches in a <em>stream</em>. The first batch of a stream contains everything that the leader
 * needs to know about the gateway. If a batch is lost, the stream ends and the gateway starts a new one.
 *
 * @param stream the number of the stream, which increases each time the gateway starts a new stream to this shard
 * @param sequenceNumber the position of this batch among those that the gateway has sent in the stream, starting at 0
 * @param grantedRights the rights of sessions for this batch and the following ones
 * @param limits the limits in the settings of the gateway's node; null except in the first batch of a stream
 * @param freeStateBytes the unused state budget of the gateway's node, see {@link StateBudget#freeBytes}
 */
public record CommandBatch(
        int shard,
        String gateway,
        long stream,
        long sequenceNumber,
        List<GrantedRights> grantedRights,
        List<Command> commands,
        @Nullable TableLimits limits,
        long freeStateBytes)
        implements ShardMessage {

    /** The error message for a command that some nodes do not {@linkplain #isKnown support}. */
    public static final String NOT_KNOWN_REASON =
            "some nodes run an older release that does not support this request, so nothing changed: send it again after the upgrade";

    private static final BinaryCodec<Command> COMMAND = BinaryCodecs.of(Command.class);

    /** Whether nodes of this {@link FormatVersion} can read the command without losing any of its fields. */
    public static boolean isKnown(Command command, int version) {
        return version >= FormatVersion.CURRENT || COMMAND.isComplete(command, version);
    }

    /** The rights of a session in this epoch. The gateway sends them when it announces the session, and when they change. */
    public record GrantedRights(String sessionId, long epoch, Rights rights) {}

    /** The message that refuses this batch. */
    public Refused refused() {
        return new Refused(shard, stream, sequenceNumber);
    }

    /**
     * The gateway has no subscriber of this channel any more. The leader ignores this if a later batch has overtaken it.
     *
     * @param sentMessages how many batches of the stream the gateway had sent
     */
    public record NoSubscribers(int shard, String gateway, ChannelKey channel, long stream, long sentMessages)
            implements ShardMessage {}

    /**
     * Tells a gateway that this batch and the rest of its stream are ignored, because the receiving node is not the leader or has missed a
     * batch.
     */
    public record Refused(int shard, long stream, long sequenceNumber) implements GatewayMessage {}
}
