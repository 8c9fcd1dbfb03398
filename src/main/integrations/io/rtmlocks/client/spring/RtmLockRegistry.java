// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.concurrent.RtmLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A Spring Integration lock registry for the locks of one channel. The locks are reentrant. After a lock has been lost, {@code tryLock}
 * returns false and {@code unlock} throws a {@link ConcurrentModificationException}, which is how a {@code LockRegistryLeaderInitiator}
 * learns that it is no longer the leader. See {@link RtmLock} for details.
 *
 * <p>A process keeps its locks for as long as it is online, without having to renew them. This class is thread-safe.
 */
public final class RtmLockRegistry implements RenewableLockRegistry<Lock> {
    /** Beyond this number, the registry forgets the locks that nobody uses. */
    private static final int LOCKS_MAX = 10_000;

    /** Spring Integration has this interface since 7.0. */
    private static final boolean HAS_DISTRIBUTED_LOCKS =
            LockRegistry.class.getResource("DistributedLock.class") != null;

    private final LocksClient client;
    private final String channel;
    private final Map<String, RtmLock> locks = new HashMap<>();

    /**
     * Creates a registry that names each lock after the string form of its key.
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
        if (locks.size() >= LOCKS_MAX) {
            locks.values().removeIf(lock -> !lock.isInUse());
        }
        return locks.computeIfAbsent(
                lockKey.toString(),
                name -> HAS_DISTRIBUTED_LOCKS
                        ? SpringLock.create(client, channel, name)
                        : new RtmLock(client, channel, name));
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
        renew(lockKey, AcquireOptions.EXISTING);
    }

    /**
     * Checks that the current thread still holds the lock, and raises the lock's ttl to the given value if it is shorter.
     *
     * @param ttl how long this process keeps the lock if it goes offline, in whole seconds
     */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        renew(lockKey, AcquireOptions.EXISTING.ttl(ttl));
    }

    private void renew(Object lockKey, AcquireOptions terms) {
        if (!grant(lockKey).map(grant -> grant.renew(terms)).orElse(false)) {
            throw new IllegalStateException("this thread does not hold the lock " + lockKey + ", or lost it");
        }
    }

    /** Nothing else names this class, so that Java loads it only where its interface exists. */
    private static final class SpringLock extends RtmLock implements DistributedLock {
        private SpringLock(LocksClient client, String channel, String name) {
            super(client, channel, name);
        }

        static RtmLock create(LocksClient client, String channel, String name) {
            return new SpringLock(client, channel, name);
        }
    }
}
