// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.gateway.MisbehavingUser;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.Mode;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedHttpConnection;
import io.rtmlocks.sim.runtime.SimulatedLink;
import io.rtmlocks.sim.runtime.SimulatedWebSocket;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.List;
import java.util.SplittableRandom;

/** Lets a {@link MisbehavingUser} act in a {@link Simulation} until the run winds down. */
public final class MisbehavingWorkload {

    private static final int IDLE_MILLIS_MAX = 800;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final MisbehavingUser user;

    public MisbehavingWorkload(Simulation simulation, VirtualScheduler scheduler, SplittableRandom random) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = random;
        this.user = new MisbehavingUser(
                () -> new TestClient(new SimulatedLink(SimulatedLink.Clock.STANDING, this::connect)),
                random::nextInt,
                rights -> String.join(" ", rights) + "@1",
                RandomRequests.LOCKS);
    }

    public void scheduleNext() {
        scheduler.after(random.nextInt(IDLE_MILLIS_MAX), () -> {
            if (simulation.isWindingDown()) {
                user.vanish();
            } else {
                user.act();
                scheduleNext();
            }
        });
    }

    private SimulatedConnection connect(SimulatedLink link) {
        List<String> names = simulation.nodeNames();
        ObservedNode node = simulation.node(names.get(random.nextInt(names.size())));
        if (simulation.has(Mode.CLIENTS_OVER_HTTP) && random.nextBoolean()) {
            return new SimulatedHttpConnection(simulation, scheduler, node, random.split(), link);
        }
        SimulatedWebSocket socket = new SimulatedWebSocket(
                scheduler, node.process(), random.split(), link, MisbehavingUser.NAME, Defect.NONE);
        node.process().run(() -> node.platform().accept(socket.serverSocket()));
        return socket;
    }
}
