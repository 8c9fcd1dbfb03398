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
 * Locks of a channel for Spring Integration. They are reentrant. When the lock was lost, {@code tryLock} returns false
 * and {@code unlock} throws a {@link ConcurrentModificationException}; {@link RtmLock} has the details. By that a {@code
 * LockRegistryLeaderInitiator} learns that it does not lead any more.
 *
 * <p>An online process keeps its locks without renewing them. Thread-safe.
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

    /** @param channel the channel of the locks, which have the texts of the keys as names */
    public RtmLockRegistry(LocksClient client, String channel) {
        this.client = client;
        this.channel = channel;
    }

    /** Returns a {@link RtmLock}, which is a {@code DistributedLock} where Spring Integration knows that. */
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

    /** The grant by which the present thread has the lock, with its fencing token; nothing if it does not have it, or lost it. */
    public Optional<Grant> grant(Object lockKey) {
        return obtain(lockKey).grant();
    }

    /**
     * Asks the service whether the present thread still has the lock.
     *
     * @throws IllegalStateException if it does not
     */
    @Override
    public void renewLock(Object lockKey) {
        renew(lockKey, AcquireOptions.EXISTING);
    }

    /**
     * The same, and gives the lock this ttl if that is longer.
     *
     * @param ttl how long the lock waits for this process when it is offline. Whole seconds
     */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        renew(lockKey, AcquireOptions.EXISTING.ttl(ttl));
    }

    private void renew(Object lockKey, AcquireOptions terms) {
        if (!grant(lockKey).map(grant -> grant.renew(terms)).orElse(false)) {
            throw new IllegalStateException("this thread does not have the lock " + lockKey + ", or lost it");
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
