// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.sim.client.HeldLocks.HeldLock;
import io.rtmlocks.sim.client.HeldLocks.LockRef;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The releases of a client that may have ended one of its grants.
 *
 * <p>The reply to a release without a fencing token does not say which grant has ended, and the reply to the acquire of that grant can come
 * later. So such a release counts against every acquire that was sent before its reply, unless its {@code acquireId} excludes that one.
 */
final class Releases {

    private static final long ANY = Long.MAX_VALUE;

    private final Map<Long, Release> byId = new HashMap<>();

    /**
     * @param token 0 for any
     * @param acquireId what the request names, if the client can rely on it
     * @param lastId the highest id that the client had used when the reply came
     */
    private record Release(List<LockRef> locks, long token, long acquireId, long lastId) {}

    void clear() {
        byId.clear();
    }

    /** @param isAcquireIdKnown whether the shard has shown that it knows the field */
    void onSent(JsonObject release, boolean isAcquireIdKnown) {
        long acquireId = isAcquireIdKnown ? release.getLong("acquireId", ANY) : ANY;
        byId.put(
                release.getLong("id"),
                new Release(Frames.locksOf(release), release.getLong("fencingToken", 0L), acquireId, ANY));
    }

    void onSucceeded(long id, long lastId) {
        byId.computeIfPresent(id, (key, sent) -> new Release(sent.locks, sent.token, sent.acquireId, lastId));
    }

    /** The request had no effect, or the client knows which grant it has ended. */
    void forget(long id) {
        byId.remove(id);
    }

    boolean mayEnd(HeldLock held) {
        return byId.values().stream()
                .anyMatch(release -> held.acquireId <= release.lastId
                        && held.protectedAcquireId <= release.acquireId
                        && (release.token == 0 || release.token == held.grant.token())
                        && release.locks.contains(held.grant.lock()));
    }
}
