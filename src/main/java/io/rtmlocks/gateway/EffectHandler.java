// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.gateway.fanout.Subscriptions;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.gateway.upstream.ShardStream;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.EffectVisitor;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.NameRules;

/**
 * Passes each effect of a shard to the part of the gateway that it concerns. Those for calls of the HTTP API go to {@link ShardCalls}, and
 * never reach the methods of the visitor. Confined to the gateway's context.
 */
final class EffectHandler implements EffectVisitor {

    private static final String GRANTS_PAUSED_REASON =
            "the service lost most of its disks and grants no locks until all earlier grants have expired: try again later";

    private final SessionRegistry sessions;
    private final ShardCalls calls;
    private final SessionReplies replies;
    private final PresenceReports reports;
    private final Subscriptions subscriptions;
    private final SessionLocator locator;
    private final Admission admission;

    // Of the batch that is being handled
    private int shard;
    private long committedNanos;
    private boolean hasLockLost;

    EffectHandler(
            SessionRegistry sessions,
            ShardCalls calls,
            SessionReplies replies,
            PresenceReports reports,
            Subscriptions subscriptions,
            SessionLocator locator,
            Admission admission) {
        this.sessions = sessions;
        this.calls = calls;
        this.replies = replies;
        this.reports = reports;
        this.subscriptions = subscriptions;
        this.locator = locator;
        this.admission = admission;
    }

    /** @param stream the one that has accepted the batch */
    void handle(EffectBatch batch, ShardStream stream) {
        shard = batch.shard();
        committedNanos = batch.committedNanos();
        hasLockLost = false;
        replies.onBatchReceived();
        for (Effect effect : batch.effects()) {
            if (!calls.takes(effect)) {
                effect.accept(this);
            }
        }
        if (hasLockLost) {
            stream.acknowledge(batch);
        }
        subscriptions.feeds().onEffectsHandled();
    }

    /** The stream has not sent this request, because its shard cannot take it yet. */
    void onNotSent(Command.ClientRequest command, ShardStream stream) {
        boolean isPaused = stream.isPausedAcquire(command.request());
        String reason = isPaused ? GRANTS_PAUSED_REASON : CommandBatch.NOT_KNOWN_REASON;
        String cause = isPaused ? null : "UPGRADING";
        ClientSession session = sessions.byId(command.caller().sessionId());
        if (session == null) {
            calls.onNotSent(command.caller(), reason, cause);
        } else {
            replies.onNotSent(session, command.caller().requestId(), reason, cause);
        }
    }

    @Override
    public void replied(Effect.Replied effect) {
        ClientSession session = sessions.byId(effect.sessionId());
        if (session != null) {
            replies.onReplied(session, shard, effect);
        }
    }

    @Override
    public void requestForbidden(Effect.RequestForbidden effect) {
        ClientSession session = sessions.byId(effect.sessionId());
        if (session != null) {
            replies.onForbidden(session, effect.requestId());
        }
    }

    @Override
    public void notAccepted(Effect.NotAccepted effect) {
        ClientSession session = sessions.byId(effect.sessionId());
        Shortage shortage = Shortage.of(effect);
        admission.onNotAccepted(session == null ? "" : session.userId(), shortage);
        if (session != null) {
            replies.onNotAccepted(session, effect.requestId(), shortage);
        }
    }

    @Override
    public void lockLost(Effect.LockLost effect) {
        hasLockLost = true;
        ClientSession session = sessions.byId(effect.sessionId());
        if (session != null) {
            subscriptions.beforeReply(session, effect.loss().channel());
            session.delivery().sendLockLost(effect.loss());
        }
    }

    @Override
    public void grantChanged(Effect.GrantChanged effect) {
        reports.onGrantChanged(shard, effect);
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
            subscriptions.beforeReply(session, channel);
            session.delivery().sendIfConnected(FrameWriter.event(event));
        }
    }

    @Override
    public void subscriptionStarted(Effect.SubscriptionStarted effect) {
        subscriptions.onSnapshot(sessions.byId(effect.sessionId()), effect);
    }

    @Override
    public void channelRead(Effect.ChannelRead effect) {
        subscriptions.feeds().onRead(effect);
    }

    @Override
    public void eventPublished(Effect.ChannelEvent effect) {
        int cost = subscriptions.feeds().onEvent(effect.event(), committedNanos);
        String publisher = effect.event().publisher();
        if (cost > 0 && !publisher.isEmpty() && !publisher.equals(NameRules.OPERATOR)) {
            admission.charge(admission.accountOf(publisher), cost);
        }
    }

    /** Shards do not send this effect to gateways. */
    @Override
    public void queueChanged(Effect.QueueChanged effect) {}

    @Override
    public void sessionsFound(Effect.SessionsFound effect) {
        locator.onFound(effect);
    }

    @Override
    public void resumed(Effect.Resumed effect) {
        reports.onResumed(shard, effect);
    }

    @Override
    public void sessionLoggedOut(Effect.SessionLoggedOut effect) {
        reports.onLoggedOut(shard, effect);
    }

    @Override
    public void offlineApplied(Effect.OfflineApplied effect) {
        reports.onOfflineApplied(shard, effect);
    }

    @Override
    public void sessionTakenOver(Effect.SessionTakenOver effect) {
        reports.onNotOnline(
                shard, new Caller(effect.sessionId(), effect.epoch(), 0), effect.newEpoch(), "");
    }

    @Override
    public void sessionNotOnline(Effect.SessionNotOnline effect) {
        reports.onNotOnline(shard, effect.caller(), effect.knownEpoch(), effect.knownGateway());
    }
}
