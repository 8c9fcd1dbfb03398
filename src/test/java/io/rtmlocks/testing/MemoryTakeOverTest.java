// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.Revocation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lock is taken over in the service in memory as on a node. */
class MemoryTakeOverTest {
    private static final Duration NOTICE = Duration.ofSeconds(20);
    private static final AcquireOptions PLAIN = AcquireOptions.CREATE.ttl(Duration.ofMinutes(1));

    private final MemoryNode node = new MemoryNode();
    private final Grant alices = acquire(node.connect("alice"), PLAIN).join();

    @AfterEach
    void closeNode() {
        node.close();
    }

    private static CompletableFuture<Grant> acquire(LocksClient client, AcquireOptions options) {
        return client.acquireAsync("room", "paper", options);
    }

    @Test
    void ownerHearsWhoAndWhy_andStopsBeforeTheCallerHasTheLock_alsoWithoutANetwork() {
        CompletableFuture<Grant> bobs = acquire(node.connect("bob"), PLAIN.takeOver(NOTICE, "it goes to print"));
        node.disconnect("alice");

        node.advance(Duration.ofMillis(19_599));
        assertThat(alices.validFor()).hasMillis(1);
        node.advance(Duration.ofMillis(400));
        assertThat(alices.revocation()).contains(new Revocation("bob", "it goes to print"));
        assertThat(bobs).isNotDone();
        node.advance(Duration.ofMillis(1));
        assertThat(bobs).isCompleted();
    }

    @Test
    void promotedWait_passesTheOthers() {
        CompletableFuture<Grant> carols = acquire(node.connect("carol"), PLAIN);
        LocksClient bob = node.connect("bob");
        CompletableFuture<Grant> bobs = acquire(bob, PLAIN);

        bob.promoteWait("room", "paper", NOTICE, "");
        node.advance(NOTICE);

        assertThat(bobs).isCompleted();
        assertThat(carols).isNotDone();
    }

    @Test
    void demotedWait_leavesTheOwnerItsLock_andHasItsFormerPlace() {
        LocksClient bob = node.connect("bob");
        CompletableFuture<Grant> bobs = acquire(bob, PLAIN);
        CompletableFuture<Grant> carols = acquire(node.connect("carol"), PLAIN);

        bob.promoteWait("room", "paper", NOTICE, "");
        bob.demoteWait("room", "paper");
        node.advance(NOTICE.multipliedBy(2));
        assertThat(alices.validFor()).isPositive();
        alices.close();
        node.advance(Duration.ZERO);

        assertThat(bobs).isCompleted();
        assertThat(carols).isNotDone();
    }
}
