// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.sim.Mode;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.SplittableRandom;

/** Makes a client send random requests until the run winds down, and disturbs its connection. */
public final class ClientWorkload {

    private static final int PERCENT = 100;
    private static final int PER_MILLE = 1_000;
    private static final int IDLE_MILLIS_MAX = 900;
    private static final int OFFLINE_MILLIS_MAX = 25_000;
    private static final int SENT_AWAY_MILLIS_MAX = 35_000;
    private static final int RELOAD_MILLIS_MAX = 2_000;
    private static final int NOT_READING_MILLIS_MAX = 9_000;
    private static final int PENDING_MAX = 6;
    private static final int LATE_LOGIN_MILLIS_MAX = 4_000;

    private final Simulation simulation;
    private final Client client;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final RandomRequests randomRequests;

    /** How often the connection fails. */
    private final int connectionFaultsPerMille;

    private long reconnectAtMillis;

    public ClientWorkload(Simulation simulation, Client client, VirtualScheduler scheduler, SplittableRandom random) {
        this.simulation = simulation;
        this.client = client;
        this.scheduler = scheduler;
        this.random = random;
        this.connectionFaultsPerMille = random.nextInt(4, 80);
        this.randomRequests = new RandomRequests(client, random.split());
    }

    public void scheduleNext() {
        scheduler.after(random.nextInt(IDLE_MILLIS_MAX), () -> {
            step();
            scheduleNext();
        });
    }

    private void step() {
        if (client.isConnected() && client.isServerSilent()) {
            client.abandonConnection();
        }
        if (client.takeSentAway() && random.nextBoolean()) {
            reconnectAtMillis = scheduler.nowMillis() + random.nextInt(SENT_AWAY_MILLIS_MAX);
        }
        if (!client.isConnected()) {
            reconnect();
        } else if (simulation.isWindingDown()) {
            windDown();
        } else if (random.nextInt(PER_MILLE) < connectionFaultsPerMille) {
            injectConnectionFault(random.nextInt(PERCENT));
        } else if (client.isLoggedIn()) {
            sendRandomRequest(random.nextInt(PERCENT));
        }
    }

    private void reconnect() {
        ObservedNode node = anyNode();
        boolean canReconnect = scheduler.nowMillis() >= reconnectAtMillis || simulation.isWindingDown();
        if (!canReconnect || node.process().isDead()) {
            return;
        }
        if (random.nextBoolean()) {
            client.nextToken();
        }
        if (random.nextInt(5) == 0 && !simulation.isWindingDown()) {
            long delayMillis =
                    random.nextInt(random.nextBoolean() ? LATE_LOGIN_MILLIS_MAX : LATE_LOGIN_MILLIS_MAX / 50);
            client.sendLateLogin(random.nextBoolean() ? node : anyNode(), delayMillis);
        }
        client.connect(node);
    }

    private ObservedNode anyNode() {
        List<String> names = simulation.nodeNames();
        return simulation.node(names.get(random.nextInt(names.size())));
    }

    private void injectConnectionFault(int percent) {
        if (percent < 27) {
            reconnectAtMillis = scheduler.nowMillis() + (percent < 15 ? random.nextInt(OFFLINE_MILLIS_MAX) : 0);
            client.drop();
        } else if (percent < 37) {
            client.abandonConnection();
        } else if (percent < 55) {
            reconnectAtMillis = scheduler.nowMillis() + random.nextInt(OFFLINE_MILLIS_MAX / 2);
            client.loseProxy();
        } else if (percent < 61) {
            client.closeNormally();
        } else if (percent < 65) {
            client.logout();
        } else if (percent < 74) {
            reconnectAtMillis = scheduler.nowMillis() + random.nextInt(RELOAD_MILLIS_MAX);
            client.reloadPage();
        } else {
            simulation.count("slow consumers");
            client.stopReading(random.nextInt(NOT_READING_MILLIS_MAX));
        }
    }

    private void sendRandomRequest(int percent) {
        if (percent < (client.logins().hasAllRights() ? 2 : 10)) {
            client.renewToken();
        } else if (percent == PERCENT - 1) {
            client.ping();
        } else if (client.requests().pendingCount() < PENDING_MAX) {
            int burst = simulation.has(Mode.OVERLOAD) && percent % 4 == 0 ? PENDING_MAX : 1;
            for (int i = 0; i < burst; i++) {
                client.requests().request(randomRequests.next());
            }
        }
    }

    private void windDown() {
        if (!client.isLoggedIn()) {
            return;
        }
        if (!client.logins().hasAllRights()) {
            client.renewToken();
        }
        for (Grant grant : client.heldLocks().grants()) {
            JsonObject release = Frames.of("releaseLock", grant.lock()).put("fencingToken", grant.token());
            if (!client.requests().isPending(release)) {
                client.requests().request(release);
            }
        }
        for (JsonObject pending : List.copyOf(client.requests().pendingRequests())) {
            if (pending.getString("op").equals("acquireLock")
                    && RandomRequests.STAGE.equals(pending.getString("lockName"))) {
                JsonObject cancel = Frames.of("cancelAcquire", Frames.lockOf(pending));
                if (!client.requests().isPending(cancel)) {
                    client.requests().request(cancel);
                }
            }
        }
        client.requests().subscribeToAll();
    }
}
