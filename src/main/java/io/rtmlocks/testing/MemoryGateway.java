// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import io.rtmlocks.client.Transport;
import io.rtmlocks.lock.Caller;
import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.ChannelType;
import io.rtmlocks.lock.Command;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.EventKind;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Moment;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.lock.Request;
import io.rtmlocks.lock.Revocation;
import io.rtmlocks.lock.TableLimits;
import io.rtmlocks.lock.Times;
import io.rtmlocks.version.FormatVersion;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.RequestFrame;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sessions and connections above the {@link LockTable} of a node: as in PROTOCOL.md §2, but without limits, login tokens and shards that
 * fail. Confined to the clock's event loop, except {@link #open}.
 */
final class MemoryGateway implements Transport {
    private static final String NAME = "node-1";
    private static final String OPERATOR = "_admin";
    private static final int NORMAL = 1000;
    private static final int BROKEN = 1006;

    private final TestClock clock;
    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final Map<String, MemorySession> sessions = new LinkedHashMap<>();
    private final EffectSender sender;
    private final Set<String> disconnectedUsers = new HashSet<>();
    private final Map<String, Deque<ErrorCode>> refusals = new HashMap<>();
    private long lastIndex;
    private long lastRequestOfOperator;
    private Runnable cancelTick = () -> {};

    MemoryGateway(TestClock clock) {
        this.clock = clock;
        this.sender = new EffectSender(clock, table, sessions);
        var unused = applyWithoutSending(new Command.VersionRaised(FormatVersion.CURRENT));
    }

    @Override
    public void open(URI url, Listener listener) {
        clock.execute(() -> listener.onOpen(new MemorySocket(listener)));
    }

    /** The client's end of a connection. */
    final class MemorySocket implements Socket {
        private final Listener client;

        @Nullable
        MemorySession session;

        private long heartbeats;
        private long acknowledged;
        private Runnable cancelHeartbeat = () -> {};

        MemorySocket(Listener client) {
            this.client = client;
        }

        @Override
        public void send(String text) {
            clock.execute(() -> onText(this, text));
        }

        @Override
        public void close(int code) {
            clock.execute(() -> end(this, code));
        }

        /** The service sends a frame. */
        void deliver(String text) {
            client.onText(text);
        }

        private void startHeartbeats() {
            cancelHeartbeat = clock.schedule(Times.HEARTBEAT_MILLIS, () -> {
                long number = ++heartbeats;
                deliver(FrameWriter.event(out -> out.text("event", "heartbeat")
                        .number("n", number)
                        .number("acked", acknowledged)
                        .flag("quorum", true)));
                startHeartbeats();
            });
        }
    }

    /** A session of a client, over several connections. */
    static final class MemorySession {
        final String id;
        final String userId;

        /** Requests without a reply, by id. */
        final Map<Long, Request> pending = new HashMap<>();

        final Map<ChannelKey, Request.Subscribe> subscriptions = new HashMap<>();
        long epoch;

        /** Null while the client is not connected. */
        @Nullable
        MemorySocket socket;

        MemorySession(String id, String userId) {
            this.id = id;
            this.userId = userId;
        }

        void deliver(String frame) {
            if (socket != null) {
                socket.deliver(frame);
            }
        }

        boolean isSubscribedTo(ChannelKey channel, EventKind kind) {
            Request.Subscribe request = subscriptions.get(channel);
            return request != null
                    && switch (kind) {
                        case LOCK -> request.withLock();
                        case STORAGE -> request.withStorage();
                        case QUEUE -> request.withQueue();
                    };
        }
    }

    // Commands of the test

    void revoke(String channel, String lockName) {
        apply(new Command.SessionOnline(OPERATOR, 1, OPERATOR, NAME));
        Caller operator = new Caller(OPERATOR, 1, ++lastRequestOfOperator);
        ChannelKey key = new ChannelKey(ChannelType.MESSAGE, channel);
        apply(new Command.ClientRequest(operator, new Request.RevokeLock(key, lockName, null, new Revocation("", ""))));
    }

    void disconnect(String userId) {
        disconnectedUsers.add(userId);
        for (MemorySession session : List.copyOf(sessions.values())) {
            if (session.socket != null && session.userId.equals(userId)) {
                breakConnection(session.socket);
            }
        }
    }

    private void breakConnection(MemorySocket socket) {
        end(socket, BROKEN);
        socket.client.onClose(BROKEN, "the test broke the connection");
    }

    void reconnect(String userId) {
        disconnectedUsers.remove(userId);
    }

    void refuseNext(String operation, ErrorCode error) {
        refusals.computeIfAbsent(operation, any -> new ArrayDeque<>()).add(error);
    }

    // Connections

    private void onText(MemorySocket socket, String text) {
        try {
            RequestFrame frame = RequestFrame.read(text);
            Deque<ErrorCode> planned = refusals.getOrDefault(frame.operation().op(), new ArrayDeque<>());
            if (!planned.isEmpty()) {
                fail(socket, frame.id(), frame.operation(), planned.remove(), "refused by the test");
            } else if (frame.operation() == Operation.LOGIN) {
                logIn(socket, frame);
            } else if (socket.session != null && socket.session.socket == socket) {
                onRequest(socket, socket.session, frame);
            }
        } catch (BadFrameException e) {
            fail(socket, e.id(), e.operation(), e.code(), e.reason());
        }
    }

    private void fail(MemorySocket socket, long id, @Nullable Operation operation, ErrorCode error, String reason) {
        socket.deliver(FrameWriter.failure(id, clock.utcMillis(), operation, error, reason, null));
    }

    private void logIn(MemorySocket socket, RequestFrame frame) throws BadFrameException {
        String userId = frame.userId();
        if (disconnectedUsers.contains(userId)) {
            breakConnection(socket);
            return;
        }
        MemorySession known = sessions.get(String.valueOf(frame.resumeToken()));
        MemorySession session = known == null ? new MemorySession("session-" + sessions.size(), userId) : known;
        sessions.put(session.id, session);
        session.epoch++;
        session.socket = socket;
        socket.session = session;
        List<Effect> effects = applyWithoutSending(new Command.SessionOnline(session.id, session.epoch, userId, NAME));
        socket.deliver(FrameWriter.success(frame.id(), clock.utcMillis(), out -> {
            out.text("userId", userId)
                    .text("sessionId", session.id)
                    .text("resumeToken", session.id)
                    .flag("resumed", known != null)
                    .number("heartbeatMs", Times.HEARTBEAT_MILLIS)
                    .number("offlineAfterMs", Times.OFFLINE_AFTER_MILLIS)
                    .text("node", NAME);
            effects.stream()
                    .filter(effect -> known != null && effect instanceof Effect.Resumed)
                    .map(Effect.Resumed.class::cast)
                    .forEach(
                            resumed -> out.list("held", resumed.heldLocks()).list("waiting", resumed.queuedRequests()));
        }));
        effects.forEach(effect -> effect.accept(sender));
        socket.startHeartbeats();
    }

    private void onRequest(MemorySocket socket, MemorySession session, RequestFrame frame) throws BadFrameException {
        switch (frame.operation()) {
            case HEARTBEAT -> socket.acknowledged = Math.max(socket.acknowledged, frame.heartbeatNumber());
            case PING, RENEW_TOKEN -> socket.deliver(FrameWriter.success(frame.id(), clock.utcMillis(), out -> {}));
            case LOGOUT -> {
                end(socket, NORMAL);
                socket.deliver(FrameWriter.success(frame.id(), clock.utcMillis(), out -> {}));
            }
            default -> {
                Request request = frame.toRequest();
                session.pending.put(frame.id(), request);
                apply(new Command.ClientRequest(new Caller(session.id, session.epoch, frame.id()), request));
            }
        }
    }

    private void end(MemorySocket socket, int code) {
        MemorySession session = socket.session;
        socket.cancelHeartbeat.run();
        if (session != null && session.socket == socket) {
            session.socket = null;
            session.subscriptions.clear();
            apply(
                    code == NORMAL
                            ? new Command.SessionLogout(session.id, session.epoch)
                            : new Command.SessionOffline(session.id, session.epoch));
        }
    }

    // The table

    private void apply(Command command) {
        applyWithoutSending(command).forEach(effect -> effect.accept(sender));
    }

    private List<Effect> applyWithoutSending(Command command) {
        Moment moment = new Moment(clock.utcMillis(), clock.nowMillis());
        List<Effect> effects = table.apply(++lastIndex, moment, command);
        cancelTick.run();
        long dueMillis = table.nextDeadlineMillis();
        cancelTick = dueMillis == Long.MAX_VALUE
                ? () -> {}
                : clock.schedule(dueMillis - clock.nowMillis(), () -> apply(new Command.Tick()));
        return effects;
    }
}
