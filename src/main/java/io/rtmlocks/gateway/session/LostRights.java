// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.bus.SessionTransfer.GracePeriod;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets an owner finish its work after a new token has taken its rights. For one ttl of each grant, it still gets tickets and may write
 * storage under that grant, if it could before. A gateway passes the remaining times to the session's next gateway, so a reconnect never
 * restarts them. They end early if the node fails.
 */
public final class LostRights {

    /** When the grace periods of a grant end, on the monotonic clock. */
    private record Ends(long ticketsMillis, long writesMillis) {
        static final Ends PAST = new Ends(Long.MIN_VALUE, Long.MIN_VALUE);

        long remainingMillis(Operation operation, long nowMillis) {
            long endMillis = operation == Operation.GET_TICKET ? ticketsMillis : writesMillis;
            return endMillis > nowMillis ? endMillis - nowMillis : 0;
        }
    }

    private final SessionGrants grants;
    private Map<GrantRef, Ends> endsByGrant = Map.of();

    LostRights(SessionGrants grants) {
        this.grants = grants;
    }

    void onRightsChanged(Rights former, Rights current, long nowMillis) {
        List<GracePeriod> periods = ifAllWereLost(former, nowMillis);
        endsByGrant = Map.of();
        add(periods, current, nowMillis);
    }

    /** The grace periods that the session would have if it lost the rest of its rights now. A session without a token loses none. */
    public List<GracePeriod> ifAllWereLost(Rights rights, long nowMillis) {
        List<GracePeriod> periods = new ArrayList<>();
        if (rights.isUnrestricted()) {
            return periods;
        }
        grants.forEach((grant, ttlSeconds) -> {
            Ends ends = endsByGrant.getOrDefault(grant, Ends.PAST);
            long ttlMillis = SECONDS.toMillis(ttlSeconds);
            long ticketsMillis = allows(rights, Operation.GET_TICKET, grant)
                    ? ttlMillis
                    : ends.remainingMillis(Operation.GET_TICKET, nowMillis);
            long writesMillis = allows(rights, Operation.SET_METADATA, grant)
                    ? ttlMillis
                    : ends.remainingMillis(Operation.SET_METADATA, nowMillis);
            periods.add(new GracePeriod(grant, ticketsMillis, writesMillis));
        });
        return periods;
    }

    /** Starts those of the periods that stand in for a right which the session lacks. */
    public void add(List<GracePeriod> periods, Rights rights, long nowMillis) {
        Map<GrantRef, Ends> all = new HashMap<>(endsByGrant);
        for (GracePeriod period : periods) {
            GrantRef grant = period.grant();
            long ticketsMillis = allows(rights, Operation.GET_TICKET, grant) ? 0 : period.ticketsMillis();
            long writesMillis = allows(rights, Operation.SET_METADATA, grant) ? 0 : period.writesMillis();
            if (ticketsMillis > 0 || writesMillis > 0) {
                all.put(grant, new Ends(nowMillis + ticketsMillis, nowMillis + writesMillis));
            }
        }
        endsByGrant = all.isEmpty() ? Map.of() : all;
    }

    private static boolean allows(Rights rights, Operation operation, GrantRef grant) {
        return rights.allows(operation, grant.channel().name(), grant.lockName());
    }

    /** Whether the session owns the lock, and is in its grace period for a ticket, or for a write or commit. */
    public boolean covers(Operation operation, ChannelKey channel, String lockName, long nowMillis) {
        GrantRef grant = grants.find(channel, lockName);
        return grant != null && endsByGrant.getOrDefault(grant, Ends.PAST).remainingMillis(operation, nowMillis) > 0;
    }

    long bytes() {
        return endsByGrant.keySet().stream()
                .mapToLong(grant -> SessionBytes.ofGrant(grant.channel(), grant.lockName()))
                .sum();
    }
}
