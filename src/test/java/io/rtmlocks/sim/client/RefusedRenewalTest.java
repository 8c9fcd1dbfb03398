// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.vertx.core.json.JsonObject;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * The previous token stays in force when a renewal is refused (protocol/tokens.md). A simulated client that overlooked this would
 * never get back its right to release, and the waiters for its locks would get no reply.
 */
class RefusedRenewalTest {

    private final Client client = new Client(
            new Simulation(0),
            new VirtualScheduler(),
            new SplittableRandom(0),
            "c0",
            new ClientLogins("u0", new SplittableRandom(0)));

    private void renewForAllRights(int errorCode) {
        do {
            client.renewToken();
        } while (!client.logins().token().equals(ClientLogins.ALL_RIGHTS));
        client.onText(
                JsonObject.of("id", client.lastId(), "errorCode", errorCode).encode());
    }

    @Test
    void renewalExceedsTheAllowance_clientLacksItsRightsUntilTheNextOne() {
        renewForAllRights(-10_021);
        assertThat(client.logins().hasAllRights()).isFalse();

        renewForAllRights(0);
        assertThat(client.logins().hasAllRights()).isTrue();
    }
}
