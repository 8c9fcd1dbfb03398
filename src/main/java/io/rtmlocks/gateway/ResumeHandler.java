// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.SessionTakeover;
import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.gateway.LoginHandler.Login;
import io.rtmlocks.gateway.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.socket.RateLimit;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.LockView;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.lock.Request;
import io.rtmlocks.telemetry.Label.LoginResult;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.wire.CloseCode;
import io.rtmlocks.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives each login its session, and replies: the session of its resume token, from this node or another one, or a new session.
 *
 * <p>A session is resumed when all shards that know it have reported what it holds and waits for.
 */
final class ResumeHandler {

    /** A node that has stopped never confirms that it has let go of the session. */
    private static final int TAKEOVER_TIMEOUT_MILLIS = 1_000;

    private final SessionRegistry sessions;
    private final Presence presence;
    private final ShardSender shardSender;
    private final ReplySender replies;
    private final NodeBus bus;
    private final TimerWheel timers;
    private final GatewaySettings settings;
    private final GatewayMeters meters;
    private final PublicUrls publicUrls;
    private final Map<ClientSession, ResumeProgress> pendingResumes = new HashMap<>();

    ResumeHandler(
            SessionRegistry sessions,
            Presence presence,
            ShardSender shardSender,
            ReplySender replies,
            NodeBus bus,
            TimerWheel timers,
            GatewaySettings settings,
            GatewayMeters meters,
            PublicUrls publicUrls) {
        this.sessions = sessions;
        this.presence = presence;
        this.shardSender = shardSender;
        this.replies = replies;
        this.bus = bus;
        this.timers = timers;
        this.settings = settings;
        this.meters = meters;
        this.publicUrls = publicUrls;
    }

    void startSession(Login login) {
        ClientSession localSession = sessions.resume(login.resumeToken(), login.userId());
        if (localSession != null) {
            resume(login, localSession, localSession.shards().registered(), new ResumeProgress(false));
            return;
        }
        SessionRegistry.ResumeTokens.Claims claims = sessions.findElsewhere(login.resumeToken(), login.userId());
        if (shardSender.isCutOff(timers.millis())) {
            refuse(login, "this node is cut off from most of the cluster: log in at another one, or again later");
        } else if (claims != null) {
            takeOver(login, claims);
        } else {
            startNewSession(login);
        }
    }

    private void startNewSession(Login login) {
        ClientSession session = newSession(sessions.newRandomId(), login);
        sessions.add(session);
        session.connect(login.socket());
        session.setReloadMillis(login.reloadMillis());
        login.connection().logIn(session);
        reply(login, session, null);
    }

    private ClientSession newSession(String id, Login login) {
        long nowMillis = timers.millis();
        GatewayLimits limits = settings.config().limits();
        return new ClientSession(
                id,
                login.userId(),
                login.access(),
                new RateLimit(limits.acquirePerSecond(), limits.requestBurst(), nowMillis),
                new RateLimit(limits.opsPerSecond(), limits.requestBurst(), nowMillis));
    }

    /** Resumes a session of another node. Any shard may know it. */
    private void takeOver(Login login, SessionRegistry.ResumeTokens.Claims claims) {
        ClientSession stale = sessions.byId(claims.sessionId());
        if (stale != null) {
            presence.onTakenOverElsewhere(stale);
        }
        ClientSession session = newSession(claims.sessionId(), login);
        session.logins().onTakenOver(claims.loginCount() + 1, login.resumeToken());
        for (int shard = 0; shard < settings.config().cluster().shards(); shard++) {
            session.shards().register(shard);
        }
        sessions.add(session);
        session.logins().offsetEpoch();
        List<Integer> awaitedShards = new ArrayList<>(session.shards().registered());
        if (bus.liveNodes().isLive(claims.gatewayAddress())) {
            awaitedShards.add(SessionShards.FORMER_GATEWAY);
            bus.send(
                    claims.gatewayAddress(),
                    new SessionTakeover(session.id(), session.logins().count(), bus.address()));
            timers.after(TAKEOVER_TIMEOUT_MILLIS, () -> session.shards().onReply(SessionShards.FORMER_GATEWAY));
        }
        resume(login, session, awaitedShards, new ResumeProgress(true));
    }

    private void resume(
            Login login, ClientSession session, Collection<Integer> awaitedShards, ResumeProgress progress) {
        session.renewAccess(login.access());
        session.setReloadMillis(login.reloadMillis());
        session.requests().onEarlierIds(login.requestId());
        login.connection().logIn(session);
        pendingResumes.put(session, progress);
        timers.after(settings.deliveryTimeoutMs(), () -> onTimeout(login, session, progress));
        presence.resume(session, login.socket(), awaitedShards, () -> onShardsReplied(login, session, progress));
    }

    private void onTimeout(Login login, ClientSession session, ResumeProgress progress) {
        if (!pendingResumes.remove(session, progress)) {
            return;
        }
        session.ignoreLastClosure();
        if (session.isConnectedBy(login.socket())) {
            refuse(login, "the shards did not report the session in time: log in again");
        }
    }

    private void refuse(Login login, String reason) {
        meters.login(LoginResult.FAILED);
        replies.fail(login.socket(), login.requestId(), Operation.LOGIN, ErrorCode.UNAVAILABLE, reason);
        login.socket().close(CloseCode.OVERLOADED);
    }

    /** Begins a new session when no shard knows the former one, or a shard has lost its state and with it a lock of the session. */
    private void onShardsReplied(Login login, ClientSession session, ResumeProgress progress) {
        pendingResumes.remove(session);
        if (!session.isConnected()) {
            presence.applyLastClosure(session);
        } else if (progress.wasKnown() && !session.shards().hasLostState()) {
            reply(login, session, progress);
        } else {
            presence.abandon(session, progress.isSuperseded());
            startNewSession(login);
        }
    }

    /** @param progress null for a new session */
    private void reply(Login login, ClientSession session, @Nullable ResumeProgress progress) {
        presence.cancelForbiddenWaits(session);
        meters.login(progress == null ? LoginResult.NEW : LoginResult.RESUMED);
        replies.succeed(login.socket(), login.requestId(), Operation.LOGIN, out -> {
            out.text("userId", session.userId())
                    .text("sessionId", session.id())
                    .text("resumeToken", session.logins().resumeToken())
                    .flag("resumed", progress != null)
                    .number("heartbeatMs", settings.config().session().heartbeatMs())
                    .number("offlineAfterMs", settings.config().session().offlineAfterMs())
                    .text("node", settings.config().node().name());
            if (progress != null) {
                out.list("held", progress.held()).list("waiting", allowedWaits(session, progress.waiting()));
            }
        });
        session.delivery().release();
        publicUrls.sendTo(session);
        login.connection().scheduleTokenExpiry(session.access().expiresAtUtcMillis());
        login.socket().resumeReading();
    }

    private static List<LockView.QueuedRequest> allowedWaits(
            ClientSession session, List<LockView.QueuedRequest> waits) {
        return waits.stream()
                .filter(wait -> {
                    PendingRequest pending = session.requests().get(wait.requestId());
                    return pending == null || !pending.isRightRevoked();
                })
                .toList();
    }

    boolean isResuming(ClientSession session) {
        return pendingResumes.containsKey(session);
    }

    /** A shard reports what a session that is being resumed holds and waits for. */
    void onShardResumed(ClientSession session, int shard, Effect.Resumed resumed) {
        ResumeProgress progress = pendingResumes.get(session);
        boolean isAwaited = session.shards().isAwaited(shard);
        if (progress == null || !isAwaited || resumed.epoch() != session.epoch()) {
            return;
        }
        progress.onKnown(resumed.wasKnown());
        session.requests().onEarlierIds(resumed.highestCachedRequestId());
        if (hasNewerWait(session, shard, resumed) && progress.askAgain(shard)) {
            shardSender.announceOnline(session, shard);
            return;
        }
        progress.addReport(resumed);
        resumed.queuedRequests().stream()
                .collect(Collectors.groupingBy(LockView.QueuedRequest::requestId))
                .values()
                .forEach(places -> addPendingWait(session, places));
        session.shards().onReply(shard);
    }

    /** Whether the gateway has sent the shard another wait since the report. The next report has that as well. */
    private boolean hasNewerWait(ClientSession session, int shard, Effect.Resumed resumed) {
        Set<Long> reportedWaits = new HashSet<>();
        resumed.queuedRequests().forEach(each -> reportedWaits.add(each.requestId()));
        return session.requests().waits().stream()
                .anyMatch(wait -> !reportedWaits.contains(wait.id())
                        && shardSender.shardOf(wait.request().channel()) == shard);
    }

    /** The client gets the reply of a wait that began at another node, also when it does not repeat the request. */
    private void addPendingWait(ClientSession session, List<LockView.QueuedRequest> places) {
        LockView.QueuedRequest first = places.get(0);
        List<String> lockNames =
                places.stream().map(LockView.QueuedRequest::lockName).toList();
        Request.AcquireLock acquire = new Request.AcquireLock(
                first.channel(),
                first.lockName(),
                places.size() == 1 ? List.of() : lockNames,
                Request.GrantTerms.DEFAULT,
                new Request.WaitTerms(true, 0, false),
                new Request.NewLock(false, 0, 0),
                null);
        session.requests().addWaitFromElsewhere(first.requestId(), acquire, meters.nowNanos());
    }

    /** Another gateway takes a session over. It gets what this one could not deliver. */
    void onTakeover(SessionTakeover takeover) {
        ClientSession session = sessions.byId(takeover.sessionId());
        boolean isKnown = session != null && session.logins().count() < takeover.loginCount();
        List<Effect.Loss> acknowledgedLosses = List.of();
        List<String> queuedFrames = List.of();
        if (session != null && isKnown) {
            acknowledgedLosses = session.delivery().acknowledgedLosses();
            queuedFrames = session.delivery().queuedFrames();
            presence.onTakenOverElsewhere(session);
        }
        bus.send(
                takeover.gateway(),
                new SessionTakeover.Confirmed(
                        takeover.sessionId(), takeover.loginCount(), isKnown, acknowledgedLosses, queuedFrames));
    }

    /** The gateway that had the session has let go of it, if it knew it. */
    void onTakeoverConfirmed(SessionTakeover.Confirmed confirmed) {
        ClientSession session = sessions.byId(confirmed.sessionId());
        ResumeProgress progress = pendingResumes.get(session);
        if (session != null && progress != null && session.logins().count() == confirmed.loginCount()) {
            progress.onKnown(confirmed.wasKnown());
            session.delivery().continueAfter(confirmed);
            session.shards().onReply(SessionShards.FORMER_GATEWAY);
        }
    }

    /** See {@link ResumeProgress#isFirstReplyDuringTakeover}. */
    boolean isFirstReplyDuringTakeover(ClientSession session, long requestId) {
        ResumeProgress progress = pendingResumes.get(session);
        return progress != null && progress.isFirstReplyDuringTakeover(requestId);
    }

    /** The session goes on at another node, with a later token than that of the login: a new session begins. */
    void onSuperseded(ClientSession session) {
        ResumeProgress progress = pendingResumes.get(session);
        if (progress != null) {
            progress.onSuperseded();
            session.shards().stopAwaiting();
        }
    }

    /** What shards and the former gateway have reported of a session that is being resumed. */
    private static final class ResumeProgress {

        private final List<LockView.HeldLock> held = new ArrayList<>();
        private final List<LockView.QueuedRequest> waiting = new ArrayList<>();
        private final Set<Long> repliedRequests = new HashSet<>();
        private final Set<Integer> askedAgainShards = new HashSet<>();
        private final boolean isTakeover;
        private boolean wasKnown;
        private boolean isSuperseded;

        /** @param isTakeover whether the session comes from another node */
        ResumeProgress(boolean isTakeover) {
            this.isTakeover = isTakeover;
            this.wasKnown = !isTakeover;
        }

        List<LockView.HeldLock> held() {
            return held;
        }

        List<LockView.QueuedRequest> waiting() {
            return waiting;
        }

        void addReport(Effect.Resumed resumed) {
            held.addAll(resumed.heldLocks());
            waiting.addAll(resumed.queuedRequests());
        }

        /** @return false when the shard was asked for a second report before */
        boolean askAgain(int shard) {
            return askedAgainShards.add(shard);
        }

        /** A shard or the former gateway says whether it knows the session; one that does is enough. */
        void onKnown(boolean isKnown) {
            wasKnown |= isKnown;
        }

        /** The session goes on at another node, with a later token than this login has. */
        void onSuperseded() {
            wasKnown = false;
            isSuperseded = true;
        }

        boolean wasKnown() {
            return wasKnown;
        }

        boolean isSuperseded() {
            return isSuperseded;
        }

        /** Whether the session comes from another node, and this is the first reply to the request since. */
        boolean isFirstReplyDuringTakeover(long requestId) {
            return isTakeover && repliedRequests.add(requestId);
        }
    }
}
