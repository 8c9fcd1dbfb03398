// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.LocksException;
import io.rtmlocks.client.concurrent.RtmLock;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.testing.MemoryNode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/** The locks of the registry are those of {@code java.util.concurrent}, across threads and processes. */
class RtmLockRegistryTest {
    private final RunningNode node = RunningNode.withoutRateLimits();
    private final LocksClient client = connect();
    private final LocksClient otherClient = connect();
    private final RtmLockRegistry registry = new RtmLockRegistry(client, "c");
    private final RtmLockRegistry otherRegistry = new RtmLockRegistry(otherClient, "c");

    private LocksClient connect() {
        return LocksClient.connect("ws://127.0.0.1:" + node.port(), "app", null);
    }

    @AfterEach
    void close() {
        client.close();
        otherClient.close();
        node.close();
    }

    @Test
    void lock_excludesOtherThreadsAndProcesses_andIsReentrant() throws Exception {
        Lock lock = registry.obtain("l");
        lock.lock();
        assertThat(registry.obtain("l").tryLock()).isTrue();
        assertThat(CompletableFuture.supplyAsync(() -> registry.obtain("l").tryLock())
                        .get())
                .isFalse();
        assertThat(otherRegistry.obtain("l").tryLock()).isFalse();
        assertThat(otherRegistry.obtain("l").tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(otherRegistry.obtain("m").tryLock()).isTrue();
        lock.unlock();
        assertThat(otherRegistry.obtain("l").tryLock()).isFalse();
        lock.unlock();
        assertThat(otherRegistry.obtain("l").tryLock(20, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    record Service(
            LockRegistry<DistributedLock> distributed,
            RenewableLockRegistry<Lock> plain,
            ExpirableLockRegistry<?> any,
            RtmLockRegistry ours) {}

    @Test
    void registry_isInjectedWhateverTheTypeArgument() throws InterruptedException {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.registerBean(RtmLockRegistry.class, () -> registry);
            context.register(Service.class);
            context.refresh();
            Service service = context.getBean(Service.class);
            DistributedLock lock = service.distributed.obtain("l");
            assertThat(lock).isSameAs(service.plain.obtain("l"));
            long token = service.ours.executeLocked(
                    "l", () -> registry.grant("l").orElseThrow().token());
            assertThat(token).isPositive();
        }
    }

    @Test
    void manyKeys_displaceOnlyUnusedLocksThatWereObtainedLongAgo() {
        Lock held = registry.obtain("held");
        held.lock();
        Lock unused = registry.obtain("unused");
        Lock recent = registry.obtain("recent");
        for (int i = 0; i < 20_000; i++) {
            registry.obtain(i);
            assertThat(registry.obtain("recent")).isSameAs(recent);
        }
        assertThat(registry.obtain("held")).isSameAs(held);
        assertThat(registry.obtain("unused")).isNotSameAs(unused);
    }

    @Test
    void ttlThatCannotBeRaised_leavesTheLockFree() {
        try (MemoryNode memory = new MemoryNode()) {
            RtmLock lock = new RtmLockRegistry(memory.connect("app"), "c").obtain("l");
            lock.lock();
            lock.unlock();
            memory.refuseNext("setLock", -14010);
            assertThatThrownBy(() -> lock.lock(Duration.ofSeconds(60))).isInstanceOf(LocksException.class);
            assertThat(new RtmLock(memory.connect("other"), "c", "l").tryLock()).isTrue();
        }
    }

    @Test
    void executeLocked_countsWithoutLosingAnything() throws Exception {
        int[] count = {0};
        CompletableFuture<?>[] tasks = new CompletableFuture<?>[8];
        for (int i = 0; i < tasks.length; i++) {
            RtmLockRegistry used = i % 2 == 0 ? registry : otherRegistry;
            tasks[i] = CompletableFuture.runAsync(() -> {
                for (int n = 0; n < 20; n++) {
                    Lock lock = used.obtain("l");
                    lock.lock();
                    count[0]++;
                    lock.unlock();
                }
            });
        }
        CompletableFuture.allOf(tasks).get(60, TimeUnit.SECONDS);
        assertThat(count[0]).isEqualTo(160);
    }

    @Test
    void interruptedThread_doesNotGetTheLock() {
        otherRegistry.obtain("l").lock();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> registry.obtain("l").lockInterruptibly()).isInstanceOf(InterruptedException.class);
        otherRegistry.obtain("l").unlock();
        assertThat(registry.obtain("l").tryLock()).isTrue();
    }

    @Test
    void lostLock_isToldByUnlock() {
        Lock lock = registry.obtain("l");
        lock.lock();
        revoke();
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(lock.tryLock()).isTrue();
    }

    private void revoke() {
        node.login("admin").callLock("revokeLock", "l");
        // Its reply comes after the news of the loss.
        client.request("getLock", Map.of("channel", "c")).join();
    }

    @Test
    void lostLock_isNotHeld_andEachHoldIsToldSo() {
        Lock lock = registry.obtain("l");
        lock.lock();
        lock.lock();
        assertThat(registry.grant("l")).isPresent();
        revoke();
        assertThat(registry.grant("l")).isEmpty();
        assertThatThrownBy(() -> registry.renewLock("l")).isInstanceOf(IllegalStateException.class);
        assertThat(lock.tryLock()).isFalse();

        assertThat(lock.tryLock()).as("anew").isTrue();
        lock.unlock();
        assertThat(otherRegistry.obtain("l").tryLock()).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void renewedLock_hasTheLongerTtl_andStaysThatOfTheThread() throws Exception {
        DistributedLock lock = (DistributedLock) registry.obtain("l");
        assertThat(lock.tryLock(Duration.ZERO, Duration.ofSeconds(20))).isTrue();
        Grant grant = registry.grant("l").orElseThrow();
        assertThat(grant.ttl()).hasSeconds(20);
        registry.renewLock("l", Duration.ofSeconds(40));
        registry.renewLock("l");
        assertThat(grant.ttl()).hasSeconds(40);
        assertThat(grant.validFor()).isGreaterThan(Duration.ofSeconds(20));
        assertThat(registry.grant("l")).contains(grant);
        assertThat(otherRegistry.obtain("l").tryLock()).isFalse();
        lock.unlock();
        lock.lock(Duration.ofSeconds(60));
        assertThat(registry.grant("l").orElseThrow().ttl()).hasSeconds(60);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void lockThatTheRegistryHasForgotten_isStillTheLockOfItsKey(boolean isExpired, boolean isObtainedAgain) {
        RtmLock kept = registry.obtain("stock");
        if (isExpired) {
            registry.expireUnusedOlderThan(0);
        } else {
            IntStream.range(0, 10_000).forEach(order -> registry.obtain("order-" + order));
        }
        if (isObtainedAgain) {
            assertThat(registry.obtain("stock")).isNotSameAs(kept);
        }

        kept.lock();
        registry.expireUnusedOlderThan(0);

        assertThat(registry.grant("stock")).isPresent().isEqualTo(kept.grant());
        registry.renewLock("stock");
        assertThat(registry.obtain("stock").tryLock()).isTrue();
        kept.unlock();
        registry.obtain("stock").unlock();
        assertThat(otherRegistry.obtain("stock").tryLock()).isTrue();
    }

    @Test
    void lostLock_isToldByUnlock_afterTheRegistryHasReplacedIt() {
        Lock lock = registry.obtain("l");
        lock.lock();
        revoke();
        assertThat(lock.tryLock()).isFalse();
        registry.expireUnusedOlderThan(0);
        assertThat(registry.obtain("l")).isNotSameAs(lock);

        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void registeredLock_passesOnEveryCallThatHasState() {
        assertThat(RegisteredLock.class.getMethods())
                .filteredOn(method -> method.getDeclaringClass() == RtmLock.class)
                .extracting(Method::getName)
                .containsExactlyInAnyOrder("newCondition", "toString");
    }

    @Test
    void methodsOfALock_canBeCalledByReflection_fromAnyPackage() {
        assertThat(registry.obtain("l").getClass().getMethods())
                .allMatch(method -> Modifier.isPublic(method.getDeclaringClass().getModifiers()));
    }
}
