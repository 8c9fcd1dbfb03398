// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.lock.Effect;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The shards that know a session: what each of them has confirmed, and those whose reply the session awaits before it is resumed or logged
 * out.
 */
final class SessionShards {
    /** Stands for the gateway that a session comes from. */
    static final int FORMER_GATEWAY = -1;

    private final BitSet registeredShards = new BitSet();

    /** The shards that count the session as online in its epoch, and have said so in their present stream. */
    private final BitSet onlineShards = new BitSet();

    /** The shards that have not repeated the losses of the session in their present stream. */
    private final BitSet resyncingShards = new BitSet();

    private final BitSet grantingShards = new BitSet();
    private final Set<Integer> awaited = new HashSet<>();
    private boolean hasLostState;
    private @Nullable Runnable onAllReplied;

    /** @return false when the shard knows the session already */
    boolean register(int shard) {
        boolean isNew = !registeredShards.get(shard);
        registeredShards.set(shard);
        return isNew;
    }

    /** Any of this number of shards may know the session. */
    void registerAll(int shardCount) {
        registeredShards.set(0, shardCount);
    }

    boolean isRegistered(int shard) {
        return registeredShards.get(shard);
    }

    List<Integer> registered() {
        return registeredShards.stream().boxed().toList();
    }

    /** A new epoch begins: every shard has to confirm it. */
    void clearOnline() {
        onlineShards.clear();
    }

    /** A new stream to this shard begins: it has to confirm the epoch again. */
    void onStreamStarted(int shard) {
        onlineShards.clear(shard);
        resyncingShards.set(shard, isRegistered(shard));
    }

    boolean isResyncing(int shard) {
        return resyncingShards.get(shard);
    }

    boolean isOnline(int shard) {
        return onlineShards.get(shard);
    }

    void onGranted(int shard) {
        grantingShards.set(shard);
    }

    /** The shard reports what the session holds there, or that it does not know the session. Only the present epoch counts as online. */
    void onResumed(int shard, Effect.Resumed resumed, long presentEpoch) {
        if (resumed.epoch() == presentEpoch) {
            onlineShards.set(shard);
        }
        resyncingShards.clear(shard);
        hasLostState |= grantingShards.get(shard) && !resumed.wasKnown();
        if (!resumed.heldLocks().isEmpty()) {
            grantingShards.set(shard);
        }
    }

    void onStateLost() {
        hasLostState = true;
    }

    /** Whether a shard has lost its state, and with it a lock that it had granted the session. */
    boolean hasLostState() {
        return hasLostState;
    }

    // Awaited replies

    /** Waits for these shards, and for no others any more. Runs the action at once when there are none. */
    void await(Collection<Integer> newShards, Runnable newOnAllReplied) {
        awaited.clear();
        awaited.addAll(newShards);
        onAllReplied = newOnAllReplied;
        finishIfComplete();
    }

    boolean isAwaiting() {
        return onAllReplied != null;
    }

    boolean isAwaited(int shard) {
        return awaited.contains(shard);
    }

    void onReply(int shard) {
        awaited.remove(shard);
        finishIfComplete();
    }

    /** Stops waiting for shards that have not replied. */
    void stopAwaiting() {
        awaited.clear();
        finishIfComplete();
    }

    /** Stops waiting, if that is still for this action. */
    void stopAwaiting(Runnable awaitingAction) {
        if (awaitingAction == onAllReplied) {
            stopAwaiting();
        }
    }

    private void finishIfComplete() {
        Runnable action = onAllReplied;
        if (awaited.isEmpty() && action != null) {
            onAllReplied = null;
            action.run();
        }
    }
}
