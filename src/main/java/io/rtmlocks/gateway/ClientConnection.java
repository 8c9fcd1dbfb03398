// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.auth.LoginRefusedException;
import io.rtmlocks.budget.Allowance;
import io.rtmlocks.budget.Cost;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.lock.Described;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.telemetry.Label.LoginResult;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.time.TimerWheel.Timer;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.CloseCode;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.RequestFrame;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a client, and the session that it has logged in to. Handles the frames that concern these two, and passes requests for
 * channels to the {@link RequestHandler}. Closes when the login takes too long, or its token expires.
 */
final class ClientConnection implements ClientSocket.Listener {

    private static final long TOKEN_WARNING_LEAD_MILLIS = 30_000;

    private final Gateway gateway;
    private final ClientSocket socket;
    private final WorkLimits workLimits;
    private final RequestHandler requestHandler;
    private final Consumer<ClientConnection> onClosed;

    /** Closes the connection: at first for lack of a login, then when the token expires. */
    private Timer closeTimer = Timer.NONE;

    private Timer tokenWarningTimer = Timer.NONE;
    private boolean isLoggingIn;
    private boolean isTokenRefused;
    private boolean isTokenDue;
    private @Nullable ClientSession session;
    private long renewals;
    private long acceptedRenewal;

    ClientConnection(
            Gateway gateway,
            ClientSocket socket,
            WorkLimits workLimits,
            RequestHandler requestHandler,
            Consumer<ClientConnection> onClosed) {
        this.gateway = gateway;
        this.socket = socket;
        this.workLimits = workLimits;
        this.requestHandler = requestHandler;
        this.onClosed = onClosed;
    }

    void open() {
        socket.open(this);
        int loginWithinMs = gateway.config().session().loginWithinMs();
        closeTimer =
                gateway.timers().after(loginWithinMs, () -> socket.closeForLimit(Limit.LOGIN_TIME, CloseCode.NO_LOGIN));
    }

    ClientSocket socket() {
        return socket;
    }

    void logIn(ClientSession newSession) {
        leaveAllowance();
        session = newSession;
        newSession.drawOn(gateway.allowances());
        closeTimer.cancel();
    }

    private void leaveAllowance() {
        if (session != null) {
            gateway.allowances().onDisconnected(session.allowance(), session.rates());
        }
    }

    @Override
    public void onText(String text) {
        RequestFrame frame;
        try {
            frame = RequestFrame.read(text);
        } catch (BadFrameException error) {
            onBadFrame(error);
            pace(Cost.FRAME + Cost.ofBytesIn(text.length()));
            return;
        }
        int length = text.length();
        boolean isOverByteRate = socket.isOverByteRate() && frame.operation() != Operation.HEARTBEAT;
        WorkLimits.Price price = workLimits.priceOf(frame, length, isTokenDue);
        long delayMillis = session == null ? 0 : price.pace(session.allowance());
        if (delayMillis == 0 && !mustAwaitReads(frame)) {
            onFrame(frame, length, price, isOverByteRate);
        } else {
            long deadlineMillis = gateway.timers().millis() + Allowance.DELAY_MILLIS_MAX;
            delay(frame, delayMillis, deadlineMillis, () -> onFrame(frame, length, price, isOverByteRate));
        }
    }

    private boolean mustAwaitReads(RequestFrame frame) {
        return session != null
                && WorkLimits.listsAllLocks(frame)
                && session.allowance().hasManyReads();
    }

    private void delay(RequestFrame frame, long millis, long deadlineMillis, Runnable handler) {
        socket.delayReading(Math.max(1, millis), () -> {
            if (session != null && session.isEnding()) {
                // Like the frames after it, which are never read.
                return;
            }
            if (mustAwaitReads(frame) && gateway.timers().millis() < deadlineMillis) {
                delay(frame, 1, deadlineMillis, handler);
            } else {
                handler.run();
            }
        });
    }

    /** Slows down a client that floods the node with frames that lead to nothing. */
    private void pace(int cost) {
        long delayMillis = session == null
                ? workLimits.paceStranger(socket.remoteAddress(), cost)
                : session.allowance().chargeAndPace(cost);
        if (delayMillis > 0) {
            socket.delayReading(delayMillis, () -> {});
        }
    }

    private void onBadFrame(BadFrameException error) {
        if (session == null && error.operation() != Operation.LOGIN) {
            fail(error.id(), error.operation(), ErrorCode.NOT_LOGGED_IN, "log in first", null);
        } else {
            fail(error.id(), error.operation(), error.code(), error.reason(), null);
        }
        if (error.isProtocolViolation()) {
            socket.onBadFrame();
        }
    }

    private void onFrame(RequestFrame frame, int length, WorkLimits.Price price, boolean isOverByteRate) {
        try {
            if (isOverByteRate) {
                String reason = "the connection exceeded limits.bytesPerSecond: send less data";
                refuseForRate(frame, new WorkLimits.Refusal(Limit.BYTES_PER_SECOND, reason, "TOO_MANY_BYTES", 0));
            } else if (session != null) {
                admit(session, frame, length, price);
            } else if (frame.operation() == Operation.LOGIN) {
                onLogin(frame, length);
            } else {
                fail(frame, ErrorCode.NOT_LOGGED_IN, "log in first");
            }
        } catch (BadFrameException error) {
            onBadFrame(error);
        }
        if (session == null && !isLoggingIn) {
            pace(Cost.HTTP_REQUEST + price.refusalCost());
        }
    }

    private void onLogin(RequestFrame frame, int length) throws BadFrameException {
        Login login = new Login(gateway, this, frame);
        WorkLimits.Refusal refusal = workLimits.admitLogin(frame, socket.remoteAddress());
        isLoggingIn = true;
        if (refusal == null) {
            String userId = frame.userId();
            String address = socket.remoteAddress();
            login.start().onComplete(result -> workLimits.chargeLogin(userId, length, address, !isTokenRefused));
        } else {
            gateway.meters().login(LoginResult.FAILED);
            refuseForRate(frame, refusal);
            socket.close(CloseCode.OVERLOADED);
        }
    }

    private void admit(ClientSession session, RequestFrame frame, int length, WorkLimits.Price price)
            throws BadFrameException {
        WorkLimits.Refusal refusal = workLimits.admit(session, frame, price);
        if (refusal == null) {
            onRequest(session, frame, length);
        } else {
            refuseForRate(frame, refusal);
        }
    }

    private void onRequest(ClientSession session, RequestFrame frame, int length) throws BadFrameException {
        switch (frame.operation()) {
            case HEARTBEAT -> {
                socket.onHeartbeatReply(frame.isVisible());
                session.delivery().onHeartbeatAcknowledged(frame.heartbeatNumber());
            }
            case PING -> succeed(frame);
            case LOGIN ->
                fail(
                        frame,
                        ErrorCode.ALREADY_LOGGED_IN,
                        "this connection is already logged in: open a new one to log in again");
            case LOGOUT -> gateway.presence().logout(session, CloseCode.DONE, () -> succeed(frame));
            case RENEW_TOKEN -> renewToken(session, frame);
            default -> requestHandler.onRequest(this, session, frame, length);
        }
    }

    /**
     * A refused token changes nothing: the former one stays in force until it expires. The connection is still read while a token waits for
     * its key, so a later renewal may be accepted first. That one then stays in force.
     */
    private void renewToken(ClientSession session, RequestFrame frame) throws BadFrameException {
        long renewal = ++renewals;
        long id = frame.id();
        gateway.authenticator()
                .authenticate(session.userId(), frame.token())
                .onComplete(
                        access -> onRenewed(session, id, renewal, access),
                        failure -> refuseToken(
                                id, Operation.RENEW_TOKEN, session.userId(), (LoginRefusedException) failure));
    }

    private void onRenewed(ClientSession session, long id, long renewal, Access access) {
        boolean isLatest = renewal > acceptedRenewal && session.isConnectedBy(socket);
        if (isLatest) {
            acceptedRenewal = renewal;
            gateway.presence().renewAccess(session, access);
            scheduleTokenExpiry(access, true);
        }
        succeed(id, Operation.RENEW_TOKEN, out -> {});
    }

    /**
     * Closes the connection with 4401 when the token expires, and warns the client before.
     *
     * <p>A login with little time left gets the warning at once. A renewal with little time left gets it halfway: a client that reacts to
     * each warning with a short token would renew without a pause otherwise.
     */
    void scheduleTokenExpiry(Access access, boolean isRenewal) {
        closeTimer.cancel();
        tokenWarningTimer.cancel();
        isTokenDue = false;
        if (socket.isClosed() || access.expiresAtUtcMillis() == Access.NEVER) {
            return;
        }
        TimerWheel timers = gateway.timers();
        long remainingMillis = access.expiresAtUtcMillis() - timers.utcMillis();
        if (session != null) {
            session.onTokenPresented(remainingMillis);
        }
        long warningMillis = Math.max(remainingMillis - TOKEN_WARNING_LEAD_MILLIS, isRenewal ? remainingMillis / 2 : 0);
        closeTimer = timers.after(remainingMillis, () -> socket.close(CloseCode.TOKEN_REFUSED));
        tokenWarningTimer = timers.after(warningMillis, () -> sendTokenWarning(access));
    }

    private void sendTokenWarning(Access access) {
        isTokenDue = true;
        socket.send(FrameWriter.event(out -> out.text("event", "session")
                .text("type", "TOKEN_WILL_EXPIRE")
                .number("expiresAt", access.expiresAtUtcMillis())
                .number("timestamp", gateway.timers().utcMillis())));
    }

    // Replies that the gateway gives without a shard

    private void succeed(RequestFrame frame) {
        succeed(frame.id(), frame.operation(), out -> {});
    }

    /** @param fields of this operation's reply */
    void succeed(long id, Operation operation, Described fields) {
        gateway.meters().countReply(operation, null);
        socket.send(FrameWriter.success(id, gateway.timers().utcMillis(), fields));
    }

    void fail(RequestFrame frame, ErrorCode code, String reason) {
        fail(frame.id(), frame.operation(), code, reason, null);
    }

    /** See {@link FrameWriter#failure}. */
    void fail(long id, @Nullable Operation operation, ErrorCode code, String reason, @Nullable String cause) {
        gateway.meters().countReply(operation, operation == null ? code : code.forOperation(operation));
        socket.send(FrameWriter.failure(id, gateway.timers().utcMillis(), operation, code, reason, cause));
    }

    void refuseForRate(RequestFrame frame, WorkLimits.Refusal refusal) {
        gateway.meters().limitExceeded(refusal.limit());
        gateway.meters().countReply(frame.operation(), ErrorCode.RATE_LIMITED);
        socket.send(FrameWriter.rateLimited(
                frame.id(),
                gateway.timers().utcMillis(),
                frame.operation(),
                refusal.reason(),
                refusal.cause(),
                refusal.retryAfterMillis()));
        socket.onRateLimited();
    }

    void refuseToken(long id, Operation operation, String userId, LoginRefusedException refusal) {
        isTokenRefused = true;
        gateway.refusalLog().loginRefused(userId, socket.remoteAddress(), refusal.reason());
        fail(id, operation, refusal.code(), refusal.reason(), null);
    }

    // Heartbeats and presence

    @Override
    public void onHeartbeatDue() {
        if (session != null) {
            gateway.heartbeats().onDue(session);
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
        if (session != null) {
            gateway.heartbeats().sendLast(session, returnMs);
        }
        socket.close(CloseCode.DRAINING);
    }

    @Override
    public void onIdle() {
        if (session == null || session.isEnding()) {
            return;
        }
        Login resuming = session.pendingLogin();
        if (resuming == null) {
            gateway.presence().onIdle(session);
        } else {
            resuming.onTimeout(session);
        }
    }

    @Override
    public void onActiveAgain() {
        if (session != null && !session.isEnding()) {
            gateway.presence().onActiveAgain(session);
        }
    }

    @Override
    public void onWritable() {
        if (session != null) {
            gateway.subscriptions().proceed(session);
        }
    }

    @Override
    public void onClosed(ClientSocket.Closure closure) {
        closeTimer.cancel();
        tokenWarningTimer.cancel();
        onClosed.accept(this);
        leaveAllowance();
        if (session != null && session.isConnectedBy(socket)) {
            gateway.presence().onConnectionClosed(session, closure);
        }
    }
}
