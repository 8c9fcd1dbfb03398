// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.client.HeldLocks.LockRef;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The latest ends of a client's grants on its own clock, from {@code endsInMs} and from its own {@code maxHoldSeconds}. */
public final class GrantEnds {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long MILLIS_PER_SECOND = 1_000;

    /** The margin for clocks that differ in speed. */
    private static final double TRUSTED_PART = 0.98;

    private final Map<Grant, End> ends = new HashMap<>();
    private final Set<Grant> statedGrants = new HashSet<>();

    /** An acquire without a reply may have shortened the hold of a grant that the client has. */
    private final Map<Long, Limit> limitsByRequest = new HashMap<>();

    private record End(long atMillis, long learnedMillis) {}

    private record Limit(List<LockRef> locks, long atMillis) {}

    void clear() {
        ends.clear();
        statedGrants.clear();
        limitsByRequest.clear();
    }

    void onAcquireSent(JsonObject acquire, long nowMillis) {
        Long seconds = acquire.getLong("maxHoldSeconds");
        if (seconds != null) {
            Limit limit = new Limit(Frames.locksOf(acquire), after(nowMillis, seconds * MILLIS_PER_SECOND));
            limitsByRequest.put(acquire.getLong("id"), limit);
        }
    }

    void onAcquireEnded(long id) {
        limitsByRequest.remove(id);
    }

    /**
     * A reply states the end. It may be a repeat, so it moves the end later only if its request is newer than what the client knows.
     *
     * @param statement the part of the reply that has {@code endsInMs}, unless the grant has no end
     */
    void onStated(Grant grant, JsonObject statement, long firstSentMillis, long waitedMillis, long nowMillis) {
        Long endsInMillis = statement.getLong("endsInMs");
        long atMillis = endsInMillis == null ? NEVER : after(firstSentMillis, waitedMillis + endsInMillis);
        End known = ends.get(grant);
        boolean isNewer = known == null || firstSentMillis > known.learnedMillis;
        ends.put(grant, new End(isNewer ? atMillis : Math.min(atMillis, knownMillis(grant)), nowMillis));
        statedGrants.add(grant);
    }

    /** {@code LOCK_ENDING} or {@code LOCK_KEPT}. The event may be late, so the time in it never moves the end later. */
    void onEvent(JsonObject event, long nowMillis) {
        Grant grant = Frames.grantOf(event);
        Long endsInMillis = event.getLong("endsInMs");
        if (endsInMillis != null) {
            long atMillis = after(nowMillis - 2L * SimulatedConnection.DELAY_MILLIS_MAX, endsInMillis);
            ends.put(grant, new End(Math.min(atMillis, knownMillis(grant)), nowMillis));
        } else if (isStated(grant)) {
            ends.put(grant, new End(NEVER, nowMillis));
        }
    }

    /** Whether the client has read the end in a reply. Clients and nodes of earlier releases know nothing of it. */
    public boolean isStated(Grant grant) {
        return statedGrants.contains(grant);
    }

    long endMillis(Grant grant) {
        return limitsByRequest.values().stream()
                .filter(limit -> limit.locks.contains(grant.lock()))
                .mapToLong(Limit::atMillis)
                .reduce(knownMillis(grant), Math::min);
    }

    private long knownMillis(Grant grant) {
        End end = ends.get(grant);
        return end == null ? NEVER : end.atMillis;
    }

    private static long after(long fromMillis, long millis) {
        return fromMillis + (long) (TRUSTED_PART * millis);
    }
}
