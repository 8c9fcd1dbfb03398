// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.client.HeldLocks.LockRef;
import io.rtmlocks.sim.client.Worker;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the HTTP API promises: a request takes effect at most once, a success has taken effect, and a refusal never does, whichever
 * attempt is answered. A lease in a
 * response had not ended when the request was sent. After recovery, every request gets a final response.
 */
final class CallInvariants implements Invariant {

    private static final Set<Integer> EXPECTED_STATUSES =
            Set.of(Worker.NO_RESPONSE, 200, 201, 204, 404, 409, 410, 429, 503, 504);

    private static final int FORBIDDEN = 403;

    private final Simulation simulation;

    /** By the name of the job: the id of the lease that it has got, or the revision that it has written. */
    private final Map<String, Object> outcomes = new HashMap<>();

    private final Set<String> refusedJobs = new HashSet<>();

    CallInvariants(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void onApplied(int shard, Command command, List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Replied replied
                    && replied.stampedReply().reply() instanceof Lease.View view) {
                onOutcome(view.lease().ref(), view.lease().id());
            } else if (effect instanceof Effect.StorageEventPublished published) {
                Metadata.Item sale = published.event().items().get("sale");
                if (sale != null) {
                    onOutcome(sale.value(), sale.revision());
                }
            }
        }
    }

    private void onOutcome(String job, Object outcome) {
        Object earlier = outcomes.putIfAbsent(job, outcome);
        if (earlier == null ? refusedJobs.contains(job) : !earlier.equals(outcome)) {
            fail("%s leads to %s, after %s", job, outcome, earlier == null ? "its refusal" : earlier);
        }
    }

    @Override
    public void onResponse(Worker.Job job, long sentMillis, int status, JsonObject body) {
        boolean hasOutcome = job.method().equals("POST");
        boolean isLeaseGone = status == 410 && job.path().equals("leases");
        // The service does not remember these for a key (api/openapi.yaml).
        boolean isTemporary = status == FORBIDDEN || status == 429 || status == 503;
        boolean isRefused = isTemporary ? !job.hasKey() : status >= 400 && status < 500 && !isLeaseGone;
        boolean isForSignedOut = simulation.signOuts().includes(job.body().getString("for", ""));
        if (!EXPECTED_STATUSES.contains(status) && !(status == FORBIDDEN && isForSignedOut)) {
            fail("%s gets %s", job, body);
        } else if (hasOutcome && (status == 200 || status == 201) && !outcomes.containsKey(job.name())) {
            fail("%s has succeeded without an effect: %s", job, body);
        } else if (isRefused && outcomes.containsKey(job.name())) {
            fail("%s has had its effect, and gets %s", job, body);
        } else if (isRefused) {
            refusedJobs.add(job.name());
        } else if (body.containsKey("locks")) {
            body.getJsonArray("locks").forEach(lock -> checkHeld(job, sentMillis, (JsonObject) lock));
        }
    }

    private void checkHeld(Worker.Job job, long sentMillis, JsonObject lock) {
        Grant grant = new Grant(new LockRef(job.channel(), lock.getString("lockName")), lock.getLong("fencingToken"));
        GrantLedger.Entry entry = simulation.grants().get(grant);
        if (entry.end != null && entry.endedMillis < sentMillis) {
            fail("%s is promised %s, which had ended at %d", job, grant, entry.endedMillis);
        }
    }

    @Override
    public void checkAtEnd() {
        simulation.workers().stream()
                .filter(worker -> worker.pending() != null)
                .forEach(worker -> fail("%s has no response", worker.pending()));
    }
}
