// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/**
 * Declares the {@code executeLocked} methods of {@link LockRegistry} with their type parameters. {@link RtmLockRegistry} implements the raw
 * interface, so its callers would otherwise get methods that return {@code Object} and throw {@code Throwable}. Java lets that class
 * inherit the generic methods from a superclass, but not declare them itself.
 */
abstract class LockedExecution {
    /** Returns the lock for the key. */
    public abstract Lock obtain(Object lockKey);

    /** Runs the task while holding the lock. */
    public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> task)
            throws E, InterruptedException {
        LockRegistry<Lock> registry = this::obtain;
        registry.executeLocked(lockKey, task);
    }

    /** Runs the task while holding the lock, and returns its result. */
    public <T, E extends Throwable> T executeLocked(Object lockKey, CheckedCallable<T, E> task)
            throws E, InterruptedException {
        LockRegistry<Lock> registry = this::obtain;
        return registry.executeLocked(lockKey, task);
    }

    /** Waits up to the given time for the lock, and runs the task while holding it. */
    public <E extends Throwable> void executeLocked(Object lockKey, Duration wait, CheckedRunnable<E> task)
            throws E, InterruptedException, TimeoutException {
        LockRegistry<Lock> registry = this::obtain;
        registry.executeLocked(lockKey, wait, task);
    }

    /** Waits up to the given time for the lock, runs the task while holding it, and returns the task's result. */
    public <T, E extends Throwable> T executeLocked(Object lockKey, Duration wait, CheckedCallable<T, E> task)
            throws E, InterruptedException, TimeoutException {
        LockRegistry<Lock> registry = this::obtain;
        return registry.executeLocked(lockKey, wait, task);
    }
}
