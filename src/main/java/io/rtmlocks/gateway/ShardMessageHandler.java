// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.auth.TicketSigner;
import io.rtmlocks.budget.Cost;
import io.rtmlocks.bus.BlockList;
import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.bus.ForwardedRequest;
import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.bus.LeaderAnnouncement;
import io.rtmlocks.bus.NodeUrl;
import io.rtmlocks.bus.SessionTakeover;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.PendingLogin;
import io.rtmlocks.gateway.session.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.gateway.upstream.ShardSender;
import io.rtmlocks.gateway.upstream.ShardStream;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.EffectVisitor;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.version.FormatVersion;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.NameRules;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** Handles messages of shards and other gateways: passes effects on to the sessions of this gateway. */
final class ShardMessageHandler implements EffectVisitor, GatewayEndpoint {

    private static final String GRANTS_PAUSED_REASON =
            "the service lost most of its disks and grants no locks until all earlier grants have expired: try again later";

    /** Why a leader does not take a request, named as {@code detail.cause}. */
    private enum Shortage {
        OVERLOADED(Limit.SHARD_BACKLOG, ErrorCode.UNAVAILABLE, "the service is overloaded: try again after a pause"),
        DISK_FULL(
                Limit.DISK_SPACE,
                ErrorCode.UNAVAILABLE,
                "the service's disk is full: try again once space has been freed"),
        STATE_FULL(
                Limit.STATE_BYTES,
                ErrorCode.FAILED,
                "the service has no room for another session (limits.stateBytes): try again later");

        private final Limit limit;
        private final ErrorCode code;
        private final String reason;

        Shortage(Limit limit, ErrorCode code, String reason) {
            this.limit = limit;
            this.code = code;
            this.reason = reason;
        }

        static Shortage of(Effect.NotAccepted effect) {
            return effect.isOverloaded() ? OVERLOADED : effect.isStateFull() ? STATE_FULL : DISK_FULL;
        }
    }

    private final Gateway gateway;
    private final SessionRegistry sessions;
    private final ShardSender shardSender;
    private final Vertx vertx;
    private final TicketSigner tickets;
    private final RequestForwarder requestForwarder;
    private final PresenceReports presenceReports;

    // Of the batch whose effects are being handled
    private int currentShard;
    private long batchReceivedNanos;
    private long batchCommittedNanos;
    private boolean hasSentLockLost;

    ShardMessageHandler(Gateway gateway, Vertx vertx, TicketSigner tickets, RequestForwarder requestForwarder) {
        this.gateway = gateway;
        this.sessions = gateway.sessions();
        this.shardSender = gateway.shardSender();
        this.vertx = vertx;
        this.tickets = tickets;
        this.requestForwarder = requestForwarder;
        this.presenceReports = new PresenceReports(gateway);
    }

    @Override
    public void onEffects(EffectBatch batch) {
        if (shardSender.hasShard(batch.shard())
                && shardSender.stream(batch.shard()).acceptNext(batch)) {
            currentShard = batch.shard();
            batchReceivedNanos = gateway.meters().nowNanos();
            batchCommittedNanos = batch.committedNanos();
            hasSentLockLost = false;
            for (Effect effect : batch.effects()) {
                effect.accept(this);
            }
            if (hasSentLockLost) {
                shardSender.stream(batch.shard()).acknowledge(batch);
            }
            gateway.subscriptions().feeds().onEffectsHandled();
        }
    }

    @Override
    public void onRefused(CommandBatch.Refused refused) {
        if (shardSender.hasShard(refused.shard())
                && shardSender.stream(refused.shard()).onRefused(refused)) {
            sessions.all().stream()
                    .flatMap(session -> session.requests().all().stream())
                    .filter(pending -> shardSender.shardOf(pending.request().channel()) == refused.shard())
                    .forEach(pending -> pending.onRefused(refused.stream(), refused.sequenceNumber()));
            gateway.calls().onRefused(refused);
        }
    }

    @Override
    public void onLeaderAnnouncement(LeaderAnnouncement announcement) {
        gateway.bus().onVersionUsed(announcement.version());
        // A leader of the previous release announces itself also while its table has an older format.
        if (shardSender.hasShard(announcement.shard()) && announcement.version() >= FormatVersion.PREVIOUS) {
            shardSender.onLeaderAnnouncement(announcement, gateway.timers().millis());
            gateway.signOuts().onAnnouncement(announcement);
        }
    }

    @Override
    public void onBlocks(BlockList blocks) {
        if (shardSender.hasShard(blocks.shard())) {
            gateway.signOuts().onBlocks(blocks);
        }
    }

    @Override
    public void onNodeUrl(NodeUrl node) {
        gateway.publicUrls().onNodeUrl(node);
    }

    @Override
    public void onForwardedRequest(ForwardedRequest request) {
        requestForwarder.serve(request);
    }

    @Override
    public void onForwardedResponse(ForwardedRequest.Response response) {
        requestForwarder.onResponse(response);
    }

    @Override
    public void onSessionTakeover(SessionTakeover takeover) {
        gateway.locator().onTakeover(takeover);
    }

    @Override
    public void onNodeGone(String node) {
        gateway.locator().onNodeGone(node);
    }

    @Override
    public void onTakeoverConfirmed(SessionTakeover.Confirmed confirmed) {
        gateway.locator().onConfirmed(confirmed);
    }

    /** Drops a reply that no request waits for, except that of a wait which the session brought from another node. */
    @Override
    public void replied(Effect.Replied effect) {
        ClientSession session = sessions.byId(effect.sessionId());
        if (session == null) {
            gateway.calls().onReplied(effect);
            return;
        }
        if (gateway.subscriptions().takesReply(session, effect)) {
            return;
        }
        if (session.shards().isUnreported(currentShard)
                && effect.stampedReply().reply().rejection() == null) {
            // It answers an earlier stream. The request stays pending, and is answered again after the losses.
            return;
        }
        PendingRequest pending = session.requests().complete(effect.requestId());
        PendingLogin login = session.pendingLogin();
        if (pending != null) {
            onReply(session, pending, effect.stampedReply());
        } else if (login != null && login.isTakeover() && effect.isDeferred()) {
            session.delivery().send(FrameWriter.reply(effect.requestId(), effect.stampedReply()));
        }
    }

    private void onReply(ClientSession session, PendingRequest pending, StampedReply stampedReply) {
        Rejection rejection = stampedReply.reply().rejection();
        if (rejection != null) {
            gateway.meters().limits().onRejected(rejection, session.userId());
            complete(session, pending, ErrorCode.of(rejection.kind()), FrameWriter.reply(pending.id(), stampedReply));
        } else if (pending.request().operation() == Operation.GET_TICKET) {
            sendTicket(session, pending, stampedReply);
        } else {
            if (pending.request() instanceof Request.AcquireLock) {
                session.shards().onGranted(currentShard);
            }
            complete(session, pending, null, FrameWriter.reply(pending.id(), stampedReply));
        }
    }

    /**
     * Other clients would wait while this thread signs, so a worker does it.
     *
     * @param stampedReply the lock, which its shard shows to the owner only
     */
    private void sendTicket(ClientSession session, PendingRequest pending, StampedReply stampedReply) {
        ChannelKey channel = pending.request().channel();
        LockView lock = ((Reply.LockList) stampedReply.reply()).locks().get(0);
        long utcMillis = stampedReply.utcMillis();
        String refusal = tickets.refusal(lock);
        if (refusal != null) {
            refuseTicket(session, pending, utcMillis, refusal);
            return;
        }
        boolean mayWriteStorage = session.rights().allows(Operation.SET_METADATA, channel.name(), "");
        vertx.executeBlocking(tickets.prepare(session.userId(), channel, lock, utcMillis, mayWriteStorage), false)
                .onSuccess(ticket -> {
                    Described fields = out -> out.channel(channel)
                            .text("lockName", lock.lockName())
                            .text("ticket", ticket)
                            .optionalNumber("endsInMs", lock.endsInMillis());
                    complete(session, pending, null, FrameWriter.success(pending.id(), utcMillis, fields));
                })
                .onFailure(e -> refuseTicket(session, pending, utcMillis, "the node cannot sign tickets: " + e));
    }

    private void refuseTicket(ClientSession session, PendingRequest pending, long utcMillis, String reason) {
        String frame =
                FrameWriter.failure(pending.id(), utcMillis, Operation.GET_TICKET, ErrorCode.FAILED, reason, null);
        complete(session, pending, ErrorCode.FAILED, frame);
    }

    @Override
    public void requestForbidden(Effect.RequestForbidden effect) {
        ClientSession session = sessions.byId(effect.sessionId());
        PendingRequest pending = session == null ? null : session.requests().complete(effect.requestId());
        if (session != null && pending != null) {
            refuse(session, pending, ErrorCode.FORBIDDEN, Rights.refusalOf(pending.request()), null);
        }
    }

    /** @param cause for {@code detail.cause}, or null */
    private void refuse(
            ClientSession session, PendingRequest pending, ErrorCode code, String reason, @Nullable String cause) {
        Operation operation = pending.request().operation();
        ErrorCode error = code.forOperation(operation);
        String frame = FrameWriter.failure(pending.id(), gateway.timers().utcMillis(), operation, error, reason, cause);
        complete(session, pending, error, frame);
    }

    /**
     * Another copy of the request may still be applied: one that the shard got earlier, or the one with which the client repeats the
     * request on its next connection, before it reads this refusal there.
     */
    @Override
    public void notAccepted(Effect.NotAccepted effect) {
        Shortage shortage = Shortage.of(effect);
        ClientSession session = sessions.byId(effect.sessionId());
        String userId = session == null ? gateway.calls().userOf(effect.sessionId()) : session.userId();
        gateway.meters().limits().requestRefused(shortage.limit, userId);
        if (shortage == Shortage.OVERLOADED) {
            gateway.admission().onShed(userId);
        }
        gateway.calls().onNotApplied(effect.sessionId(), effect.requestId(), shortage.reason, shortage.name());
        PendingRequest pending = session == null ? null : session.requests().complete(effect.requestId());
        if (session == null || pending == null) {
            return;
        }
        boolean isOutcomeUnknown =
                pending.isPossiblyApplied() || !session.delivery().isOpen();
        if (isOutcomeUnknown) {
            session.requests().markOutcomeUnknown(effect.requestId());
        }
        refuse(
                session,
                pending,
                isOutcomeUnknown ? ErrorCode.OUTCOME_UNKNOWN : shortage.code,
                shortage.reason,
                shortage.name());
    }

    /** The request was not sent, see {@link ShardStream}. On a later connection the client repeats it, and that may succeed. */
    void onRefused(Command.ClientRequest command) {
        Caller caller = command.caller();
        boolean isPaused = shardSender.streamOf(command.request().channel()).isPausedAcquire(command.request());
        String reason = isPaused ? GRANTS_PAUSED_REASON : CommandBatch.NOT_KNOWN_REASON;
        String cause = isPaused ? null : "UPGRADING";
        gateway.calls().onNotSent(caller, reason, cause);
        ClientSession session = sessions.byId(caller.sessionId());
        PendingRequest pending = session == null ? null : session.requests().complete(caller.requestId());
        if (session != null && pending != null && session.delivery().isOpen()) {
            batchReceivedNanos = gateway.meters().nowNanos();
            refuse(session, pending, ErrorCode.UNAVAILABLE, reason, cause);
        }
    }

    /** @param error null for success */
    private void complete(ClientSession session, PendingRequest pending, @Nullable ErrorCode error, String frame) {
        Operation operation = pending.request().operation();
        gateway.meters().countReply(operation, error);
        gateway.admission().charge(session.account(), Cost.ofBytesOut(frame.length()));
        gateway.subscriptions().beforeReply(session, pending.request().channel());
        if (pending.isWaitingAcquire()) {
            session.delivery().sendFirst(frame);
        } else {
            gateway.meters().recordLatency(operation, batchReceivedNanos - pending.receivedNanos());
            session.delivery().sendIfConnected(frame);
        }
        gateway.subscriptions().onReply(session, pending, error != null);
    }

    @Override
    public void lockLost(Effect.LockLost effect) {
        hasSentLockLost = true;
        ClientSession session = sessions.byId(effect.sessionId());
        if (session != null) {
            gateway.subscriptions().beforeReply(session, effect.loss().channel());
            session.delivery().sendLockLost(effect.loss());
        }
    }

    @Override
    public void grantChanged(Effect.GrantChanged effect) {
        ClientSession session = sessions.byId(effect.sessionId());
        if (session != null) {
            session.grants().onChanged(currentShard, effect);
            gateway.heartbeats().onGrantsChanged(session);
        }
    }

    @Override
    public void sessionEvent(Effect.SessionEvent effect) {
        sendEvent(effect.sessionId(), effect.channel(), effect);
    }

    @Override
    public void positionReported(Effect.PositionReported effect) {
        sendEvent(effect.sessionId(), effect.position().channel(), effect.position());
    }

    private void sendEvent(String sessionId, ChannelKey channel, Described event) {
        ClientSession session = sessions.byId(sessionId);
        if (session != null) {
            gateway.subscriptions().beforeReply(session, channel);
            session.delivery().sendIfConnected(FrameWriter.event(event));
        }
    }

    @Override
    public void subscriptionStarted(Effect.SubscriptionStarted effect) {
        gateway.subscriptions().onSnapshot(sessions.byId(effect.sessionId()), effect);
    }

    @Override
    public void channelRead(Effect.ChannelRead effect) {
        gateway.subscriptions().feeds().onRead(effect);
    }

    @Override
    public void eventPublished(Effect.ChannelEvent effect) {
        int cost = gateway.subscriptions().feeds().onEvent(effect.event(), batchCommittedNanos);
        String publisher = effect.event().publisher();
        if (cost > 0 && !publisher.isEmpty() && !publisher.equals(NameRules.OPERATOR)) {
            gateway.admission().charge(gateway.accounts().ofUser(publisher), cost);
        }
    }

    /** Stays in the shard. */
    @Override
    public void queueChanged(Effect.QueueChanged effect) {}

    @Override
    public void sessionsFound(Effect.SessionsFound effect) {
        gateway.locator().onFound(effect);
    }

    @Override
    public void resumed(Effect.Resumed effect) {
        presenceReports.onResumed(currentShard, effect);
    }

    @Override
    public void sessionLoggedOut(Effect.SessionLoggedOut effect) {
        presenceReports.onLoggedOut(currentShard, effect);
    }

    @Override
    public void offlineApplied(Effect.OfflineApplied effect) {
        gateway.calls().onOfflineApplied(effect);
        presenceReports.onOfflineApplied(currentShard, effect);
    }

    @Override
    public void sessionTakenOver(Effect.SessionTakenOver effect) {
        gateway.calls().onTakenOver(effect);
        presenceReports.onNotOnline(
                currentShard, new Caller(effect.sessionId(), effect.epoch(), 0), effect.newEpoch(), "");
    }

    @Override
    public void sessionNotOnline(Effect.SessionNotOnline effect) {
        presenceReports.onNotOnline(currentShard, effect.caller(), effect.knownEpoch(), effect.knownGateway());
    }
}
