// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.concurrent.RtmLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A lock of {@link RtmLockRegistry}. The registry forgets unused locks, but the application may still have them, so a key can have several
 * of these objects. All of them act on the state of the one that the registry knows. If it knows none, the object that is being locked
 * registers again. Thread-safe.
 *
 * <p>This class is public only so that its methods can be called by reflection. Refer to a lock as an {@link RtmLock}.
 */
public class RegisteredLock extends RtmLock {
    private interface Acquisition<E extends Exception> {
        boolean run(RtmLock lock) throws E;
    }

    private final RtmLockRegistry registry;
    private final String name;
    private final RtmLock state;

    /** The calls that have chosen this object's state, and may be about to lock it. */
    private final AtomicInteger acquisitions = new AtomicInteger();

    RegisteredLock(RtmLockRegistry registry, LocksClient client, String channel, String name) {
        super(client, channel, name);
        this.registry = registry;
        this.name = name;
        this.state = new RtmLock(client, channel, name);
    }

    final String name() {
        return name;
    }

    /** Keeps the registry from forgetting this object until the acquisition has ended. */
    final void beginAcquisition() {
        acquisitions.incrementAndGet();
    }

    final boolean mayBeForgotten() {
        return acquisitions.get() == 0 && !state.isInUse();
    }

    private RtmLock current() {
        return registry.known(name).orElse(this).state;
    }

    private <E extends Exception> boolean acquire(Acquisition<E> acquisition) throws E {
        RegisteredLock known = registry.beginAcquisition(this);
        try {
            return acquisition.run(known.state);
        } finally {
            known.acquisitions.decrementAndGet();
        }
    }

    @Override
    public Optional<Grant> grant() {
        return current().grant();
    }

    @Override
    public boolean isInUse() {
        return current().isInUse();
    }

    @Override
    public void lock() {
        lock(null);
    }

    @Override
    public void lock(@Nullable Duration ttl) {
        acquire(lock -> {
            lock.lock(ttl);
            return true;
        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(lock -> {
            lock.lockInterruptibly();
            return true;
        });
    }

    @Override
    public boolean tryLock() {
        return acquire(RtmLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquire(lock -> lock.tryLock(time, unit));
    }

    @Override
    public boolean tryLock(Duration time, @Nullable Duration ttl) throws InterruptedException {
        return acquire(lock -> lock.tryLock(time, ttl));
    }

    @Override
    public boolean renew(@Nullable Duration ttl) {
        return current().renew(ttl);
    }

    @Override
    public void unlock() {
        try {
            current().unlock();
        } catch (IllegalMonitorStateException notHeld) {
            // Only this object's own state knows of a hold that was lost before the registry forgot it.
            state.unlock();
        }
    }
}
