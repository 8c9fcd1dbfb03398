// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.sim.Mode;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.Frames;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** With the default limits no client is refused for its rate, and with a spent allowance an owner can still release its lock. */
final class GuardsSpareHonestClients implements Invariant {

    /** So many a grant excuses in a second. */
    private static final int RELEASES_MAX = 5;

    private final Simulation simulation;
    private final Map<Grant, Integer> releases = new HashMap<>();

    /** The releases that a client has sent for a grant that it knew of, by client and request id. */
    private final Map<List<Object>, Grant> releasedGrants = new HashMap<>();

    GuardsSpareHonestClients(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void onRequest(Client client, JsonObject frame) {
        if (!frame.getString("op").equals("releaseLock")) {
            return;
        }
        for (Grant grant : client.heldLocks().grants()) {
            if (Frames.locksOf(frame).contains(grant.lock())) {
                releases.merge(grant, 1, Integer::sum);
                releasedGrants.put(List.of(client.sessionId(), frame.getLong("id")), grant);
            }
        }
    }

    @Override
    public void onRateLimited(Client client, JsonObject request, JsonObject reply) {
        if (!simulation.has(Mode.SCARCE_ALLOWANCE)) {
            fail("%s asked %s with the default limits, and heard %s", client.name(), request, reply);
        }
        Grant grant = releasedGrants.get(List.of(client.sessionId(), request.getLong("id")));
        if (grant != null
                && releases.get(grant) <= RELEASES_MAX
                && simulation.grants().get(grant).end == null) {
            fail("%s owns %s, asked %s, and heard %s", client.name(), grant, request, reply);
        }
    }
}
