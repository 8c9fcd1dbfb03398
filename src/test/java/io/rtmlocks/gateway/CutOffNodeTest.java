// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that has lost the others tells its clients soon, and takes no new ones: they are better off at another node. */
class CutOffNodeTest {

    private static final int DELIVERY_TIMEOUT_MS = 3_000;
    private static final int REPLY_TIMEOUT_MS = 5_000;

    /** Its leaders announce themselves once, and are silent then. */
    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(DELIVERY_TIMEOUT_MS, REPLY_TIMEOUT_MS);

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void leadersAreLost_clientsWithoutLocksHearOfItAndLoginsAreRefused() {
        TestClient alice = gateway.login("alice");

        alice.take("a heartbeat without quorum", frame -> Boolean.FALSE.equals(frame.getBoolean("quorum")));

        TestClient bob = gateway.connect();
        assertThat(bob.callRefused(-14009, "login", "userId", "bob").getBoolean("retryable"))
                .isTrue();
        assertThat(bob.closeCode()).isEqualTo(1013);
        alice.callSuccessfully("ping");
    }
}
