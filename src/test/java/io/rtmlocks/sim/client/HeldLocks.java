// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.lock.model.ChannelKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The locks that a client believes to own, and how long it may trust each (protocol/sessions.md): until its ttl can have passed, until
 * its {@linkplain GrantEnds latest end}, and only while none of the client's {@linkplain Releases releases} can have ended it.
 */
public final class HeldLocks {

    private static final long TTL_MILLIS = RandomRequests.TTL_SECONDS_MIN * 1_000L;

    private final Map<LockRef, HeldLock> locksByRef = new LinkedHashMap<>();

    /** The highest token of each lock that is known to have ended. */
    private final Map<LockRef, Long> endedTokens = new HashMap<>();

    /** When the client left a channel: the ttl of its locks there may run since then. */
    private final Map<ChannelKey, Long> unsubscribedMillis = new HashMap<>();

    private final GrantEnds ends = new GrantEnds();
    private final Releases releases = new Releases();
    private long acknowledgedMillis;

    /** For how long a lock is safe after an acknowledged frame: its ttl, or what the service promised when it closed the connection. */
    private long trustedMillis = TTL_MILLIS;

    /** A lock by its names. */
    public record LockRef(ChannelKey channel, String name) {}

    /** One ownership of a lock, identified by its fencing token. */
    public record Grant(LockRef lock, long token) {}

    /** A grant that the client has got. */
    static final class HeldLock {
        final Grant grant;

        /** When the client last sent a frame that the server has confirmed while it owned the lock. */
        private long acknowledgedMillis;

        /** The highest id of an acquire whose reply named the grant, 0 for a grant that only a login has named. */
        long acquireId;

        /** The same among the replies of a shard that knows {@code acquireId}. */
        long protectedAcquireId;

        /** Whether a partial login reply has left the grant out, so that heartbeats do not speak for it. */
        private boolean isDoubted;

        private HeldLock(Grant grant) {
            this.grant = grant;
        }
    }

    public GrantEnds ends() {
        return ends;
    }

    Releases releases() {
        return releases;
    }

    void reset(long sentMillis) {
        locksByRef.clear();
        endedTokens.clear();
        unsubscribedMillis.clear();
        ends.clear();
        releases.clear();
        acknowledgedMillis = sentMillis;
        trustedMillis = TTL_MILLIS;
    }

    /** @param isProtected whether the shard knows {@code acquireId} */
    void onGranted(Grant grant, long sentMillis, long acquireId, boolean isProtected) {
        HeldLock held = add(grant, sentMillis);
        if (held != null) {
            held.acquireId = Math.max(held.acquireId, acquireId);
            held.protectedAcquireId = Math.max(held.protectedAcquireId, isProtected ? acquireId : 0);
        }
    }

    /** @return null for a grant that is known to have ended */
    private @Nullable HeldLock add(Grant grant, long sentMillis) {
        if (grant.token <= endedTokens.getOrDefault(grant.lock, 0L)) {
            return null;
        }
        onLost(new Grant(grant.lock, grant.token - 1));
        HeldLock held = locksByRef.computeIfAbsent(grant.lock, none -> new HeldLock(grant));
        held.isDoubted = false;
        onAcknowledged(held, Math.max(sentMillis, acknowledgedMillis));
        return held;
    }

    /** The node stops, and the locks wait for the client. */
    void onServiceLeft(long sentMillis, long returnMillis) {
        onAcknowledged(sentMillis);
        trustedMillis = Math.max(TTL_MILLIS, returnMillis);
    }

    /** The locks in a login reply are all that the session owns, unless the reply is partial: then the others keep their bounds. */
    void onResumed(List<Grant> grants, long sentMillis, boolean isPartial) {
        trustedMillis = TTL_MILLIS;
        if (isPartial) {
            locksByRef.values().forEach(held -> held.isDoubted = true);
        } else {
            retain(grants);
        }
        onAcknowledged(sentMillis);
        grants.forEach(grant -> add(grant, sentMillis));
    }

    /** All other grants have ended. */
    void retain(List<Grant> grants) {
        grants().stream().filter(each -> !grants.contains(each)).forEach(this::onLost);
    }

    /** The server has confirmed a frame that was sent at that time. */
    void onAcknowledged(long sentMillis) {
        acknowledgedMillis = Math.max(acknowledgedMillis, sentMillis);
        locksByRef.values().forEach(held -> onAcknowledged(held, sentMillis));
    }

    private void onAcknowledged(HeldLock held, long sentMillis) {
        if (held.isDoubted) {
            return;
        }
        long untilMillis = unsubscribedMillis.getOrDefault(held.grant.lock.channel, Long.MAX_VALUE);
        held.acknowledgedMillis = Math.max(held.acknowledgedMillis, Math.min(sentMillis, untilMillis));
    }

    void onUnsubscribe(ChannelKey channel, long nowMillis) {
        unsubscribedMillis.putIfAbsent(channel, nowMillis);
    }

    /** The subscription has stopped the ttl of the locks that the client still owns there. */
    void onSubscribed(ChannelKey channel, long sentMillis) {
        unsubscribedMillis.remove(channel);
        locksByRef.values().stream()
                .filter(held -> held.grant.lock.channel.equals(channel))
                .forEach(held -> onAcknowledged(held, sentMillis));
    }

    /** This grant has ended, and so have the client's earlier grants of the lock. */
    void onLost(Grant grant) {
        endedTokens.merge(grant.lock, grant.token, Math::max);
        locksByRef.computeIfPresent(grant.lock, (lock, held) -> held.grant.token <= grant.token ? null : held);
    }

    public Set<LockRef> all() {
        return locksByRef.keySet();
    }

    /** The grants that it may still have, trusted or not. */
    public List<Grant> grants() {
        return locksByRef.values().stream().map(held -> held.grant).toList();
    }

    /** @return the token of its present grant, else one that has ended */
    long lastToken(LockRef lock) {
        HeldLock held = locksByRef.get(lock);
        return held == null ? Math.max(1, endedTokens.getOrDefault(lock, 0L)) : held.grant.token;
    }

    /** @return the fencing token of a lock that it believes to own and does not release; 0 for none */
    long activeToken(LockRef lock) {
        HeldLock held = locksByRef.get(lock);
        return held == null || releases.mayEnd(held) ? 0 : held.grant.token;
    }

    /** The promise of a node that stops is not for channels that the client has left. */
    private long trustedMillis(ChannelKey channel) {
        return unsubscribedMillis.containsKey(channel) ? TTL_MILLIS : trustedMillis;
    }

    /** Whether the client would act as the owner now. */
    public boolean isTrusted(Grant grant, long nowMillis) {
        HeldLock held = locksByRef.get(grant.lock);
        return held != null
                && activeToken(grant.lock) == grant.token
                && nowMillis
                        < held.acknowledgedMillis + (held.isDoubted ? TTL_MILLIS : trustedMillis(grant.lock.channel))
                && nowMillis < ends.endMillis(grant);
    }
}
