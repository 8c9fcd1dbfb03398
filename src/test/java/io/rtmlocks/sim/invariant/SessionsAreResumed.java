// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.Frames;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A client that returns while its session is remembered gets its locks and queue places back, unless a late login without {@code attempt}
 * has outdated its resume token, or its user is just being signed out (protocol/sessions.md). A complete login reply lists every wait that
 * the session has had throughout the login. Both rules are about what the shards had when the login was sent, because a node that was cut
 * off can deliver a request later.
 */
final class SessionsAreResumed implements Invariant {

    private final Simulation simulation;
    private final Map<String, Places> placesAtLoginByClient = new HashMap<>();

    /** @param waits the ids of the waiting requests */
    private record Places(Set<String> ownedLocks, Set<Long> waits) {
        boolean isEmpty() {
            return ownedLocks.isEmpty() && waits.isEmpty();
        }
    }

    SessionsAreResumed(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void onLoginSent(Client client) {
        placesAtLoginByClient.put(client.name(), placesOf(client, client.sessionId()));
    }

    @Override
    public void onResumed(Client client, JsonObject reply) {
        Set<Long> missing = placesAtLoginByClient.get(client.name()).waits;
        Frames.objectsOf(reply, "waiting").forEach(wait -> missing.remove(wait.getLong("requestId")));
        missing.removeIf(id -> !placesOf(client, client.sessionId()).waits.contains(id));
        if (!missing.isEmpty() && !client.isLoginPartial()) {
            fail("%s is resumed without its waits %s: %s", client.name(), missing, reply);
        }
    }

    @Override
    public void onNewSession(Client client, String formerSessionId) {
        Places places = placesOf(client, formerSessionId);
        if (!places.isEmpty()
                && !placesAtLoginByClient.get(client.name()).isEmpty()
                && !client.logins().mayHaveOutdatedToken()) {
            fail("%s is not resumed, though it has %s", formerSessionId, places);
        }
    }

    private Places placesOf(Client client, String sessionId) {
        Places places = new Places(new HashSet<>(), new HashSet<>());
        for (int shard = 0; shard < simulation.histories().size(); shard++) {
            if (!simulation.signOuts().isAheadOf(shard, client.logins().user())) {
                simulation.histories().get(shard).snapshot().channels().stream()
                        .flatMap(channel -> channel.locks().stream())
                        .forEach(lock -> addPlaces(lock, sessionId, places));
            }
        }
        return places;
    }

    private static void addPlaces(Snapshot.LockState lock, String sessionId, Places places) {
        if (lock.owners().stream().anyMatch(owner -> owner.sessionId().equals(sessionId))) {
            places.ownedLocks.add(lock.name());
        }
        lock.waiters().stream()
                .filter(waiter -> waiter.sessionId().equals(sessionId))
                .forEach(waiter -> places.waits.add(waiter.requestId()));
    }
}
