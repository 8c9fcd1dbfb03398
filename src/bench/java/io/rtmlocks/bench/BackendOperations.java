// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.backend.Lease;
import io.rtmlocks.backend.LeaseOptions;
import io.rtmlocks.backend.LocksBackend;
import io.rtmlocks.backend.StorageConditions;
import io.rtmlocks.client.Frame;
import io.rtmlocks.client.LockDetail;
import io.rtmlocks.client.RemoveOptions;
import io.rtmlocks.client.RemovedChannel;
import io.rtmlocks.client.RevokeOptions;
import io.rtmlocks.client.RevokedLock;
import io.rtmlocks.client.SetLockOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The operations of the benchmark of breadth through {@link LocksBackend}. A lease stands for a grant. */
final class BackendOperations {
    private static final Duration LEASE_TIME = Duration.ofMinutes(5);
    private static final LeaseOptions LEASE = LeaseOptions.lasting(LEASE_TIME);

    private final LocksBackend backend;
    private final Map<String, BreadthClient.Operation> operations = new HashMap<>();
    private final Map<String, String> leaseIds = new ConcurrentHashMap<>();

    private BackendOperations(String url) {
        backend = LocksBackend.builder(url).build();
        addLeaseOperations();
        addLockOperations();
        addQueueOperations();
        addChannelOperations();
    }

    static Map<String, BreadthClient.Operation> connect(String url) {
        return new BackendOperations(url).operations;
    }

    private void addLeaseOperations() {
        operations.put(
                "acquireLock",
                call -> backend.takeLeaseAsync(channel(call), lockName(call), LEASE)
                        .thenApply(lease -> {
                            leaseIds.put(lockName(call), lease.id());
                            return lease.fencingToken();
                        }));
        operations.put(
                "withLock",
                call -> backend.withLeaseAsync(
                        channel(call),
                        lockName(call),
                        LEASE,
                        lease -> CompletableFuture.completedFuture(lease.fencingToken())));
        operations.put(
                "extendLease",
                call -> backend.extendLeaseAsync(channel(call), leaseId(call), LEASE_TIME)
                        .thenApply(Lease::isIntact));
        operations.put(
                "releaseLock",
                call -> backend.endLeaseAsync(channel(call), leaseId(call)).thenApply(_ -> true));
        operations.put(
                "commitLock",
                call -> backend.commitLeaseAsync(channel(call), leaseId(call), item(call))
                        .thenApply(_ -> true));
    }

    private void addLockOperations() {
        operations.put(
                "setLock",
                call -> backend.setLockAsync(channel(call), lockName(call), SetLockOptions.CREATE)
                        .thenApply(lock -> lock.ttl().toSeconds()));
        operations.put(
                "revokeLock",
                call -> backend.revokeLockAsync(channel(call), lockName(call), RevokeOptions.ANY_OWNER)
                        .thenApply(RevokedLock::formerOwner));
        operations.put(
                "removeLock",
                call -> backend.removeLockAsync(channel(call), lockName(call), RemoveOptions.ALWAYS)
                        .thenApply(_ -> true));
        operations.put(
                "getLock",
                call -> backend.getLockAsync(channel(call), lockName(call))
                        .thenApply(lock ->
                                lock.flatMap(LockDetail::owner).orElseThrow().userId()));
    }

    private void addQueueOperations() {
        operations.put(
                "admitWaiter", call -> backend.admitWaiterAsync(channel(call), lockName(call), call.text("userId")));
        operations.put(
                "moveWaiter",
                call -> backend.moveWaiterAsync(
                        channel(call), lockName(call), call.text("userId"), (int) call.number("position")));
        operations.put(
                "dropWaiter",
                call -> backend.dropWaiterAsync(channel(call), lockName(call), call.text("userId"), null));
        operations.put(
                "readQueue",
                call -> backend.getWaitersAsync(channel(call), lockName(call)).thenApply(List::size));
    }

    private void addChannelOperations() {
        operations.put("getLocks", call -> backend.getLocksAsync(channel(call)).thenApply(List::size));
        operations.put(
                "removeChannel",
                call -> backend.removeChannelAsync(channel(call)).thenApply(RemovedChannel::locks));
        operations.put(
                "readStorage",
                call -> backend.readStorageAsync(channel(call))
                        .thenApply(storage -> storage.items().size()));
        operations.put(
                "writeStorage",
                call -> backend.writeStorageAsync(channel(call), item(call), StorageConditions.NONE)
                        .thenApply(_ -> true));
    }

    private String leaseId(Frame call) {
        return Objects.requireNonNull(leaseIds.get(lockName(call)));
    }

    private static String channel(Frame call) {
        return call.text("channel");
    }

    private static String lockName(Frame call) {
        return call.text("lockName");
    }

    private static Map<String, String> item(Frame call) {
        return Map.of(call.text("key"), call.text("value"));
    }
}
