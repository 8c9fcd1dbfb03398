// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.LockLimits;
import io.rtmlocks.lock.model.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The grants of one lock, the oldest first. There are several only if the lock is shared. */
final class Grants {

    /** The maximum number of grants that clients see. */
    static final int VISIBLE_MAX = 100;

    private @Nullable Grant first;

    /** All grants except the first. They are stored separately because few locks are shared, and the rest need no set of their own. */
    private Set<Grant> others = Set.of();

    /** The {@link #others} by their user ids. */
    private Map<String, List<Grant>> othersByUser = Map.of();

    /** @return the oldest grant, null while the lock is free */
    @Nullable
    Grant first() {
        return first;
    }

    /** @return the grant of this session, null when it does not own the lock */
    @Nullable
    Grant grantOf(Session session) {
        if (first == null || (first.session == session && !first.isKept())) {
            return first;
        }
        return first.terms.isShared() ? session.ownedLocks.get(first.lock) : null;
    }

    /**
     * @return the grant that is {@linkplain Keep kept} for this session's user, if a request in this mode can reclaim it; otherwise null
     */
    @Nullable
    Grant keptFor(Session session, boolean isShared) {
        return first != null && !isShared && first.isKeptFor(session.userId) ? first : null;
    }

    /** @return the grant that a release by this session ends: its own, or one that is kept for its user; null for none */
    @Nullable
    Grant releasedBy(Session session, Request.ReleaseLock request) {
        Grant grant = grantOf(session);
        return grant != null || request.keep() ? grant : keptFor(session, false);
    }

    /**
     * Finds the waiter to whom an owner can hand the lock over.
     *
     * @return the user's first online request that waits for this lock alone, and can be granted once one owner has released the lock; null
     *     for none
     */
    @Nullable
    Waiter heir(String userId, Lock lock) {
        return lock.queue.firstThat(waiter -> !waiter.hasList
                && waiter.session.userId.equals(userId)
                && hasRoomBeside(size() - 1, waiter.terms.isShared(), lock.limits));
    }

    /** @return the first waiter that can reclaim the lock now because it is kept for the waiter's user; null for none */
    @Nullable
    Waiter nextOfUser(WaitQueue queue, ApplyContext context) {
        Grant kept = first;
        return kept == null || !kept.isKept()
                ? null
                : queue.firstThat(waiter -> kept.isKeptFor(waiter.session.userId) && waiter.canBegin(context));
    }

    /**
     * Whether there is room for another grant in this mode.
     *
     * @param staying how many of the current grants would remain
     */
    boolean hasRoomBeside(int staying, boolean isShared, LockLimits limits) {
        return first == null
                || staying == 0
                || (isShared && first.terms.isShared() && (limits.seats() == 0 || staying < limits.seats()));
    }

    /** @return the user's oldest grant that meets the condition, null for none */
    @Nullable
    Grant firstOfUser(String userId, Predicate<Grant> condition) {
        if (first != null && first.session.userId.equals(userId) && condition.test(first)) {
            return first;
        }
        List<Grant> own = othersByUser.get(userId);
        return own == null ? null : own.stream().filter(condition).findFirst().orElse(null);
    }

    /** @return the grants of this user, the oldest first */
    Stream<Grant> ofUser(String userId) {
        return Stream.concat(
                Stream.ofNullable(first).filter(grant -> grant.session.userId.equals(userId)),
                othersByUser.getOrDefault(userId, List.of()).stream());
    }

    int size() {
        return first == null ? 0 : 1 + others.size();
    }

    void add(Grant grant) {
        grant.isVisible = size() < VISIBLE_MAX;
        if (first == null) {
            first = grant;
        } else {
            addOther(grant);
        }
    }

    void remove(Grant grant) {
        if (grant != first) {
            removeOther(grant);
        } else if (others.isEmpty()) {
            first = null;
        } else {
            first = others.iterator().next();
            removeOther(first);
        }
        if (grant.isVisible && size() >= VISIBLE_MAX) {
            visible().get(VISIBLE_MAX - 1).isVisible = true;
        }
    }

    private void addOther(Grant grant) {
        if (others.isEmpty()) {
            others = new LinkedHashSet<>();
            othersByUser = new HashMap<>();
        }
        others.add(grant);
        othersByUser
                .computeIfAbsent(grant.session.userId, _ -> new ArrayList<>(1))
                .add(grant);
    }

    private void removeOther(Grant grant) {
        others.remove(grant);
        othersByUser.computeIfPresent(grant.session.userId, (_, grants) -> {
            grants.remove(grant);
            return grants.isEmpty() ? null : grants;
        });
        if (others.isEmpty()) {
            others = Set.of();
            othersByUser = Map.of();
        }
    }

    /** @return a copy of the grants that clients see */
    List<Grant> visible() {
        return copy(VISIBLE_MAX);
    }

    /** Whether any of the {@linkplain #visible visible} owners has asked to be told about waiters, with {@code LOCK_WANTED} events. */
    boolean areToldOfWaiters() {
        return first != null
                && (first.terms.withWaiters()
                        || (!others.isEmpty() && visible().stream().anyMatch(each -> each.terms.withWaiters())));
    }

    /** @return a copy, for loops that remove grants */
    List<Grant> toList() {
        return copy(Integer.MAX_VALUE);
    }

    /** @return a copy of the oldest grants */
    List<Grant> copy(int countMax) {
        List<Grant> grants = new ArrayList<>(Math.min(size(), countMax));
        if (first != null) {
            grants.add(first);
        }
        for (Iterator<Grant> rest = others.iterator(); rest.hasNext() && grants.size() < countMax; ) {
            grants.add(rest.next());
        }
        return grants;
    }
}
