// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static io.rtmlocks.node.admin.NodeQueries.objects;

import io.rtmlocks.node.admin.NodeQuery.Kind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Revokes and removes locks for an operator, who can demand that nobody loses the lock who has got it since the operator looked.
 */
record LockActions(ClusterView cluster) {

    /** An owner of a lock. */
    private record Owner(String userId, long fencingToken) {}

    /** @param fields the body of the request */
    Future<JsonObject> revoke(JsonObject position, JsonObject fields) {
        return cluster.leaderOf(position).compose(leader -> {
            List<Owner> owners = ownersOf(leader.lock());
            requireNoNewOwner(owners, fields.getLong("maxFencingToken"));
            JsonObject parameters = position.copy().mergeIn(fields);
            Long token = fields.getLong("fencingToken");
            if (token != null && leader.lock() != null) {
                Owner owner = owners.stream()
                        .filter(each -> each.fencingToken == token)
                        .findFirst()
                        .orElseThrow(() -> changed("the grant with the fencing token " + token + " has ended"));
                parameters.getMap().putIfAbsent("owner", owner.userId);
            }
            return cluster.execute(leader, Kind.REVOKE, parameters);
        });
    }

    /** The reply names who has lost the lock. */
    Future<JsonObject> remove(JsonObject position, @Nullable Long maxFencingToken) {
        return cluster.leaderOf(position).compose(leader -> {
            JsonObject lock = leader.lock();
            List<Owner> owners = ownersOf(lock);
            requireNoNewOwner(owners, maxFencingToken);
            return cluster.execute(leader, Kind.REMOVE, position)
                    .map(reply -> lock == null || owners.isEmpty() ? reply : withLosers(reply, lock));
        });
    }

    private static JsonObject withLosers(JsonObject reply, JsonObject lock) {
        int holderCount = lock.getInteger("holderCount", 1);
        reply.put("owner", lock.getString("owner"));
        return holderCount > 1 ? reply.put("holderCount", holderCount) : reply;
    }

    /** The first owners, as far as the details of a lock list them. */
    private static List<Owner> ownersOf(@Nullable JsonObject lock) {
        if (lock == null || lock.getString("owner").isEmpty()) {
            return List.of();
        }
        return lock.containsKey("holders")
                ? objects(lock, "holders")
                        .map(each -> new Owner(each.getString("userId"), each.getLong("fencingToken")))
                        .toList()
                : List.of(new Owner(lock.getString("owner"), lock.getLong("fencingToken")));
    }

    private static void requireNoNewOwner(List<Owner> owners, @Nullable Long maxFencingToken) {
        for (Owner owner : owners) {
            if (maxFencingToken != null && owner.fencingToken > maxFencingToken) {
                throw changed("'" + owner.userId + "' has acquired the lock in the meantime");
            }
        }
    }

    private static AdminException changed(String what) {
        return new AdminException(409, what + ", so nothing was changed");
    }
}
