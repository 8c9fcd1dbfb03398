// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.ChannelEvent;
import io.rtmlocks.client.EventKind;
import io.rtmlocks.client.Frame;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LockDetail;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.RemovedChannel;
import io.rtmlocks.client.RevokedLock;
import io.rtmlocks.client.Subscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The operations of the benchmark of breadth through {@link LocksClient}. */
final class ClientOperations {
    private final String url;
    private final LocksClient client;
    private final Map<String, BreadthClient.Operation> operations = new HashMap<>();
    private final Map<String, LocksClient> others = new HashMap<>();
    private final Map<String, Grant> grants = new ConcurrentHashMap<>();
    private final Map<String, Subscription> watched = new ConcurrentHashMap<>();
    private volatile Consumer<ChannelEvent> onStorage = _ -> {};

    private ClientOperations(String url) {
        this.url = url;
        client = LocksClient.connect(url, "java", null);
        addLockOperations();
        addChannelOperations();
    }

    static Map<String, BreadthClient.Operation> connect(String url) {
        return new ClientOperations(url).operations;
    }

    private void addLockOperations() {
        operations.put(
                "setLock",
                call -> client.setLockAsync(call.text("channel"), call.text("lockName"))
                        .thenApply(lock -> lock.ttl().toSeconds()));
        operations.put(
                "revokeLock",
                call -> client.revokeLockAsync(call.text("channel"), call.text("lockName"))
                        .thenApply(RevokedLock::formerOwner));
        operations.put(
                "removeLock",
                call -> client.removeLockAsync(call.text("channel"), call.text("lockName"))
                        .thenApply(_ -> true));
        operations.put(
                "admitWaiter",
                call -> client.admitWaiterAsync(call.text("channel"), call.text("lockName"), call.text("userId")));
        operations.put(
                "moveWaiter",
                call -> client.moveWaiterAsync(call.text("channel"), call.text("lockName"), call.text("userId"), (int)
                        call.number("position")));
        operations.put(
                "dropWaiter",
                call -> client.dropWaiterAsync(call.text("channel"), call.text("lockName"), call.text("userId"), null));
        operations.put("acquireLock", this::acquire);
        operations.put("withLock", this::withLock);
        operations.put("releaseLock", call -> takeGrant(call).releaseAsync());
        operations.put(
                "commitLock", call -> takeGrant(call).commitAsync(Map.of(call.text("key"), call.text("value")), false));
        operations.put("getLock", this::ownerOf);
        operations.put(
                "readQueue",
                call -> client.getWaitersAsync(call.text("channel"), call.text("lockName"))
                        .thenApply(List::size));
        operations.put("connect", this::connect);
    }

    private void addChannelOperations() {
        operations.put(
                "getLocks", call -> client.getLocksAsync(call.text("channel")).thenApply(List::size));
        operations.put(
                "removeChannel",
                call -> client.removeChannelAsync(call.text("channel")).thenApply(RemovedChannel::locks));
        operations.put(
                "readStorage",
                call -> client.storage(call.text("channel")).readAsync().thenApply(Map::size));
        operations.put("writeStorage", this::writeStorage);
        operations.put("subscribe", this::subscribe);
        operations.put("watchStorage", this::watchStorage);
        operations.put("awaitValue", this::awaitValue);
    }

    private CompletableFuture<Long> acquire(Frame call) {
        return client.acquireAsync(call.text("channel"), call.text("lockName"), AcquireOptions.EXISTING)
                .thenApply(grant -> {
                    grants.put(grant.lockName(), grant);
                    grant.whenLost(_ -> grants.remove(grant.lockName()));
                    return grant.token();
                });
    }

    private Grant takeGrant(Frame call) {
        return Objects.requireNonNull(grants.remove(call.text("lockName")));
    }

    private CompletableFuture<Long> withLock(Frame call) {
        return others.getOrDefault(call.text("userId"), client)
                .withLockAsync(
                        call.text("channel"),
                        call.text("lockName"),
                        AcquireOptions.EXISTING,
                        grant -> CompletableFuture.completedFuture(grant.token()));
    }

    private CompletableFuture<String> ownerOf(Frame call) {
        return client.getLockAsync(call.text("channel"), call.text("lockName"))
                .thenApply(lock ->
                        lock.orElseThrow().owner().map(LockDetail.Owner::userId).orElse(""));
    }

    private CompletableFuture<Boolean> connect(Frame call) {
        others.computeIfAbsent(call.text("userId"), userId -> LocksClient.connect(url, userId, null));
        return CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Boolean> writeStorage(Frame call) {
        return client.storage(call.text("channel"))
                .writeAsync(Map.of(call.text("key"), call.text("value")))
                .thenApply(_ -> true);
    }

    private CompletableFuture<Integer> subscribe(Frame call) {
        CompletableFuture<Integer> locks = new CompletableFuture<>();
        Subscription subscription = client.watch(
                call.text("channel"),
                event -> locks.complete(
                        event instanceof ChannelEvent.Snapshot all ? all.locks().size() : -1));
        return locks.whenComplete((count, failure) -> subscription.close());
    }

    private CompletableFuture<Boolean> watchStorage(Frame call) {
        String channel = call.text("channel");
        watched.put(channel, client.watch(channel, Set.of(EventKind.STORAGE), event -> onStorage.accept(event)));
        return CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Integer> awaitValue(Frame call) {
        CompletableFuture<Integer> keys = new CompletableFuture<>();
        onStorage = event -> {
            if (event instanceof ChannelEvent.StorageChanged storage
                    && call.text("value").equals(storage.values().get(call.text("key")))) {
                keys.complete(storage.values().size());
            }
        };
        Subscription subscription = Objects.requireNonNull(watched.remove(call.text("channel")));
        return keys.whenComplete((count, failure) -> subscription.close());
    }
}
