// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.time.TimerWheel.Timer;
import io.rtmlocks.wire.CloseCode;
import io.rtmlocks.wire.FrameWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a client, and the session that it has logged in to. Closes when the login takes too long, or its token expires.
 */
final class ClientConnection implements ClientSocket.Listener {

    private final ClientSocket socket;
    private final TimerWheel timers;
    private final RequestHandler requestHandler;
    private final Presence presence;
    private final Subscriptions subscriptions;
    private final ShardSender shardSender;
    private final Consumer<ClientConnection> onClosed;
    private final TokenExpiry tokenExpiry;
    private Timer loginTimer = Timer.NONE;
    private @Nullable ClientSession session;

    ClientConnection(
            ClientSocket socket,
            TimerWheel timers,
            RequestHandler requestHandler,
            Presence presence,
            Subscriptions subscriptions,
            ShardSender shardSender,
            Consumer<ClientConnection> onClosed) {
        this.socket = socket;
        this.timers = timers;
        this.requestHandler = requestHandler;
        this.presence = presence;
        this.subscriptions = subscriptions;
        this.shardSender = shardSender;
        this.onClosed = onClosed;
        this.tokenExpiry = new TokenExpiry(socket, timers);
    }

    void open(int loginWithinMs) {
        socket.open(this);
        loginTimer = timers.after(loginWithinMs, () -> socket.closeForLimit(Limit.LOGIN_TIME, CloseCode.NO_LOGIN));
    }

    ClientSocket socket() {
        return socket;
    }

    /** @return null before the login */
    @Nullable
    ClientSession session() {
        return session;
    }

    void logIn(ClientSession newSession) {
        session = newSession;
        loginTimer.cancel();
    }

    /** @param expiresAtUtcMillis {@code Access#NEVER} for a token that does not expire */
    void scheduleTokenExpiry(long expiresAtUtcMillis) {
        if (!socket.isClosed()) {
            tokenExpiry.schedule(expiresAtUtcMillis);
        }
    }

    @Override
    public void onText(String text) {
        requestHandler.onText(this, text);
    }

    @Override
    public void onHeartbeatDue() {
        if (session != null && !session.shards().isAwaiting()) {
            session.delivery().sendHeartbeat(shardSender.isConfirmedOnline(session));
        }
    }

    /** Sends a heartbeat as soon as all shards count the session as online again: its locks may have little time left. */
    void confirmOnlineAgain() {
        if (session != null
                && session.delivery().isUnconfirmed()
                && !socket.isSlowConsumer()
                && shardSender.isConfirmedOnline(session)) {
            session.delivery().sendHeartbeat(true);
        }
    }

    /**
     * The node stops. A client that counts as online is told until when its locks wait for it. The others do not get the close code that
     * promises more than their ttl.
     *
     * @param returnMs for how long the locks wait at least, 0 for no longer than the ttl
     */
    void closeForDrain(int returnMs) {
        if (session != null && !session.isOnline()) {
            socket.disconnect();
            return;
        }
        if (session != null && !session.shards().isAwaiting()) {
            session.delivery().sendLastHeartbeat(shardSender.isConfirmedOnline(session), returnMs);
        }
        socket.close(CloseCode.DRAINING);
    }

    @Override
    public void onIdle() {
        if (session != null) {
            presence.onIdle(session);
        }
    }

    @Override
    public void onActiveAgain() {
        if (session != null) {
            presence.onActiveAgain(session);
        }
    }

    @Override
    public void onWritable() {
        if (session != null) {
            subscriptions.onWritable(session);
        }
    }

    @Override
    public void onClosed(ClientSocket.Closure closure) {
        loginTimer.cancel();
        tokenExpiry.cancel();
        onClosed.accept(this);
        if (session != null && session.isConnectedBy(socket)) {
            presence.onConnectionClosed(session, closure);
        }
    }

    /**
     * Closes a connection with 4401 when its login token expires, and warns the client before.
     *
     * <p>A login with little time left gets the warning at once. A renewal with little time left gets it halfway: a client that answers
     * each warning with a short token would renew without a pause otherwise.
     */
    private static final class TokenExpiry {
        private static final long WARNING_LEAD_MILLIS = 30_000;

        private final ClientSocket socket;
        private final TimerWheel timers;
        private boolean isRenewal;
        private Timer warningTimer = Timer.NONE;
        private Timer closeTimer = Timer.NONE;

        TokenExpiry(ClientSocket socket, TimerWheel timers) {
            this.socket = socket;
            this.timers = timers;
        }

        /** @param expiresAtUtcMillis {@link Access#NEVER} for a token that does not expire */
        void schedule(long expiresAtUtcMillis) {
            cancel();
            if (expiresAtUtcMillis != Access.NEVER) {
                long remainingMillis = expiresAtUtcMillis - timers.utcMillis();
                closeTimer = timers.after(remainingMillis, () -> socket.close(CloseCode.TOKEN_REFUSED));
                warningTimer = timers.after(
                        Math.max(remainingMillis - WARNING_LEAD_MILLIS, isRenewal ? remainingMillis / 2 : 0),
                        () -> sendWarning(expiresAtUtcMillis));
            }
            isRenewal = true;
        }

        private void sendWarning(long expiresAtUtcMillis) {
            socket.send(FrameWriter.event(out -> out.text("event", "session")
                    .text("type", "TOKEN_WILL_EXPIRE")
                    .number("expiresAt", expiresAtUtcMillis)
                    .number("timestamp", timers.utcMillis())));
        }

        void cancel() {
            warningTimer.cancel();
            closeTimer.cancel();
        }
    }
}
