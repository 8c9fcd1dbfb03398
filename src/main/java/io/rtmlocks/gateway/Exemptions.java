// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.gateway.budget.Account;
import io.rtmlocks.gateway.budget.SharedLimit;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.upstream.ShardSender;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateImpact;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a request that keeps or frees a lock through although it exceeds a limit, so that a limit does not make a client lose a lock.
 * Exemptions are limited too: each grant, wait or lease of the sender allows {@value #USES_MAX} exempt requests per operation and second. A
 * session gets the same number for each of {@code ping}, {@code renewToken} and {@code login}.
 *
 * <p>Only a request that a limit would refuse uses up an exemption. Exempt requests still count towards the rate limits. An owner that
 * keeps acquiring its own lock again, faster than {@code limits.acquirePerSecond}, gets no exemption.
 *
 * <p>Usually the gateway can check that the sender has the grant or wait, because it tracks those of its sessions. In two cases only the
 * shard knows: for a lease, and for a grant in a shard that was down when the session logged in (a {@code partial} login). The gateway then
 * grants the exemption unverified, within the user's {@link Account#unverifiedLimit}. Each exemption that proves wrong or cannot be checked
 * counts towards that limit, which allows a burst of 2,000 and then 100 per second.
 *
 * <p>Confined to the gateway's context.
 */
final class Exemptions {

    private static final int USES_MAX = 5;

    private static final int PERIOD_MILLIS = 1_000;

    /** @param holding identifies a grant, a wait or a lease of the sender */
    private record Exemption(String sender, Operation operation, Object holding) {}

    /** How often each exemption has been used in this second, at any gateway of the node. Thread-safe. */
    static final class Uses {
        private Map<Exemption, Integer> counts = new HashMap<>();
        private long periodEndMillis = Long.MIN_VALUE;

        private synchronized boolean add(Exemption exemption) {
            return counts.merge(exemption, 1, Integer::sum) <= USES_MAX;
        }

        /** Resets the counts once per period. Every gateway calls this, so that a busy gateway cannot delay the reset for the others. */
        synchronized void sweep(long nowMillis) {
            if (nowMillis >= periodEndMillis) {
                periodEndMillis = nowMillis + PERIOD_MILLIS;
                counts = counts.isEmpty() ? counts : new HashMap<>();
            }
        }
    }

    private final ShardSender shardSender;
    private final Uses uses;

    Exemptions(ShardSender shardSender, Uses uses) {
        this.shardSender = shardSender;
        this.uses = uses;
    }

    /**
     * Classifies a session's request. It counts as keeping or freeing a lock only if the session has a matching grant or wait with an
     * exemption left, and it then uses up that exemption.
     */
    StateImpact impactOf(ClientSession session, Request request) {
        return StateImpact.of(request, new SessionHoldings(session, request.operation()));
    }

    /**
     * Uses an exemption for a request of the HTTP API. Only the shard knows whether the lease exists, so the caller must charge the user's
     * {@link Account#unverifiedLimit} if the request fails.
     */
    StateImpact impactOf(Account user, Request request) {
        return StateImpact.of(request, new StateImpact.Holdings() {
            @Override
            public boolean hasLease(Request.OfLease ofLease) {
                return user.unverifiedLimit().isLeft() && use(user.userId(), request.operation(), ofLease.leaseId());
            }
        });
    }

    /** Uses an exemption for a frame that keeps the session itself alive, such as a ping. */
    StateImpact impactOf(String sessionId, Operation operation) {
        return use(sessionId, operation, sessionId) ? StateImpact.KEEPS : StateImpact.OTHER;
    }

    private boolean use(String sender, Operation operation, Object holding) {
        return uses.add(new Exemption(sender, operation, holding));
    }

    private final class SessionHoldings implements StateImpact.Holdings {
        private final ClientSession session;
        private final Operation operation;

        SessionHoldings(ClientSession session, Operation operation) {
            this.session = session;
            this.operation = operation;
        }

        /** If the shard was down at the login, the gateway does not know the session's grants there, and has to believe the client. */
        @Override
        public boolean owns(ChannelKey channel, String lockName) {
            GrantRef grant = session.shards().isUnreported(shardSender.shardOf(channel))
                    ? unverifiedGrant(channel, lockName)
                    : session.grants().find(channel, lockName);
            return grant != null && use(session.id(), operation, List.of(grant, lockName));
        }

        private @Nullable GrantRef unverifiedGrant(ChannelKey channel, String lockName) {
            SharedLimit limit = session.account().unverifiedLimit();
            if (!limit.isLeft()) {
                return null;
            }
            limit.charge(1);
            return new GrantRef(channel, lockName, 0);
        }

        @Override
        public boolean ownsAnyIn(ChannelKey channel) {
            return session.grants().in(channel).findAny().isPresent() && use(session.id(), operation, channel);
        }

        @Override
        public boolean awaits(ChannelKey channel, String lockName) {
            PendingRequest acquire = session.requests().pendingAcquireOf(channel, lockName);
            return acquire != null && use(session.id(), operation, List.of(acquire.id(), lockName));
        }
    }
}
