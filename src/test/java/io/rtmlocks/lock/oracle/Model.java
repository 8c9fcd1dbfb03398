// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.UserBlock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state of the {@link Oracle}: a few flat lists, searched from start to end. */
final class Model {

    static final long MILLIS_PER_SECOND = 1_000;

    final List<ModelSession> sessions = new ArrayList<>();
    final List<ModelLock> locks = new ArrayList<>();
    final List<ModelHolder> holders = new ArrayList<>();
    final List<ModelWaiter> waiters = new ArrayList<>();
    final List<Timer> timers = new ArrayList<>();
    final List<CachedReply> cachedReplies = new ArrayList<>();
    final List<ModelCall> finishedCalls = new ArrayList<>();
    final List<Counter> counters = new ArrayList<>();
    final List<ChannelKey> nonEmptyChannels = new ArrayList<>();
    final List<ChannelKey> emptyChannels = new ArrayList<>();
    TableLimits limits;
    final ModelBudget budget;
    final ModelStorage storage;

    List<Effect> effects = new ArrayList<>();

    /** Locks whose waiters may have room at the end of the command. */
    final List<ModelLock> locksToGrant = new ArrayList<>();

    final Map<ModelLock, FormerOwner> formerOwners = new HashMap<>();

    @Nullable
    ModelWaiter heir;

    @Nullable
    ModelSession committed;

    final List<UserBlock> blocks = new ArrayList<>();

    /** Set while an operator takes everything from a session. */
    @Nullable
    Revocation eviction;

    /** Set while a lease takes a lock from its own user. */
    @Nullable
    Revocation conversion;

    /** The grants that have ended in this command for another session of their user, with the timers that they had. */
    final Map<ModelHolder, List<Timer>> movedGrants = new HashMap<>();

    /** The highest token of the locks that each channel has lost. */
    final Map<ChannelKey, Long> removedTokens = new HashMap<>();

    /** The channels that a request has removed, and that have lost no lock since. */
    final Set<ChannelKey> removedChannels = new HashSet<>();

    /** The sessions whose leases have lost a lock in this command, in that order. */
    final Set<ModelSession> leaseLosers = new LinkedHashSet<>();

    /** How long the lease that the current command commits would have lasted; 0 if its records have no room to last that long. */
    long committedLeftMillis;

    /** The waits whose sessions know that they cannot end. */
    final List<WaiterKey> toldDeadlocks = new ArrayList<>();

    Command command = new Command.Tick();
    Moment previousMoment = new Moment(0, 0);
    Moment moment = new Moment(0, 0);
    long lastTimerSerial;
    long lastTakeOverSerial;
    long highestEvictedSeq;
    long highestEvictedToken;

    Model(TableLimits limits, Oracle.Sizes sizes) {
        this.limits = limits;
        this.budget = new ModelBudget(sizes);
        this.storage = new ModelStorage(limits);
    }

    void onGrantEnded(ModelHolder holder) {
        if (holder.lease != null && !holder.isLeft) {
            leaseLosers.add(holder.session);
        }
    }

    Caller caller() {
        return ((Command.ClientRequest) command).caller();
    }

    @Nullable
    ModelSession findSession(String id) {
        return sessions.stream()
                .filter(session -> session.id.equals(id))
                .findFirst()
                .orElse(null);
    }

    @Nullable
    ModelLock findLock(ChannelKey channel, String name) {
        return locks.stream()
                .filter(lock -> lock.channel.equals(channel) && lock.name.equals(name))
                .findFirst()
                .orElse(null);
    }

    List<ModelLock> locksIn(ChannelKey channel) {
        return locks.stream().filter(lock -> lock.channel.equals(channel)).toList();
    }

    /** In the order of their grants. */
    List<ModelHolder> holdersOf(ModelLock lock) {
        return holders.stream().filter(holder -> holder.lock == lock).toList();
    }

    List<ModelHolder> holdersOf(ModelSession session) {
        return holders.stream()
                .filter(holder -> holder.session == session && !holder.isLeft)
                .toList();
    }

    @Nullable
    ModelHolder owner(ModelLock lock) {
        return holdersOf(lock).stream().findFirst().orElse(null);
    }

    @Nullable
    ModelHolder findHolder(@Nullable ModelLock lock, ModelSession session) {
        return holdersOf(session).stream()
                .filter(holder -> holder.lock == lock)
                .findFirst()
                .orElse(null);
    }

    List<ModelWaiter> waitersOf(ModelSession session) {
        return waiters.stream().filter(waiter -> waiter.session() == session).toList();
    }

    /** The latest take over first, then the others in the order in which they came, or to which a host has moved them. */
    List<ModelWaiter> queue(ModelLock lock) {
        return waiters.stream()
                .filter(waiter -> waiter.locks().contains(lock))
                .sorted(Comparator.comparingInt(waiter -> lock.order.indexOf(waiter.key())))
                .sorted(Comparator.comparingLong(waiter -> -waiter.takeOverSerial()))
                .toList();
    }

    @Nullable
    ModelWaiter firstOnline(ModelLock lock) {
        return queue(lock).stream()
                .filter(waiter -> waiter.session().online)
                .findFirst()
                .orElse(null);
    }

    @Nullable
    ModelWaiter findWaiter(ModelSession session, long id) {
        return waiters.stream()
                .filter(waiter -> waiter.session() == session && waiter.requestId() == id)
                .findFirst()
                .orElse(null);
    }

    @Nullable
    ModelWaiter findWaiter(ModelSession session, ModelLock lock) {
        return waiters.stream()
                .filter(waiter -> waiter.session() == session && waiter.locks().contains(lock))
                .findFirst()
                .orElse(null);
    }

    ModelWaiter findWaiter(Timer timer) {
        WaiterKey key = (WaiterKey) timer.subject();
        return findWaiter(key.session(), key.requestId());
    }

    static @Nullable ModelLock first(List<ModelLock> locks, Predicate<ModelLock> condition) {
        return locks.stream().filter(condition).findFirst().orElse(null);
    }

    void setTimer(long millis, String kind, Object subject) {
        timers.add(new Timer(moment.monotonicMillis() + millis, ++lastTimerSerial, kind, subject));
    }

    boolean hasTimer(String kind, Object subject) {
        return timers.stream()
                .anyMatch(timer -> timer.kind().equals(kind) && timer.subject().equals(subject));
    }

    /** @return 0 without such a timer */
    long leftMillis(String kind, Object subject) {
        return timers.stream()
                .filter(timer -> timer.kind().equals(kind) && timer.subject().equals(subject))
                .mapToLong(timer -> timer.dueMillis() - moment.monotonicMillis())
                .findFirst()
                .orElse(0);
    }

    void cancelTimer(String kind, Object subject) {
        timers.removeIf(timer -> timer.kind().equals(kind) && timer.subject().equals(subject));
    }

    long nextTimerMillis() {
        return timers.stream().mapToLong(Timer::dueMillis).min().orElse(Long.MAX_VALUE);
    }
}
