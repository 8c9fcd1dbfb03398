// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.EffectVisitor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of a shard's leader for the gateways that they concern, until {@link #flush}.
 *
 * <p>Confined to the shard's context.
 */
final class EffectRouter implements EffectVisitor {

    private final SubscribedGateways subscribedGateways = new SubscribedGateways();
    private final QueueNotifier queueNotifier;
    private final Sender sender;
    private final LongSupplier nanos;
    private final Map<String, List<Effect>> pendingEffects = new LinkedHashMap<>();

    /** Gateways of sessions that waited for a lock: they are served before the others. */
    private final Set<String> priorityGateways = new LinkedHashSet<>();

    private final LockLostBarrier lockLostBarrier;

    private String originGateway = "";
    private long committedNanos;

    /** Sends the effects for one gateway, with the commit time of the first; gives the batch, null if the gateway has no stream. */
    interface Sender {
        @Nullable
        EffectBatch send(String gateway, List<Effect> effects, long committedNanos);
    }

    /**
     * @param nanos the monotonic clock of this process
     * @param utcMillis the clock of the events in the history
     */
    EffectRouter(LockTable table, LockHistory history, LongSupplier nanos, LongSupplier utcMillis, Sender sender) {
        this.sender = sender;
        this.nanos = nanos;
        this.lockLostBarrier = new LockLostBarrier(nanos);
        this.queueNotifier = new QueueNotifier(table, subscribedGateways, history, utcMillis, this::collect);
    }

    SubscribedGateways subscribedGateways() {
        return subscribedGateways;
    }

    /** @return when {@link #flush} must be called although no command is applied */
    long nextFlushMillis(long nowMillis) {
        return Math.min(queueNotifier.nextNoticeMillis(), lockLostBarrier.deadlineMillis(nowMillis));
    }

    /** Collects the effects of one command, which this gateway sent. */
    void route(String gateway, List<Effect> effects) {
        originGateway = gateway;
        for (Effect effect : effects) {
            effect.accept(this);
        }
    }

    /** Sends the collected effects, unless they must wait for the acknowledgement of a lost lock. */
    void flush(long nowMillis) {
        queueNotifier.publish(nowMillis);
        if (lockLostBarrier.isWaiting()) {
            return;
        }
        List<String> gateways = lockLostBarrier.takeGatewaysToNotify();
        for (String gateway : gateways) {
            EffectBatch batch = gateways.size() == 1 ? send(gateway) : sendLockLost(gateway);
            if (batch != null) {
                lockLostBarrier.onSent(gateway, batch);
            }
        }
        if (!lockLostBarrier.isWaiting()) {
            List.copyOf(priorityGateways).forEach(this::send);
            List.copyOf(pendingEffects.keySet()).forEach(this::send);
        }
    }

    /**
     * Drops the effects for the gateway's former stream: they follow a {@code LOCK_LOST} that the gateway may have missed. The gateway asks
     * for new snapshots of the channels that still have subscribers.
     */
    void onStreamStarted(String gateway) {
        pendingEffects.remove(gateway);
        subscribedGateways.remove(gateway);
    }

    void onLockLostAck(EffectBatch.LockLostAck ack) {
        lockLostBarrier.onAcknowledged(ack);
    }

    private @Nullable EffectBatch send(String gateway) {
        priorityGateways.remove(gateway);
        return send(gateway, pendingEffects.remove(gateway));
    }

    private @Nullable EffectBatch sendLockLost(String gateway) {
        List<Effect> effects = pendingEffects.get(gateway);
        return send(gateway, effects == null ? null : LockLostBarrier.takeLockLostEffects(effects));
    }

    private @Nullable EffectBatch send(String gateway, @Nullable List<Effect> effects) {
        return effects == null || effects.isEmpty() ? null : sender.send(gateway, effects, committedNanos);
    }

    private void collect(String gateway, Effect effect) {
        if (pendingEffects.isEmpty()) {
            committedNanos = nanos.getAsLong();
        }
        pendingEffects.computeIfAbsent(gateway, key -> new ArrayList<>()).add(effect);
    }

    @Override
    public void eventPublished(Effect.ChannelEvent effect) {
        Effect.Published event = effect.event();
        for (String gateway : subscribedGateways.gatewaysOf(event.channel(), event.kind())) {
            collect(gateway, effect);
        }
    }

    @Override
    public void replied(Effect.Replied effect) {
        collect(effect.gateway(), effect);
        if (!effect.gateway().equals(originGateway)) {
            priorityGateways.add(effect.gateway());
        }
    }

    @Override
    public void requestForbidden(Effect.RequestForbidden effect) {
        collect(originGateway, effect);
    }

    @Override
    public void notAccepted(Effect.NotAccepted effect) {
        collect(originGateway, effect);
    }

    @Override
    public void lockLost(Effect.LockLost effect) {
        collect(effect.gateway(), effect);
        lockLostBarrier.onLockLost(effect.gateway());
    }

    @Override
    public void grantChanged(Effect.GrantChanged effect) {
        collect(effect.gateway(), effect);
    }

    @Override
    public void sessionEvent(Effect.SessionEvent effect) {
        collect(effect.gateway(), effect);
    }

    @Override
    public void subscriptionStarted(Effect.SubscriptionStarted effect) {
        subscribedGateways.add(effect, effect.gateway());
        collect(effect.gateway(), effect);
    }

    @Override
    public void channelRead(Effect.ChannelRead effect) {
        subscribedGateways.add(effect.snapshot(), originGateway);
        collect(originGateway, subscribedGateways.reduce(effect));
    }

    @Override
    public void sessionsFound(Effect.SessionsFound effect) {
        collect(originGateway, effect);
    }

    @Override
    public void resumed(Effect.Resumed effect) {
        collect(effect.gateway(), effect);
    }

    @Override
    public void sessionLoggedOut(Effect.SessionLoggedOut effect) {
        collect(effect.gateway(), effect);
    }

    /** Another gateway that has the session, because two gateways took it over at once, must announce it again. */
    @Override
    public void offlineApplied(Effect.OfflineApplied effect) {
        collect(originGateway, effect);
        if (!effect.gateway().equals(originGateway)) {
            collect(effect.gateway(), effect);
        }
    }

    @Override
    public void sessionNotOnline(Effect.SessionNotOnline effect) {
        collect(originGateway, effect);
    }

    @Override
    public void sessionTakenOver(Effect.SessionTakenOver effect) {
        collect(effect.gateway(), effect);
    }

    @Override
    public void positionReported(Effect.PositionReported effect) {
        queueNotifier.onPositionReported(effect.position());
    }

    @Override
    public void queueChanged(Effect.QueueChanged effect) {
        queueNotifier.onQueueChanged(effect);
    }
}
