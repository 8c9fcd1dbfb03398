// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LockNames;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.LocksException;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Lets ShedLock run a scheduled task in only one process at a time.
 *
 * <p>A process that hangs, dies or loses its network keeps the lock for {@code lockAtMostFor}. A task that is running when the client is
 * closed keeps its lock until it has finished, on whichever thread it runs. ShedLock does not tell a task that was handed to another thread
 * from one that is never unlocked, so that one keeps its lock too, for {@code lockAtMostFor}. After a task has finished, its lock stays
 * taken until {@code lockAtLeastFor} has passed.
 *
 * <p>For both times, the service {@linkplain AcquireOptions#keep keeps} the lock without the process, but for at most one day, or for its
 * {@code lock.keepMaxSeconds} if that is shorter. That time counts from the latest renewal, of which the provider sends about two a second
 * at most, for all its locks together. A warning is logged if a task needs more. If the service's limit is also below the lock's ttl, a
 * closed client holds the lock itself for as long as the process lives, and the lock ends one ttl later.
 *
 * <p>A task keeps running if its lock is revoked, so a long task should check {@link #grant}. Locks can be extended, also by
 * {@code KeepAliveLockProvider}. A task's name that is not a valid lock name is hashed.
 *
 * <p>If the service refuses a request or does not reply, {@code lock} and {@code extend} throw a {@link LockException}, whose cause is the
 * {@link LocksException}. This class is thread-safe.
 */
public final class RtmLockProvider implements ExtensibleLockProvider {
    private static final System.Logger LOG = System.getLogger(RtmLockProvider.class.getName());

    /** The longest time for which the service keeps a lock without its client. The provider covers a longer one by renewing. */
    private static final Duration KEEP_MAX = Duration.ofDays(1);

    /** The longest maximum hold time that the service accepts. Each renewal restarts it. */
    private static final Duration HOLD_MAX = Duration.ofDays(365);

    /** Asks for the service's longest ttl, so that a grant survives as long an outage as possible. The maximum hold time still ends it. */
    private static final AcquireOptions CREATE = AcquireOptions.CREATE.ttl(KEEP_MAX);

    /** The causes of a loss after which the service still keeps the lock for the task. */
    private static final Set<String> OUTAGES = Set.of("OFFLINE", "UNCERTAIN", "SESSION_LOST");

    private static final Duration UNLOCK_TIMEOUT = Duration.ofSeconds(5);

    /** A lock that is kept for too short a time is renewed this many times in that time, but at most once a second. */
    private static final int RENEWALS_PER_HOLD = 10;

    /** Renewals count towards the client's rate limit for acquires, so each lock that needs them makes all of them this much rarer. */
    private static final int RENEWAL_MILLIS_PER_LOCK = 500;

    /** The tasks that run in a thread, the innermost one last. */
    private static final ThreadLocal<Deque<Task>> TASKS = new ThreadLocal<>();

    private final LocksClient client;
    private final String channel;

    /**
     * Runs the timers that renew and release locks. Its thread ends when no lock is held, unlike the timer thread of
     * {@link CompletableFuture}, which would keep the application's class loader alive forever.
     */
    private final ScheduledThreadPoolExecutor timers;

    /** The locks that wait for their next renewal. */
    private final Set<HeldLock> renewing = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean hasWarnedOfShortHold = new AtomicBoolean();

    /**
     * Creates a provider that names each lock after its task.
     *
     * @param channel the channel that contains the locks
     */
    public RtmLockProvider(LocksClient client, String channel) {
        this(client, channel, new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "rtm-locks-shedlock");
            thread.setDaemon(true);
            return thread;
        }));
    }

    RtmLockProvider(LocksClient client, String channel, ScheduledThreadPoolExecutor timers) {
        this.client = client;
        this.channel = channel;
        this.timers = timers;
        timers.setRemoveOnCancelPolicy(true);
        timers.setKeepAliveTime(1, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
    }

    /**
     * Returns the grant, with its fencing token, of the task that the current thread is running. If tasks are nested, this is the innermost
     * one. The result is empty outside a task, or if the lock has been lost.
     */
    public static Optional<Grant> grant() {
        Deque<Task> tasks = TASKS.get();
        return Optional.ofNullable(tasks == null ? null : tasks.peekLast())
                .map(task -> task.grant)
                .filter(grant -> !grant.validFor().isZero());
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = LockNames.of(configuration.getName());
        CompletableFuture<Void> endOfWork = new CompletableFuture<>();
        AcquireOptions options = CREATE.maxHold(maxHoldFor(configuration.getLockAtMostFor()))
                .usedBy(Thread.currentThread())
                .usedUntil(endOfWork);
        try {
            return client.tryAcquireUninterruptibly(channel, name, options)
                    .filter(grant -> claim(grant, configuration))
                    .map(grant -> new HeldLock(configuration, new Task(grant, endOfWork)));
        } catch (LocksException e) {
            throw new LockException("cannot lock " + configuration.getName() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Has the service keep a new grant for the task, or gives the grant up and returns false. The service hands a kept lock to any client
     * of the same user. The acquire does not ask to keep the lock, so a grant that is kept already belongs to another run of the task.
     */
    private static boolean claim(Grant grant, LockConfiguration configuration) {
        if (!grant.keptFor().isZero()) {
            await(grant.leaveAsync());
            return false;
        }
        boolean isClaimed = false;
        try {
            var unused = grant.renewUninterruptibly(keptFor(configuration.getLockAtMostFor()));
            isClaimed = !grant.validFor().isZero();
            return isClaimed;
        } finally {
            if (!isClaimed) {
                await(grant.releaseAsync());
            }
        }
    }

    /** The terms with which the lock stays taken for this time, in the service's whole seconds. A local timer ends it at the exact time. */
    private static AcquireOptions keptFor(Duration time) {
        Duration keep = Duration.ofSeconds(Math.max(1, time.minusNanos(1).toSeconds() + 1));
        return AcquireOptions.EXISTING.maxHold(maxHoldFor(time)).keep(min(keep, KEEP_MAX));
    }

    private static Duration maxHoldFor(Duration time) {
        return min(Duration.ofSeconds(Math.max(0, time.toSeconds()) + 1), HOLD_MAX);
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Waits a few seconds for a request, whatever its outcome. The thread stays interrupted if it was. */
    private static void await(CompletableFuture<?> request) {
        BlockingQueue<Boolean> done = new ArrayBlockingQueue<>(1);
        var unused = request.whenComplete((value, failure) -> done.add(true));
        boolean isInterrupted = Thread.interrupted();
        try {
            var unusedResult = done.poll(UNLOCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases a task's lock. After an outage, the service has ended the grant but keeps the lock, so it has to be reclaimed first. */
    private CompletableFuture<Void> release(Grant grant) {
        return grant.releaseAsync()
                .thenRun(() -> grant.onLost(cause -> {
                    if (OUTAGES.contains(cause) && !grant.keptFor().isZero()) {
                        var unused = client.tryAcquireAsync(channel, grant.lockName(), CREATE)
                                .thenCompose(Grant::releaseAsync);
                    }
                }));
    }

    /** One run of a task, from lock to unlock. Extending the lock creates a new {@code HeldLock}, but keeps this object. */
    private static final class Task {
        private final Grant grant;
        private final Deque<Task> tasksOfThread;

        /** Until this completes, closing the client does not release the lock. */
        private final CompletableFuture<Void> endOfWork;

        Task(Grant grant, CompletableFuture<Void> endOfWork) {
            this.grant = grant;
            this.endOfWork = endOfWork;
            if (TASKS.get() == null) {
                TASKS.set(new ConcurrentLinkedDeque<>());
            }
            tasksOfThread = TASKS.get();
            // Drop earlier tasks whose grants have ended. A task is never unlocked if its extension fails or it is left
            // to expire.
            tasksOfThread.removeAll(tasksOfThread.stream()
                    .takeWhile(task -> task.grant.validFor().isZero())
                    .toList());
            tasksOfThread.add(this);
        }

        void end() {
            tasksOfThread.remove(this);
            // Check the current thread's list, because unlock may be called on another thread, which has its own tasks.
            if (TASKS.get() == null || TASKS.get().isEmpty()) {
                TASKS.remove();
            }
        }
    }

    private final class HeldLock extends AbstractSimpleLock {
        private final Task task;

        /**
         * Completes with true to release the grant, or with false when an extension replaces this object. It is never cancelled, because
         * only normal completion cancels its timers.
         */
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();

        private volatile Future<?> renewal = CompletableFuture.completedFuture(null);
        private volatile boolean isUnlocked;

        HeldLock(LockConfiguration configuration, Task task) {
            super(configuration);
            this.task = task;
            var unused = end.thenCompose(releases -> {
                cancelRenewal();
                return releases ? release(task.grant) : CompletableFuture.completedFuture(null);
            });
            endAfter(configuration.getLockAtMostFor());
            if (isHoldTooShort()) {
                warnOfShortHold();
                scheduleRenewal();
            }
        }

        /** How much longer the lock has to stay taken. */
        private Duration rest() {
            Instant until =
                    isUnlocked ? lockConfiguration.getLockAtLeastUntil() : lockConfiguration.getLockAtMostUntil();
            return Duration.between(ClockProvider.now(), until);
        }

        /** Whether the service would free the lock too early without this process, apart from rounding. */
        private boolean isHoldTooShort() {
            return rest().minus(task.grant.keptFor()).toSeconds() > 1;
        }

        private void warnOfShortHold() {
            if (!hasWarnedOfShortHold.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "The task {0} may run again too early if this process stops: lockAtMostFor is {1} and lockAtLeastFor is {2},"
                                + " but the service keeps the lock without the process for only {3} (lock.keepMaxSeconds, at most one day)",
                        lockConfiguration.getName(),
                        lockConfiguration.getLockAtMostFor(),
                        lockConfiguration.getLockAtLeastFor(),
                        Duration.ofSeconds(task.grant.keptFor().plusMillis(999).toSeconds()));
            }
        }

        private void scheduleRenewal() {
            renewing.add(this);
            long ownDelayMillis =
                    Math.max(TimeUnit.SECONDS.toMillis(1), task.grant.keptFor().toMillis() / RENEWALS_PER_HOLD);
            long delayMillis = Math.max(ownDelayMillis, (long) RENEWAL_MILLIS_PER_LOCK * renewing.size());
            renewal = timers.schedule(this::renewWhileTooShort, delayMillis, TimeUnit.MILLISECONDS);
            if (end.isDone()) {
                cancelRenewal();
            }
        }

        private void cancelRenewal() {
            renewal.cancel(false);
            renewing.remove(this);
        }

        private void renewWhileTooShort() {
            renewing.remove(this);
            if (!end.isDone() && isHoldTooShort() && !task.grant.validFor().isZero()) {
                var unused = renewHold().whenComplete((isRenewed, failure) -> scheduleRenewal());
            }
        }

        /** Restarts the time for which the service keeps the lock. The maximum hold time frees it if this process hangs. */
        private synchronized CompletableFuture<Boolean> renewHold() {
            return task.grant.renewAsync(keptFor(rest()));
        }

        private void endAfter(Duration delay) {
            Future<?> timer = timers.schedule(() -> end.complete(true), delay.toMillis(), TimeUnit.MILLISECONDS);
            var unused = end.thenRun(() -> timer.cancel(false));
        }

        @Override
        protected void doUnlock() {
            task.end();
            isUnlocked = true;
            // Compare whole milliseconds, because ShedLock's clock is truncated to them while a task's start time may
            // not be.
            if (rest().toMillis() <= 0) {
                releaseNow();
                return;
            }
            await(renewHold());
            endAfter(rest());
            // A lock that a closed client holds on to outlasts the process by its ttl. Let the client leave it only if
            // the service then keeps it for long enough, or at least for longer than that.
            Duration kept = task.grant.keptFor();
            if (!kept.isZero() && (!isHoldTooShort() || kept.compareTo(task.grant.ttl()) > 0)) {
                task.endOfWork.complete(null);
            }
        }

        private void releaseNow() {
            try {
                task.grant.close();
            } catch (LocksException e) {
                throw new LockException("cannot unlock " + lockConfiguration.getName() + ": " + e.getMessage(), e);
            } finally {
                end.complete(true);
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
            try {
                boolean isExtended = !end.isDone()
                        && task.grant.renewUninterruptibly(keptFor(configuration.getLockAtMostFor()))
                        && end.complete(false);
                return isExtended ? Optional.of(new HeldLock(configuration, task)) : Optional.empty();
            } catch (LocksException e) {
                throw new LockException("cannot extend " + configuration.getName() + ": " + e.getMessage(), e);
            }
        }
    }
}
