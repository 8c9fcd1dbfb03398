// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The threads of a cluster's member, and what goes on while some of them stand still. Each shard needs both nodes of this cluster. */
@Tag(Tags.SLOW)
class NodeThreadsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final RunningCluster cluster = RunningCluster.of(2, "cluster.shards", "2");
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void stop() {
        released.complete(null);
        cluster.close();
    }

    private void block(Vertx vertx) {
        ((VertxInternal) vertx).eventLoopGroup().forEach(loop -> {
            CompletableFuture<Void> blocked = new CompletableFuture<>();
            loop.execute(() -> {
                blocked.complete(null);
                released.join();
            });
            blocked.join();
        });
    }

    @Test
    void hazelcast_hasNoThreadsForWhatIsNotUsed() {
        assertThat(Thread.getAllStackTraces().keySet())
                .map(Thread::getName)
                .anyMatch(name -> name.endsWith(".partition-operation.thread-0"))
                .noneMatch(name -> name.matches("hz\\..*\\.(HealthMonitor|partition-operation.thread-1|response-1)"));
    }

    @Test
    void gatewaysAreBlocked_shardsGoOn_andHeartbeatsEvenWhenShardsAndBusAreBlockedToo() {
        AtomicInteger heartbeats = new AtomicInteger();
        cluster.node(1).vertx().eventBus().addInboundInterceptor(delivery -> {
            if (delivery.message()
                    .address()
                    .equals(FailureDetector.addressOf(cluster.node(1).busAddress()))) {
                heartbeats.incrementAndGet();
            }
            delivery.next();
        });
        TestClient alice = cluster.login(1, "alice");

        block(cluster.node(0).gatewayVertx());
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(alice.call("setLock", "channel", "c", "lockName", "l")
                                .getInteger("errorCode"))
                        .isZero());

        Awaitility.await().atMost(TIMEOUT).until(() -> heartbeats.get() > 0);
        block(cluster.node(0).vertx());
        int before = heartbeats.get();
        Awaitility.await().atMost(TIMEOUT).until(() -> heartbeats.get() > before + 3);
    }
}
