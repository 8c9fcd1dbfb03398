// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.SimulatedCall;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A backend that takes leases over the HTTP API, and extends, commits or ends them, or leaves them to expire. Each request goes to any
 * node. Some connections break, and a request with an idempotency key is repeated until it has a final response, or the
 * state budget is used up. Some of those are also sent twice at once, as by a proxy that gives up early.
 */
public final class Worker {

    /**
     * One request, however often it is sent.
     *
     * @param name unique; it is the reference of a lease, the value that a commit writes, and the key if there is one
     */
    public record Job(String name, String method, String path, ChannelKey channel, JsonObject body, boolean hasKey) {}

    /** Stands for a connection that has ended without a response. */
    public static final int NO_RESPONSE = 0;

    private static final int PERCENT = 100;
    private static final int PAUSE_MILLIS_MAX = 2_500;
    private static final int WAIT_MILLIS_MAX = 12_000;
    private static final int TIMEOUT_MILLIS = WAIT_MILLIS_MAX + 8_000;
    private static final int SECONDS_MAX = 12;
    private static final int DELAY_MILLIS_MAX = 20;
    private static final List<String> LOCKS = List.of("k", "l", "m");

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final String name;

    /** Without the right to delegate, the gateway reads a lease before it changes it. */
    private final boolean mayDelegate;

    private int jobCount;
    private @Nullable Job pending;

    public Worker(Simulation simulation, VirtualScheduler scheduler, SplittableRandom random, String name) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = random;
        this.name = name;
        this.mayDelegate = random.nextBoolean();
    }

    /** The request that has no final response yet. */
    public @Nullable Job pending() {
        return pending;
    }

    public void start() {
        afterPause(this::take);
    }

    private void afterPause(Runnable step) {
        scheduler.after(random.nextInt(PAUSE_MILLIS_MAX), () -> {
            if (!simulation.isWindingDown()) {
                step.run();
            }
        });
    }

    private boolean chance(int percent) {
        return random.nextInt(PERCENT) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String nextName() {
        return name + "-" + ++jobCount;
    }

    private void take() {
        String job = nextName();
        List<String> names = new ArrayList<>(LOCKS);
        for (int dropped = pick(List.of(0, 1, 2, 2, 2)); dropped > 0; dropped--) {
            names.remove(random.nextInt(names.size()));
        }
        JsonObject terms = JsonObject.of(
                        "lockNames", new JsonArray(names), "seconds", random.nextInt(1, SECONDS_MAX), "ref", job)
                .put("create", chance(90))
                .put("waitMs", chance(80) ? random.nextInt(WAIT_MILLIS_MAX) : 0);
        if (mayDelegate && chance(50)) {
            terms.put("for", pick(Simulation.USERS));
        }
        if (chance(15)) {
            terms.put("mode", "shared");
        } else if (chance(40)) {
            terms.put("takeOver", JsonObject.of("own", names.size() > 1 || chance(40)));
        }
        ChannelKey channel = pick(Simulation.CHANNELS);
        run(new Job(job, "POST", "leases", channel, terms, chance(75)), lease -> use(channel, lease));
    }

    private void use(ChannelKey channel, JsonObject lease) {
        String path = "leases/" + lease.getString("id");
        String job = nextName();
        int dice = random.nextInt(PERCENT);
        if (dice < 30) {
            JsonObject extension = JsonObject.of("seconds", random.nextInt(1, SECONDS_MAX));
            run(new Job(job, "PATCH", path, channel, extension, chance(75)), extended -> use(channel, extended));
        } else if (dice < 65) {
            JsonObject commit = JsonObject.of(
                    "storage",
                    JsonArray.of(JsonObject.of("key", "sale", "value", job)),
                    "then",
                    chance(20) ? "remove" : "release");
            run(new Job(job, "POST", path + "/commit", channel, commit, chance(75)), written -> take());
        } else if (dice < 85) {
            String query = chance(40) ? "?keepSeconds=" + random.nextInt(1, SECONDS_MAX) : "";
            run(new Job(job, "DELETE", path + query, channel, new JsonObject(), chance(75)), none -> take());
        } else {
            take();
        }
    }

    private void run(Job job, Consumer<JsonObject> onSuccess) {
        pending = job;
        if (job.hasKey && chance(20)) {
            scheduler.after(
                    random.nextInt(pick(List.of(10, PAUSE_MILLIS_MAX))),
                    () -> attempt(job, (status, body) -> simulation.count("responses to a second attempt")));
        }
        attempt(job, (status, body) -> {
            boolean isFull = body.getString("cause", "").matches("(STATE|SHARE)_FULL");
            if (job.hasKey && !isFull && (status == NO_RESPONSE || status == 429 || status > 500)) {
                scheduler.after(random.nextInt(PAUSE_MILLIS_MAX), () -> run(job, onSuccess));
                return;
            }
            pending = null;
            afterPause(status >= 200 && status < 300 ? () -> onSuccess.accept(body) : this::take);
        });
    }

    private void attempt(Job job, SimulatedCall.Listener listener) {
        long sentMillis = simulation.nowMillis();
        send(job, (status, body) -> {
            simulation.trace(() -> job + " gets " + status + " " + body);
            simulation.count("responses of the HTTP API with " + status);
            simulation.notifyInvariants(invariant -> invariant.onResponse(job, sentMillis, status, body));
            listener.onEnd(status, body);
        });
    }

    private void send(Job job, SimulatedCall.Listener listener) {
        SimulatedCall call = new SimulatedCall(
                job,
                mayDelegate ? ClientLogins.ALL_RIGHTS : job.channel.name() + "=*",
                (status, body) ->
                        scheduler.after(random.nextInt(DELAY_MILLIS_MAX), () -> listener.onEnd(status, body)));
        ObservedNode node = simulation.node(pick(simulation.nodeNames()));
        int delayMillis = random.nextInt(DELAY_MILLIS_MAX);
        scheduler.after(
                delayMillis, () -> node.process().run(() -> node.platform().accept(call.asRequest())));
        boolean breaks = !simulation.isWindingDown() && chance(20);
        long lifeMillis =
                !simulation.isRunning(node) ? 0 : breaks ? random.nextInt(pick(List.of(10, 3_000))) : TIMEOUT_MILLIS;
        scheduler.after(delayMillis + lifeMillis, () -> call.close(node.process()::run));
    }
}
