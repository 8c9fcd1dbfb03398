// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.FailureKind;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LockDetail;
import io.rtmlocks.client.LockNames;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.LocksException;
import java.time.Duration;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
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
 * <p>A process that hangs, dies or loses its network keeps the lock for {@code lockAtMostFor}, and so does one whose unlock never reaches
 * the service. Beyond the service's maximum ttl, this relies on {@link AcquireOptions#keep}, which has these limits:
 *
 * <ul>
 *   <li>It lasts at most one day, or {@code lock.keepMaxSeconds} if that is shorter, and needs the right {@code get}. A warning is
 *       logged if {@code lockAtMostFor} is not covered.
 *   <li>Once the process has been gone for the ttl, the service grants the lock to any client of the same user that asks for it. A provider
 *       therefore asks only for a lock that it has just seen free.
 * </ul>
 *
 * <p>A task that is running when the client is closed keeps its lock until it has finished, on whichever thread it runs. ShedLock does not
 * tell a task that was handed to another thread from one that is never unlocked, so that one keeps its lock too, for {@code lockAtMostFor}.
 *
 * <p>After a task has finished, its lock stays taken until {@code lockAtLeastFor} has passed, or up to a second longer. If the lock cannot
 * be renewed then, because somebody is waiting for it or it is not renewable, this process releases it at that time; if it dies first, the
 * lock lasts for {@code lockAtMostFor}.
 *
 * <p>If the client is closed before {@code lockAtLeastFor} has passed, the service keeps the lock, but for at most one day, or for its
 * {@code lock.keepMaxSeconds} if that is shorter. That time counts from the latest renewal, of which the provider sends about two a second
 * at most, for all its locks together. A warning is logged if {@code lockAtLeastFor} is longer than that. If the service's limit is also
 * below the lock's ttl, the closed client holds the lock itself for as long as the process lives. If the process dies while the service
 * cannot cover the rest, the lock ends after its ttl.
 *
 * <p>A task keeps running if its lock is revoked, so a long task should check {@link #grant}. Locks can be extended, also by
 * {@code KeepAliveLockProvider}. A task's name that is not a valid lock name is hashed.
 *
 * <p>If the service refuses a request or does not reply, {@code lock} and {@code extend} throw a {@link LockException}, whose cause is the
 * {@link LocksException}. This class is thread-safe.
 */
public final class RtmLockProvider implements ExtensibleLockProvider {
    private static final System.Logger LOG = System.getLogger(RtmLockProvider.class.getName());

    /**
     * The longest time for which the service keeps a lock without its client. For a longer {@code lockAtLeastFor}, this process delays the
     * release itself, and keeps renewing the minimum hold time.
     */
    private static final Duration KEEP_MAX = Duration.ofDays(1);

    /** The longest maximum hold time that the service accepts. */
    private static final Duration HOLD_MAX = Duration.ofDays(365);

    /**
     * The service counts whole seconds, and a frequent task would miss a run if its lock lasted up to a second too long. So this process
     * times a shorter rest of {@code lockAtLeastFor} itself.
     */
    private static final Duration ROUNDED_REST_MIN = Duration.ofMinutes(1);

    private static final Duration UNLOCK_TIMEOUT = Duration.ofSeconds(5);

    /** A minimum hold time that is too short is renewed this many times in its length, but at most once a second. */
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
    private final AtomicBoolean hasWarnedOfShortKeep = new AtomicBoolean();

    /** The service's maximum ttl. It is unknown until the service has capped the ttl of a task. */
    private volatile Duration longestTtl = KEEP_MAX;

    /** False once the service has refused {@code getLock}. The provider then does without {@code keep}, as polls would reclaim locks. */
    private volatile boolean maySeeOwners = true;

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
        // A task waits for futures, and may itself run on the executor of the application.
        this.client = client.withExecutor(null);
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
        Optional<Grant> acquired = Optional.empty();
        try {
            if (isTaken(name)) {
                return Optional.empty();
            }
            boolean keeps = maySeeOwners;
            AcquireOptions terms =
                    terms(configuration, keeps).usedBy(Thread.currentThread()).usedUntil(endOfWork);
            acquired = client.tryAcquireUninterruptibly(channel, name, terms);
            acquired.ifPresent(grant -> raiseTtl(grant, configuration.getLockAtMostFor(), terms));
            if (acquired.isPresent() && acquired.get().validFor().isZero()) {
                var _ = acquired.get().releaseAsync();
                return Optional.empty();
            }
            return acquired.map(grant -> new HeldLock(configuration, new Task(grant, endOfWork), keeps));
        } catch (LocksException e) {
            var _ = acquired.map(Grant::releaseAsync);
            throw new LockException("cannot lock " + configuration.getName() + ": " + e.getMessage(), e);
        }
    }

    /** Whether the lock has an owner. An acquire cannot find that out, because it would reclaim a lock that is kept for the same user. */
    private boolean isTaken(String name) {
        if (!maySeeOwners) {
            return false;
        }
        try {
            CompletableFuture<Long> token = tokenOf(name);
            await(token, Long.MAX_VALUE);
            return token.join() != 0;
        } catch (LocksException e) {
            if (e.kind() != FailureKind.FORBIDDEN) {
                throw e;
            }
            maySeeOwners = false;
            return false;
        }
    }

    /** Asks for the fencing token of the lock's owner, which is 0 if the lock is free. */
    private CompletableFuture<Long> tokenOf(String name) {
        return client.getLockAsync(channel, name)
                .thenApply(lock -> lock.flatMap(LockDetail::owner)
                        .map(LockDetail.Owner::fencingToken)
                        .orElse(0L));
    }

    /** Waits for a request until the limit, even if the thread is interrupted. Throws if the request has failed by then. */
    private static void await(CompletableFuture<?> request, long limitNanos) {
        CountDownLatch done = new CountDownLatch(1);
        var _ = request.whenComplete((_, _) -> done.countDown());
        long endNanos = System.nanoTime() + limitNanos;
        boolean isInterrupted = false;
        while (done.getCount() > 0 && endNanos - System.nanoTime() > 0) {
            try {
                var _ = done.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        try {
            var _ = request.getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof LocksException refusal ? refusal : e;
        }
    }

    /**
     * Converts ShedLock's durations to the whole seconds that the service needs. A local timer releases the lock at the exact time.
     *
     * @param keeps whether the lock outlasts its ttl. It cannot have a minimum hold time as well, so that is set when the task ends
     */
    private AcquireOptions terms(LockConfiguration configuration, boolean keeps) {
        Duration atMost = maxHoldFor(configuration.getLockAtMostFor());
        AcquireOptions terms = AcquireOptions.CREATE.maxHold(atMost).ttl(min(atMost, longestTtl));
        return keeps ? terms.keep(min(atMost, KEEP_MAX)) : withMinHold(terms, configuration.getLockAtLeastFor());
    }

    private static Duration maxHoldFor(Duration time) {
        return min(Duration.ofSeconds(Math.max(0, time.toSeconds()) + 1), HOLD_MAX);
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Asks the service for as much of this time as it accepts. */
    private static AcquireOptions withMinHold(AcquireOptions terms, Duration time) {
        long seconds = Math.min(time.toSeconds(), KEEP_MAX.toSeconds());
        return seconds > 0 ? terms.minHold(Duration.ofSeconds(seconds)) : terms;
    }

    /** Raises the ttl to {@code lockAtMostFor} if the lock already existed with a shorter one, and notes if the service caps it. */
    private void raiseTtl(Grant grant, Duration atMostFor, AcquireOptions terms) {
        if (grant.ttl().compareTo(atMostFor) >= 0 || grant.ttl().compareTo(longestTtl) >= 0) {
            return;
        }
        if (grant.renewUninterruptibly(terms) && grant.ttl().compareTo(atMostFor) < 0) {
            longestTtl = grant.ttl();
        }
    }

    /** Releases a task's lock, even if an outage has ended its grant and the service only keeps the lock for the user. */
    private CompletableFuture<Void> release(Grant grant) {
        boolean mayBeKept = grant.validFor().isZero() && !grant.keptFor().isZero();
        CompletableFuture<Void> released = grant.releaseAsync();
        return mayBeKept ? released.thenCompose(_ -> releaseKept(grant)) : released;
    }

    /** Reclaims and releases the lock, unless its token shows that it belongs to another run. If that fails, the lock expires. */
    private CompletableFuture<Void> releaseKept(Grant lost) {
        return tokenOf(lost.lockName())
                .thenCompose(token -> token == lost.token()
                        ? client.tryAcquireAsync(channel, lost.lockName(), AcquireOptions.EXISTING)
                                .thenCompose(Grant::releaseAsync)
                        : CompletableFuture.<Void>completedFuture(null))
                .exceptionally(_ -> null);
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
            // The grant may stay open for the rest of lockAtLeastFor, while the thread runs other tasks.
            grant.removeLossListeners();
            tasksOfThread.remove(this);
            // Check the current thread's list, because unlock may be called on another thread, which has its own tasks.
            if (TASKS.get() == null || TASKS.get().isEmpty()) {
                TASKS.remove();
            }
        }
    }

    private final class HeldLock extends AbstractSimpleLock {
        private final Task task;

        /** Whether the running task has {@link AcquireOptions#keep} instead of a minimum hold time. */
        private final boolean keeps;

        /**
         * Completes with true to release the grant, or with false when an extension replaces this object. It is never cancelled, because
         * only normal completion cancels its timers.
         */
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();

        private final CompletableFuture<Void> released;

        private volatile Future<?> renewal = CompletableFuture.completedFuture(null);
        private volatile boolean isUnlocked;

        HeldLock(LockConfiguration configuration, Task task, boolean keeps) {
            super(configuration);
            this.keeps = keeps;
            this.task = task;
            released = end.thenCompose(releases -> {
                cancelRenewal();
                return releases ? release(task.grant) : CompletableFuture.completedFuture(null);
            });
            endAfter(configuration.getLockAtMostFor());
            warnIfKeptTooBriefly();
            if (isHoldTooShort()) {
                warnOfShortHold();
                scheduleRenewal();
            }
        }

        private Duration restOfMinimum() {
            return Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
        }

        private Duration restOfMaximum() {
            return Duration.between(ClockProvider.now(), lockConfiguration.getLockAtMostUntil());
        }

        private void warnIfKeptTooBriefly() {
            Duration covered = Collections.max(List.of(task.grant.ttl(), task.grant.keptFor()));
            if (restOfMaximum().minus(covered).toSeconds() > 1 && !hasWarnedOfShortKeep.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "The task {0} may run twice if its process hangs: lockAtMostFor is {1}, but the service keeps its lock for"
                                + " only {2} (lock.keepMaxSeconds, at most one day, or the ttl if the user lacks the right get)",
                        lockConfiguration.getName(),
                        lockConfiguration.getLockAtMostFor(),
                        Duration.ofSeconds(covered.plusMillis(999).toSeconds()));
            }
        }

        /** Whether the service would free the lock before {@code lockAtLeastFor} has passed, apart from rounding. */
        private boolean isHoldTooShort() {
            return restOfMinimum().minus(task.grant.keptFor()).toSeconds() > 1;
        }

        private void warnOfShortHold() {
            if (!hasWarnedOfShortHold.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "The task {0} may run again too early if this process stops: lockAtLeastFor is {1}, but the service"
                                + " keeps the lock of a closed client for only {2} (lock.keepMaxSeconds, at most one day)",
                        lockConfiguration.getName(),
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
                var _ = renewHold().whenComplete((_, _) -> scheduleRenewal());
            }
        }

        /**
         * Restarts the period for which the service keeps the lock. The maximum hold time frees the lock if this process hangs or dies.
         * Synchronized, so that the terms of a running task cannot replace those of its end.
         */
        private synchronized CompletableFuture<Boolean> renewHold() {
            Duration rest = restOfMinimum();
            Duration maxHold = maxHoldFor(isUnlocked ? rest : restOfMaximum());
            AcquireOptions terms = AcquireOptions.EXISTING.maxHold(maxHold);
            if (isUnlocked && isRounded(rest)) {
                return task.grant.renewAsync(withMinHold(terms, rest.plusMillis(999)));
            }
            return task.grant.renewAsync(keeps ? terms.keep(min(maxHold, KEEP_MAX)) : withMinHold(terms, rest));
        }

        private static boolean isRounded(Duration rest) {
            return rest.compareTo(ROUNDED_REST_MIN) >= 0;
        }

        private void endAfter(Duration delay) {
            schedule(() -> end.complete(true), delay);
        }

        private void schedule(Runnable action, Duration delay) {
            Future<?> timer = timers.schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
            var _ = end.thenRun(() -> timer.cancel(false));
        }

        @Override
        protected void doUnlock() {
            task.end();
            isUnlocked = true;
            // Compare whole milliseconds, because ShedLock's clock is truncated to them while a task's start time may
            // not be.
            boolean isOver = restOfMinimum().toMillis() <= 0;
            try {
                await(
                        isOver || (!keeps && isRestCovered()) ? releaseNow() : holdForTheRest(),
                        UNLOCK_TIMEOUT.toNanos());
            } catch (LocksException e) {
                throw new LockException("cannot unlock " + lockConfiguration.getName() + ": " + e.getMessage(), e);
            }
        }

        private boolean isRestCovered() {
            return restOfMinimum().toMillis() <= task.grant.keptFor().toMillis();
        }

        private CompletableFuture<Void> releaseNow() {
            end.complete(true);
            return released;
        }

        /** Leaves the rest of {@code lockAtLeastFor} to the service as far as possible. Otherwise a timer releases the lock. */
        private CompletableFuture<Void> holdForTheRest() {
            CompletableFuture<Boolean> renewed = renewHold().exceptionally(_ -> false);
            // The rest only shrinks, so if it is still long, the renewal has asked for a minimum hold time.
            Duration rest = restOfMinimum();
            endAfter(rest);
            return renewed.thenCompose(isRenewed -> {
                if (isRenewed && isRounded(rest) && isRestCovered()) {
                    return releaseNow();
                }
                // A lock that a closed client holds on to outlasts the process by its ttl. Let the client release it
                // only if the service then keeps it for the rest, or at least for longer than that, but not beyond.
                Duration kept = task.grant.keptFor();
                boolean isKeptTooLong = kept.compareTo(maxHoldFor(rest).plusSeconds(1)) > 0;
                if (!isKeptTooLong && (isRestCovered() || kept.compareTo(task.grant.ttl()) > 0)) {
                    task.endOfWork.complete(null);
                }
                return CompletableFuture.completedFuture(null);
            });
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
            boolean willKeep = maySeeOwners;
            AcquireOptions terms = terms(configuration, willKeep);
            // A renewal that asks for neither period leaves the old one in place, so it asks for the shortest.
            boolean hasPeriod = willKeep || configuration.getLockAtLeastFor().toSeconds() > 0;
            if (!hasPeriod && !task.grant.keptFor().isZero()) {
                terms = terms.minHold(Duration.ofSeconds(1));
            }
            try {
                boolean isExtended = !end.isDone() && task.grant.renewUninterruptibly(terms) && end.complete(false);
                return isExtended ? Optional.of(new HeldLock(configuration, task, willKeep)) : Optional.empty();
            } catch (LocksException e) {
                throw new LockException("cannot extend " + configuration.getName() + ": " + e.getMessage(), e);
            }
        }
    }
}
