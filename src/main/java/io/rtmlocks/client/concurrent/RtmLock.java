// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.concurrent;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.LocksException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A lock of the service as a {@link Lock} of Java: one thread of all processes has it. It is reentrant.
 *
 * <p>The service can revoke the lock, and the lock can expire while the client is offline. After such a loss:
 *
 * <ul>
 *   <li>{@link #grant} is empty.
 *   <li>{@code tryLock} returns false. The thread has no hold of the lock any more, and its next call may acquire the lock anew.
 *   <li>{@code lock} acquires the lock anew, under a new fencing token.
 *   <li>{@code unlock} throws a {@link ConcurrentModificationException} for each hold that was lost.
 * </ul>
 *
 * <p>All methods that acquire throw a {@link LocksException} when the service refuses the request. {@code tryLock} also throws it when no
 * service answers, and so returns false only if somebody else has the lock. Thread-safe.
 */
public class RtmLock implements Lock {
    private interface Attempt {
        Optional<Grant> run() throws InterruptedException;
    }

    private final LocksClient client;
    private final String channel;
    private final String name;
    private final AcquireOptions options;

    /** The threads of this process take turns here. */
    private final ReentrantLock local = new ReentrantLock(true);

    /** How many times a thread had locked the lock when it was lost. */
    private final ThreadLocal<Integer> lostHolds = new ThreadLocal<>();

    /** Belongs to the thread that has the local lock. */
    private @Nullable Grant grant;

    /** A lock that is created if it is missing. */
    public RtmLock(LocksClient client, String channel, String name) {
        this(client, channel, name, AcquireOptions.CREATE);
    }

    /** @param options for each grant; their time limit does not matter */
    public RtmLock(LocksClient client, String channel, String name, AcquireOptions options) {
        this.client = client;
        this.channel = channel;
        this.name = name;
        this.options = options;
    }

    /**
     * The grant by which the present thread has the lock, with its fencing token; nothing if it does not have the lock, or lost it. Other
     * threads may use the grant as well, such as for {@link Grant#validFor}.
     */
    public Optional<Grant> grant() {
        return local.isHeldByCurrentThread()
                ? Optional.ofNullable(grant).filter(held -> !held.validFor().isZero())
                : Optional.empty();
    }

    /** Whether a thread of this process has the lock or waits for it. */
    public boolean isInUse() {
        return local.isLocked() || local.hasQueuedThreads();
    }

    @Override
    public void lock() {
        lock(options);
    }

    /** @param ttl how long the lock waits for this process when it is offline. Whole seconds */
    public void lock(Duration ttl) {
        lock(options.ttl(ttl));
        extend(ttl);
    }

    private void lock(AcquireOptions wanted) {
        boolean isInterrupted = false;
        while (true) {
            try {
                lockInterruptibly(wanted);
                break;
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        lockInterruptibly(options);
    }

    private void lockInterruptibly(AcquireOptions wanted) throws InterruptedException {
        dropIfLost();
        local.lockInterruptibly();
        acquire(() -> Optional.of(client.acquire(channel, name, wanted)));
    }

    @Override
    public boolean tryLock() {
        try {
            return !dropIfLost() && local.tryLock() && acquire(() -> client.tryAcquire(channel, name, options));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(unit.toNanos(time), options);
    }

    /**
     * Acquires the lock if it gets free in time.
     *
     * @param ttl how long the lock waits for this process when it is offline. Whole seconds
     */
    public boolean tryLock(Duration time, Duration ttl) throws InterruptedException {
        boolean isAcquired = tryLock(time.toNanos(), options.ttl(ttl));
        if (isAcquired) {
            extend(ttl);
        }
        return isAcquired;
    }

    private boolean tryLock(long nanos, AcquireOptions wanted) throws InterruptedException {
        long end = System.nanoTime() + nanos;
        return !dropIfLost()
                && local.tryLock(nanos, TimeUnit.NANOSECONDS)
                && acquire(() -> {
                    Duration left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
                    return client.tryAcquire(channel, name, wanted.timeout(left));
                });
    }

    /** A lock that existed before may have a shorter ttl. */
    private void extend(Duration ttl) {
        grant().filter(held -> held.ttl().compareTo(ttl) < 0).ifPresent(held -> held.renew(options.ttl(ttl)));
    }

    /** Acquires the lock of the service after the local one. Gives the local one back if that fails. */
    private boolean acquire(Attempt attempt) throws InterruptedException {
        try {
            if (grant == null) {
                grant = attempt.run().orElse(null);
            }
            return grant != null;
        } finally {
            if (grant == null) {
                local.unlock();
            }
        }
    }

    /** Ends all holds of this thread if the lock was lost. Returns whether it was. */
    private boolean dropIfLost() {
        Grant lost = local.isHeldByCurrentThread() ? grant : null;
        if (lost == null || !lost.validFor().isZero()) {
            return false;
        }
        lostHolds.set(local.getHoldCount());
        grant = null;
        // The service may keep the lock for this client, though the client could not rely on it any more.
        var unused = lost.releaseAsync();
        while (local.isHeldByCurrentThread()) {
            local.unlock();
        }
        return true;
    }

    @Override
    public void unlock() {
        if (!local.isHeldByCurrentThread() || (local.getHoldCount() == 1 && dropIfLost())) {
            throw notHeld();
        }
        Grant released = local.getHoldCount() == 1 ? grant : null;
        try {
            if (released != null) {
                grant = null;
                released.close();
            }
        } finally {
            local.unlock();
        }
    }

    private RuntimeException notHeld() {
        Integer holds = lostHolds.get();
        if (holds == null) {
            return new IllegalMonitorStateException("this thread does not have the lock " + this);
        }
        if (holds == 1) {
            lostHolds.remove();
        } else {
            lostHolds.set(holds - 1);
        }
        return new ConcurrentModificationException("the lock " + this + " was lost before it was released");
    }

    /** A distributed lock has none. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock has no conditions");
    }

    @Override
    public String toString() {
        return channel + '/' + name;
    }
}
