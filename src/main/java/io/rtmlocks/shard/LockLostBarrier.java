// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.lock.model.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Delivers {@code LOCK_LOST} before every later effect (protocol/channels.md), also across nodes: the shard sends nothing else until the
 * gateway of each former owner has acknowledged that it sent {@code LOCK_LOST}.
 *
 * <p>The barrier opens after a timeout, because a gateway can be down or paused. The timeout uses the clock of the process, since the
 * shard's clock stands still after a pause. Confined to the shard's context.
 */
final class LockLostBarrier {

    /** How long to wait for a gateway's acknowledgement. This is many times the round trip between two nodes. */
    static final long ACK_TIMEOUT_MILLIS = 200;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Set<String> gatewaysToNotify = new LinkedHashSet<>();
    private final Map<String, EffectBatch> unacknowledged = new HashMap<>();
    private final LongSupplier monotonicNanos;
    private long deadlineNanos;

    /** @param monotonicNanos the monotonic clock of the process */
    LockLostBarrier(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** A session of this gateway lost a lock. */
    void onLockLost(String gateway) {
        gatewaysToNotify.add(gateway);
    }

    /** @return the gateways to which {@code LOCK_LOST} must be sent before anything else */
    List<String> takeGatewaysToNotify() {
        if (gatewaysToNotify.isEmpty()) {
            return List.of();
        }
        List<String> gateways = List.copyOf(gatewaysToNotify);
        gatewaysToNotify.clear();
        return gateways;
    }

    /**
     * Removes and returns the {@code LOCK_LOST} effects in one gateway's list, so that they can be sent first. This is needed when owners
     * on several gateways have lost locks: the rest of this list must not reach clients before another gateway's {@code LOCK_LOST} does.
     *
     * <p>The other effects for a session that has lost a lock are taken too, so that the session gets its effects in order. That stops at
     * the session's next channel snapshot, which must not overtake the channel's earlier events that stay in the list.
     */
    static List<Effect> takeLockLostEffects(List<Effect> effects) {
        Set<String> sessionIds = new HashSet<>();
        effects.stream().filter(Effect.LockLost.class::isInstance).forEach(each -> sessionIds.add(each.sessionId()));
        List<Effect> taken = new ArrayList<>();
        effects.removeIf(each -> {
            if (each instanceof Effect.SubscriptionStarted) {
                sessionIds.remove(each.sessionId());
            }
            return sessionIds.contains(each.sessionId()) && taken.add(each);
        });
        return taken;
    }

    /** The batch with {@code LOCK_LOST} was sent. */
    void onSent(String gateway, EffectBatch batch) {
        unacknowledged.put(gateway, batch);
        deadlineNanos = monotonicNanos.getAsLong() + ACK_TIMEOUT_MILLIS * NANOS_PER_MILLI;
    }

    void onAcknowledged(EffectBatch.LockLostAck ack) {
        EffectBatch batch = unacknowledged.get(ack.gateway());
        if (batch != null && batch.stream() == ack.stream() && batch.sequenceNumber() <= ack.sequenceNumber()) {
            unacknowledged.remove(ack.gateway());
        }
    }

    /** Whether the other effects must wait. */
    boolean isWaiting() {
        if (!unacknowledged.isEmpty() && remainingNanos() <= 0) {
            unacknowledged.clear();
        }
        return !unacknowledged.isEmpty();
    }

    /**
     * @return when the wait for acknowledgements times out, on the same clock as {@code nowMillis}; {@code Long.MAX_VALUE} if none is
     *     awaited
     */
    long deadlineMillis(long nowMillis) {
        return unacknowledged.isEmpty()
                ? Long.MAX_VALUE
                : nowMillis + Math.max(0, Math.floorDiv(remainingNanos() + NANOS_PER_MILLI - 1, NANOS_PER_MILLI));
    }

    private long remainingNanos() {
        return deadlineNanos - monotonicNanos.getAsLong();
    }
}
