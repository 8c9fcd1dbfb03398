// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.GrantTerms;
import java.util.stream.LongStream;

/** The times of a grant: its ttl, its maximum hold time, its lease, and how long it is kept. */
final class GrantTimeRules {

    private final Oracle oracle;
    private final Model model;

    GrantTimeRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    /** The ttl runs while the owner is away, or out of the channel; it starts anew each time. */
    void updateExpiryTimer(ModelHolder holder) {
        boolean wasAway = model.hasTimer("expire", holder);
        if (wasAway && holder.isOnline()) {
            model.cancelTimer("expire", holder);
            oracle.events.ownersChanged(holder.lock);
        } else if (!wasAway && !holder.isOnline()) {
            model.setTimer(
                    holder.session.absenceMillis(holder.ttlSeconds, model.moment.monotonicMillis()), "expire", holder);
            oracle.events.ownersChanged(holder.lock);
        }
    }

    long expiresInMillis(ModelHolder holder) {
        boolean isKept = holder.isLeft || (holder.isForUser && !holder.isOnline());
        long ttlMillis = model.timers.stream()
                .filter(timer -> timer.subject() == holder && timer.kind().equals("expire"))
                .mapToLong(timer -> Math.max(1, timer.dueMillis() - model.moment.monotonicMillis()))
                .findFirst()
                .orElse(0);
        return Math.max(ttlMillis, isKept ? keptMillis(holder) : 0);
    }

    /** The owner loses the lock after this time, and is warned a tenth of it before, and at least ten seconds. */
    void restartHold(ModelHolder holder) {
        startHold(holder, holdMillis(holder));
    }

    void startHold(ModelHolder holder, long millis) {
        model.cancelTimer("warn", holder);
        model.cancelTimer("end", holder);
        if (holdMillis(holder) > 0 && (holder.lease != null || millis < warningMillis(holder))) {
            model.setTimer(millis, "end", holder);
        } else if (holdMillis(holder) > 0) {
            model.setTimer(millis - warningMillis(holder), "warn", holder);
        }
    }

    boolean isRenewable(ModelLock lock) {
        return !lock.isFixed && model.firstOnline(lock) == null;
    }

    static long holdMillis(ModelHolder holder) {
        return Model.MILLIS_PER_SECOND
                * LongStream.of(holder.lock.maxHoldSeconds, holder.maxHoldSeconds)
                        .filter(seconds -> seconds > 0)
                        .min()
                        .orElse(0);
    }

    static long warningMillis(ModelHolder holder) {
        return Math.min(holdMillis(holder), Math.max(holdMillis(holder) / 10, 10_000));
    }

    long holdLeftMillis(ModelHolder holder) {
        return model.timers.stream()
                .filter(timer -> timer.subject() == holder)
                .filter(timer -> timer.kind().equals("warn") || timer.kind().equals("end"))
                .mapToLong(timer -> timer.dueMillis()
                        - model.moment.monotonicMillis()
                        + (timer.kind().equals("warn") ? warningMillis(holder) : 0))
                .map(millis -> Math.max(1, millis))
                .findFirst()
                .orElse(0);
    }

    private long withinHold(ModelHolder holder, long millis) {
        long holdMillis = holdLeftMillis(holder);
        return holdMillis == 0 ? millis : Math.min(millis, holdMillis);
    }

    long endsInMillis(ModelHolder holder) {
        long holdMillis = model.hasTimer("lease", holder)
                ? withinHold(holder, Math.max(1, model.leftMillis("lease", holder)))
                : holdLeftMillis(holder);
        if (holder.lock.takeOver == null) {
            return holdMillis;
        }
        long noticeMillis = model.timers.stream()
                .filter(timer -> timer.kind().equals("notice") && timer.subject() == holder.lock)
                .mapToLong(timer -> Math.max(1, timer.dueMillis() - model.moment.monotonicMillis()))
                .findFirst()
                .orElse(1);
        return holdMillis == 0 ? noticeMillis : Math.min(holdMillis, noticeMillis);
    }

    long leaseMillis(long millis) {
        return model.limits.keepSecondsMax() == 0
                ? millis
                : Math.min(millis, model.limits.keepSecondsMax() * Model.MILLIS_PER_SECOND);
    }

    long leaseLeftMillis(ModelHolder own) {
        return Math.min(
                model.leftMillis("lease", own),
                model.hasTimer("end", own) ? model.leftMillis("end", own) : Long.MAX_VALUE);
    }

    void restartKeep(ModelHolder holder, GrantTerms terms) {
        long secondsMax = model.limits.keepSecondsMax() == 0 ? Long.MAX_VALUE : model.limits.keepSecondsMax();
        long seconds = Math.min(secondsMax, Math.max(terms.keepSeconds(), terms.minHoldSeconds()));
        if (seconds > 0 && !holder.isShared) {
            model.cancelTimer("keep", holder);
            model.setTimer(seconds * Model.MILLIS_PER_SECOND, "keep", holder);
            holder.isForUser = terms.keepSeconds() > 0;
        }
    }

    long keepLeftMillis(ModelHolder holder) {
        return model.leftMillis("keep", holder);
    }

    /** As replies show it. */
    long keptMillis(ModelHolder holder) {
        return model.hasTimer("keep", holder) ? Math.max(1, withinHold(holder, keepLeftMillis(holder))) : 0;
    }
}
