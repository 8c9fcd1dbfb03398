// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LockNames;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.concurrent.RtmLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A Spring Integration lock registry for the locks of one channel. The locks are reentrant. After a lock has been lost, {@code tryLock}
 * returns false and {@code unlock} throws a {@link ConcurrentModificationException}, which is how a {@code LockRegistryLeaderInitiator}
 * learns that it is no longer the leader. See {@link RtmLock} for details.
 *
 * <p>Any string can be a key: one that is not a valid lock name is hashed. This class is thread-safe. It differs from Spring's JDBC
 * registry in these ways:
 *
 * <ul>
 *   <li>A process keeps its locks for as long as it is online, because heartbeats renew them. The ttl runs only while the process is
 *       offline. It is rounded up to whole seconds, kept within the service's limits, and never lowered.
 *   <li>Failures throw {@code LocksException} instead of {@code CannotAcquireLockException}. {@code lock} waits until an outage is over,
 *       and interrupts work as they do with {@code ReentrantLock}.
 *   <li>{@code renewLock} throws {@link IllegalStateException} if the thread does not hold the lock or has lost it.
 *   <li>A nested {@code tryLock} of a lost lock returns false once, so that the caller learns that somebody else may have had the lock.
 * </ul>
 *
 * <p>{@code LockRegistryLeaderInitiator} notices a revocation within its {@code heartBeatMillis}. With any registry, it releases the lock
 * before it calls {@code onRevoked}, so use {@code LeaderElection} if the leader's work must end first.
 *
 * <p>The class names no type argument for its interfaces. Spring therefore injects it as a {@code LockRegistry<DistributedLock>} and as a
 * {@code LockRegistry<Lock>}, and it also works with Spring Integration 6, where the interfaces are not generic.
 */
@SuppressWarnings("rawtypes")
public final class RtmLockRegistry extends LockedExecution implements RenewableLockRegistry, ExpirableLockRegistry {
    /** Beyond this number, the registry forgets the unused locks that were obtained longest ago. */
    private static final int LOCKS_MAX = 10_000;

    /** Whether Spring Integration has the interface {@code DistributedLock}, which it added in version 7.0. */
    private static final boolean HAS_DISTRIBUTED_LOCKS =
            LockRegistry.class.getResource("DistributedLock.class") != null;

    private final LocksClient client;
    private final String channel;

    /** The locks by name, in the order in which they were last obtained. */
    private final Map<String, Obtained> locks = new LinkedHashMap<>();

    private record Obtained(RegisteredLock lock, long nanos) {}

    /**
     * Creates a registry that names each lock after the string form of its key, see {@link LockNames#of}.
     *
     * @param channel the channel that contains the locks
     */
    public RtmLockRegistry(LocksClient client, String channel) {
        this.client = client;
        this.channel = channel;
    }

    /**
     * Returns an {@link RtmLock}, which also implements {@code DistributedLock} if your version of Spring Integration has that interface.
     */
    @Override
    public synchronized RtmLock obtain(Object lockKey) {
        String name = LockNames.of(lockKey.toString());
        return register(known(name).orElseGet(() -> newLock(name)));
    }

    private RegisteredLock newLock(String name) {
        return HAS_DISTRIBUTED_LOCKS ? SpringLock.create(this, name) : new RegisteredLock(this, client, channel, name);
    }

    /** Makes this the lock that was obtained last. */
    private RegisteredLock register(RegisteredLock lock) {
        locks.remove(lock.name());
        for (Iterator<Obtained> oldest = locks.values().iterator(); locks.size() >= LOCKS_MAX && oldest.hasNext(); ) {
            if (oldest.next().lock.mayBeForgotten()) {
                oldest.remove();
            }
        }
        locks.put(lock.name(), new Obtained(lock, System.nanoTime()));
        return lock;
    }

    synchronized Optional<RegisteredLock> known(String name) {
        return Optional.ofNullable(locks.get(name)).map(Obtained::lock);
    }

    /** Returns the known lock with the name of the given one, which becomes the known lock if there is none. */
    synchronized RegisteredLock beginAcquisition(RegisteredLock lock) {
        RegisteredLock known = known(lock.name()).orElseGet(() -> register(lock));
        known.beginAcquisition();
        return known;
    }

    /**
     * Forgets the unused locks that were last obtained at least {@code age} milliseconds ago. Calling this is optional, because the
     * registry also forgets unused locks when it has too many. A forgotten lock that you still have keeps working.
     */
    @Override
    public synchronized void expireUnusedOlderThan(long age) {
        long nowNanos = System.nanoTime();
        locks.values()
                .removeIf(each ->
                        nowNanos - each.nanos >= TimeUnit.MILLISECONDS.toNanos(age) && each.lock.mayBeForgotten());
    }

    /** Returns the current thread's grant, with its fencing token, or empty if the thread does not hold the lock or has lost it. */
    public Optional<Grant> grant(Object lockKey) {
        return obtain(lockKey).grant();
    }

    /**
     * Checks with the service that the current thread still holds the lock.
     *
     * @throws IllegalStateException if it does not
     */
    @Override
    public void renewLock(Object lockKey) {
        renewLock(lockKey, Duration.ZERO);
    }

    /**
     * Checks that the current thread still holds the lock. If the given ttl is longer than the lock's current ttl, it replaces the current
     * one.
     *
     * @param ttl how long this process keeps the lock if it goes offline; rounded up to whole seconds
     */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        if (!obtain(lockKey).renew(ttl)) {
            throw new IllegalStateException("this thread does not hold the lock " + lockKey + ", or lost it");
        }
    }

    /** A separate class, so that Java loads it only if this version of Spring Integration has {@code DistributedLock}. */
    private static final class SpringLock extends RegisteredLock implements DistributedLock {
        private SpringLock(RtmLockRegistry registry, String name) {
            super(registry, registry.client, registry.channel, name);
        }

        static RegisteredLock create(RtmLockRegistry registry, String name) {
            return new SpringLock(registry, name);
        }
    }
}
