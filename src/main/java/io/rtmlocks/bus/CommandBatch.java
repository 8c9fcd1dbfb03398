// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.bus.ShardMessage.ShardEndpoint;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.version.FormatVersion;
import io.rtmlocks.version.Since;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that a gateway sends to the leader of a shard, in order.
 *
 * <p>A gateway and a leader exchange batches in a stream; both number what they send. The first batch of a stream contains all that the
 * leader must know of the gateway. The stream ends when a batch is missing; then the gateway starts the next one.
 *
 * @param stream grows with each stream of this gateway and shard
 * @param sequenceNumber counts the batches of the gateway in the stream, from 0
 * @param grantedRights the rights of sessions for this batch and the following ones
 * @param limits with which the node of the gateway is configured; null except in the first batch of a stream
 * @param freeStateBytes on the node of the gateway, see {@link StateBudget#freeBytes}
 */
public record CommandBatch(
        int shard,
        String gateway,
        long stream,
        long sequenceNumber,
        List<GrantedRights> grantedRights,
        List<Command> commands,
        @Nullable TableLimits limits,
        @Since(15) long freeStateBytes)
        implements ShardMessage {

    /** Why a shard does not take a command that is not {@linkplain #isKnown known}. */
    public static final String NOT_KNOWN_REASON =
            "some nodes run an older release that does not support this request, so nothing changed: send it again after the upgrade";

    private static final BinaryCodec<Command> COMMAND = BinaryCodecs.of(Command.class);

    /** Whether nodes of this {@link FormatVersion} know the command with all that it says. */
    public static boolean isKnown(Command command, int version) {
        return version >= FormatVersion.CURRENT || COMMAND.isComplete(command, version);
    }

    /** The rights of a session in this epoch. The gateway sends them when it announces the session, and when they change. */
    public record GrantedRights(String sessionId, long epoch, Rights rights) {}

    @Override
    public void deliverTo(ShardEndpoint endpoint) {
        endpoint.onCommands(this);
    }

    @Override
    public void onNotHosted(NodeBus bus) {
        bus.send(gateway, refused());
    }

    /** The message that refuses this batch. */
    public Refused refused() {
        return new Refused(shard, stream, sequenceNumber);
    }

    /**
     * The gateway has no subscriber of this channel any more. The leader ignores this if a later batch has overtaken it.
     *
     * @param sentMessages how many batches of the stream the gateway had sent
     */
    public record NoSubscribers(
            int shard,
            String gateway,
            ChannelKey channel,
            @Since(17) long stream,
            @Since(17) long sentMessages) implements ShardMessage {

        @Override
        public void deliverTo(ShardEndpoint endpoint) {
            endpoint.onNoSubscribers(this);
        }
    }

    /** The node does not lead the shard, or a batch was missing: it ignored this batch of the stream and all later ones. */
    public record Refused(int shard, long stream, long sequenceNumber) implements GatewayMessage {

        @Override
        public void deliverTo(GatewayEndpoint endpoint) {
            endpoint.onRefused(this);
        }
    }
}
