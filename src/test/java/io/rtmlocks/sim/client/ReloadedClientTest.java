// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a reload, the simulated client resends an acquire of the earlier page only if a login reply lists it (protocol/sessions.md). */
class ReloadedClientTest {

    private static final HeldLocks.LockRef LOCK = new HeldLocks.LockRef(Simulation.CHANNELS.get(0), "l");

    /** It never runs: the test gives the replies. */
    private final Simulation simulation = new Simulation(0);

    private final Client client = new Client(
            simulation,
            new VirtualScheduler(),
            new SplittableRandom(0),
            "c0",
            new ClientLogins("u0", new SplittableRandom(0)));
    private long acquireId;

    @BeforeEach
    void reloadWhileTheShardIsDown() {
        simulation.start("n0");
        logIn(JsonObject.of("resumed", false));
        client.requests().request(Frames.of("acquireLock", LOCK).put("retry", true));
        acquireId = client.lastId();
        client.reloadPage();
        logIn(JsonObject.of("resumed", true, "partial", true));
    }

    private void logIn(JsonObject reply) {
        client.abandonConnection();
        client.connect(simulation.node("n0"));
        reply.mergeIn(JsonObject.of("id", client.lastId(), "errorCode", 0, "sessionId", "s", "resumeToken", "r"));
        client.onText(reply.encode());
    }

    private List<Long> pendingIds() {
        return client.requests().pendingRequests().stream()
                .map(each -> each.getLong("id"))
                .toList();
    }

    @Test
    void noLoginListsTheWait_itIsNeverResent() {
        assertThat(pendingIds()).doesNotContain(acquireId);
        logIn(JsonObject.of("resumed", true));
        assertThat(pendingIds()).doesNotContain(acquireId);
    }

    @Test
    void laterLoginListsTheWait_itGoesOn() {
        logIn(JsonObject.of("resumed", true, "waiting", JsonArray.of(JsonObject.of("requestId", acquireId))));
        assertThat(pendingIds()).contains(acquireId);
    }
}
