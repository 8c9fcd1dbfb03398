// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.vertx.core.json.JsonObject;

/** What a client learns about its grants from events. */
final class ClientEvents {

    private final Simulation simulation;
    private final Client client;

    ClientEvents(Simulation simulation, Client client) {
        this.simulation = simulation;
        this.client = client;
    }

    void onSessionEvent(JsonObject event) {
        String type = event.getString("type");
        simulation.count(type);
        if (type.equals("LOCK_LOST")) {
            client.observations().onLockLost(Frames.grantOf(event));
            client.heldLocks().onLost(Frames.grantOf(event));
        } else if (type.equals("LOCK_ENDING") || type.equals("LOCK_KEPT")) {
            client.heldLocks().ends().onEvent(event, simulation.nowMillis());
        }
    }

    void onLockEvent(JsonObject event, String text) {
        String type = event.getString("eventType");
        if (type.equals("QUEUE")) {
            return;
        }
        client.observations().onLockEvent(Frames.channelOf(event), event, text);
        if (type.equals("SNAPSHOT")) {
            return;
        }
        if ("shared".equals(event.getString("mode")) && !type.equals("REMOVED")) {
            // Others come and go beside this client.
            return;
        }
        if (type.equals("ACQUIRED")) {
            checkLockLostBeforeNextGrant(event, text);
        }
        if (!type.equals("SET")) {
            long endedToken = event.getLong("fencingToken", 0L) - (type.equals("ACQUIRED") ? 1 : 0);
            client.heldLocks().onLost(new Grant(Frames.lockOf(event), endedToken));
        }
    }

    /**
     * A client that lost a lock is told so before it sees the event of the next owner. Only {@code attempt} protects this from the client's
     * own late login.
     */
    private void checkLockLostBeforeNextGrant(JsonObject acquired, String text) {
        long ownToken = client.heldLocks().activeToken(Frames.lockOf(acquired));
        boolean isOffline = !client.logins().countsAttempts() && simulation.isSuperseded(client.sessionId());
        if (ownToken != 0 && ownToken < acquired.getLong("fencingToken") && !isOffline) {
            throw new InvariantViolation("LossFirst", client.name() + " has " + ownToken + " and hears " + text);
        }
    }
}
