// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.bus.LeaderAnnouncement;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A leader's streams, one for each gateway. A stream is the numbered sequence of messages between the leader and that gateway (see
 * {@link CommandBatch}). With each stream, the leader keeps the rights of that gateway's sessions.
 *
 * <p>Effects for a gateway without a stream are dropped. That is safe, because the gateway will start a new stream and send its pending
 * requests again. Confined to the shard's context.
 */
final class GatewayStreams {

    private final int shard;
    private final NodeBus bus;
    private final Predicate<String> ownsOrWaits;
    private final Map<String, GatewayStream> byGateway = new HashMap<>();

    /** @param ownsOrWaits tests whether the session with the given id owns a lock or waits for one */
    GatewayStreams(int shard, NodeBus bus, Predicate<String> ownsOrWaits) {
        this.ownsOrWaits = ownsOrWaits;
        this.shard = shard;
        this.bus = bus;
    }

    /** @return whether the batch is the next of its stream, or the first of a new one */
    boolean acceptNext(CommandBatch batch) {
        GatewayStream stream = byGateway.get(batch.gateway());
        if (batch.sequenceNumber() == 0 && (stream == null || batch.stream() > stream.id)) {
            close(batch.gateway());
            stream = new GatewayStream(batch.stream(), batch.limits(), bus.isLocal(batch.gateway()));
            byGateway.put(batch.gateway(), stream);
        } else if (stream == null || stream.id != batch.stream() || stream.receivedMessages != batch.sequenceNumber()) {
            return false;
        }
        stream.receivedMessages++;
        for (CommandBatch.GrantedRights granted : batch.grantedRights()) {
            keep(stream, granted);
        }
        return true;
    }

    /**
     * Stores a session's rights, or records that the node has no memory for them. The rights of owners and waiters are always stored, and
     * so are rights that are no larger than the ones they replace.
     */
    private void keep(GatewayStream stream, CommandBatch.GrantedRights granted) {
        String sessionId = granted.sessionId();
        CommandBatch.GrantedRights former = stream.rightsBySession.get(sessionId);
        boolean isReplacement =
                former != null && former.rights().bytes() >= granted.rights().bytes();
        stream.sessionsWithoutRoom.remove(sessionId);
        Rights rights = stream.isLocal
                ? granted.rights()
                : bus.shared()
                        .rightsCopies()
                        .retain(
                                granted.rights(),
                                isReplacement
                                        || stream.possibleWaiters.contains(sessionId)
                                        || ownsOrWaits.test(sessionId));
        if (rights == null) {
            stream.sessionsWithoutRoom.add(sessionId);
            rights = Rights.NONE;
        }
        release(
                stream,
                stream.rightsBySession.put(
                        sessionId, new CommandBatch.GrantedRights(sessionId, granted.epoch(), rights)));
    }

    private void release(GatewayStream stream, CommandBatch.@Nullable GrantedRights granted) {
        if (granted != null && !stream.isLocal) {
            bus.shared().rightsCopies().release(granted.rights());
        }
    }

    /** Whether the node had no memory for the session's rights. The gateway sends the rights again after a request has been refused. */
    boolean lacksRoomFor(String gateway, String sessionId) {
        GatewayStream stream = byGateway.get(gateway);
        return stream != null && stream.sessionsWithoutRoom.contains(sessionId);
    }

    /**
     * Whether the message is outdated, because a batch that the gateway sent after it has already arrived. That batch may have subscribed
     * to the channel again.
     */
    boolean isOvertaken(CommandBatch.NoSubscribers message) {
        GatewayStream stream = byGateway.get(message.gateway());
        return stream != null && (stream.id != message.stream() || stream.receivedMessages > message.sentMessages());
    }

    /**
     * Checks the rights of a session again, in case its gateway misses a check. A session without known rights is allowed nothing. A call
     * of the HTTP API is checked only by its gateway, because its rights cannot change. A request that the gateway has
     * marked as forbidden passes, because the table does not execute it.
     */
    boolean isAllowed(String gateway, Command.ClientRequest command) {
        CommandBatch.GrantedRights granted = rightsOf(gateway, command.caller().sessionId());
        Request request = command.request();
        if (command.call() != null || command.isForbidden()) {
            return true;
        }
        return granted == null
                ? Rights.NONE.allowsRequest(request)
                : granted.rights().allowsRequest(request) || granted.rights().allowsOnlyAnOwner(request);
    }

    /** @return the latest rights that the gateway has sent for the session, or null if there are none */
    CommandBatch.@Nullable GrantedRights rightsOf(String gateway, String sessionId) {
        GatewayStream stream = byGateway.get(gateway);
        return stream == null ? null : stream.rightsBySession.get(sessionId);
    }

    /** @return the session's user, or null if the gateway has not announced the session in its current stream */
    @Nullable
    String userOf(String gateway, String sessionId) {
        GatewayStream stream = byGateway.get(gateway);
        return stream == null ? null : stream.usersBySession.get(sessionId);
    }

    /**
     * Tracks each session's user, and whether the session may be waiting for a lock. Forgets a session and its rights when its connection
     * ends or it leaves the shard; the gateway sends the rights again when it next announces the session.
     */
    void onCommand(String gateway, Command command) {
        GatewayStream stream = byGateway.get(gateway);
        if (stream == null) {
            return;
        }
        switch (command) {
            case Command.SessionOnline online -> stream.usersBySession.put(online.sessionId(), online.userId());
            case Command.ClientRequest client -> {
                if (!stream.isLocal && client.call() == null && client.request().mayWait()) {
                    stream.possibleWaiters.add(client.sessionId());
                }
            }
            case Command.SessionOffline offline -> removeRights(gateway, offline.sessionId(), offline.epoch());
            case Command.SessionLogout logout -> removeRights(gateway, logout.sessionId(), logout.epoch());
            case Command.ForgetSession(String sessionId, long epoch) -> removeRights(gateway, sessionId, epoch);
            default -> {}
        }
    }

    private void removeRights(String gateway, String sessionId, long epoch) {
        GatewayStream stream = byGateway.get(gateway);
        CommandBatch.GrantedRights known = rightsOf(gateway, sessionId);
        if (stream != null && (known == null || known.epoch() <= epoch)) {
            release(stream, stream.rightsBySession.remove(sessionId));
            stream.usersBySession.remove(sessionId);
            stream.possibleWaiters.remove(sessionId);
            stream.sessionsWithoutRoom.remove(sessionId);
        }
    }

    /** The gateways that have a stream. */
    List<String> gateways() {
        return List.copyOf(byGateway.keySet());
    }

    /** Ends the stream of a gateway. */
    void close(String gateway) {
        GatewayStream stream = byGateway.remove(gateway);
        if (stream != null) {
            stream.rightsBySession.values().forEach(granted -> release(stream, granted));
        }
    }

    /** @return the batch that was sent, null if the gateway has no stream */
    @Nullable
    EffectBatch send(String gateway, List<Effect> effects, long committedNanos) {
        GatewayStream stream = byGateway.get(gateway);
        if (stream == null) {
            return null;
        }
        EffectBatch batch = new EffectBatch(
                shard,
                stream.id,
                stream.sentMessages++,
                effects,
                bus.isLocal(gateway) ? committedNanos : EffectBatch.UNKNOWN_COMMIT_TIME);
        bus.send(gateway, batch);
        return batch;
    }

    /**
     * The strictest of the limits with which the nodes are configured.
     *
     * @param nodes the addresses of the nodes that are up. A node's first gateway has the same address as the node
     * @return null until all nodes have reported their limits
     */
    @Nullable
    TableLimits strictestLimits(Set<String> nodes) {
        TableLimits strictest = null;
        for (String node : nodes) {
            GatewayStream stream = byGateway.get(node);
            if (stream == null || stream.limits == null) {
                return null;
            }
            strictest = strictest == null ? stream.limits : TableLimits.strictest(strictest, stream.limits);
        }
        return strictest;
    }

    /** Closes the stream of every gateway that does not match the predicate. */
    void retainGateways(Predicate<String> isRetained) {
        gateways().stream().filter(isRetained.negate()).forEach(this::close);
    }

    /** How many messages each stream has received and sent so far, grouped by the node of its gateway. */
    Map<String, List<LeaderAnnouncement.StreamPosition>> positionsByNode() {
        Map<String, List<LeaderAnnouncement.StreamPosition>> positions = new HashMap<>();
        byGateway.forEach((gateway, stream) -> positions
                .computeIfAbsent(NodeBus.nodeOf(gateway), _ -> new ArrayList<>())
                .add(new LeaderAnnouncement.StreamPosition(
                        gateway, stream.id, stream.receivedMessages, stream.sentMessages)));
        return positions;
    }

    boolean hasStream(String gateway) {
        return byGateway.containsKey(gateway);
    }

    private static final class GatewayStream {
        private final long id;
        private final @Nullable TableLimits limits;
        private final Map<String, CommandBatch.GrantedRights> rightsBySession = new HashMap<>();
        private final Map<String, String> usersBySession = new HashMap<>();
        private final Set<String> sessionsWithoutRoom = new HashSet<>();

        /**
         * The sessions that have sent a request that may wait for a lock. Their rights are stored even if memory is short, because the
         * leader checks each new wait against them. The table cannot identify these sessions until it has applied their requests.
         */
        private final Set<String> possibleWaiters = new HashSet<>();

        /** Whether the gateway is on this node. If so, it has already counted the memory that the rights use. */
        private final boolean isLocal;

        private long receivedMessages;
        private long sentMessages;

        GatewayStream(long id, @Nullable TableLimits limits, boolean isLocal) {
            this.id = id;
            this.isLocal = isLocal;
            this.limits = limits;
        }
    }
}
