// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.JournalQuery;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.LockLimits;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Mode;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Profile;
import io.rtmlocks.lock.model.QueueView;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.model.Subject;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.UserBlock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simple model of protocol.md: a few flat lists, searched from start to end.
 *
 * <p>It computes the effects that a {@link LockTable} must have, without the sentences in refusals. {@link
 * OracleStorage} models the storage, {@link OracleCycles} the waits that cross.
 */
final class Oracle implements Command.Visitor {

    private static final long MILLIS_PER_SECOND = 1_000;

    static final class ModelSession {
        String id = "";
        String userId = "";
        String gateway = "";
        long epoch;
        boolean online;

        /** Above 0 for the session of a call. */
        long callRetentionMillis;

        long callRequestId;
        final List<Call.Attempt> otherAttempts = new ArrayList<>();

        /** The lease that the call has taken, until it has ended. */
        @Nullable
        ModelLease lease;

        /** What it has stays until then. Null for no such time. */
        @Nullable
        Long keptUntilMillis;

        final List<Effect> pendingEffects = new ArrayList<>();
        List<Effect.Loss> sentLosses = new ArrayList<>();

        long absenceMillis(int ttlSeconds, long nowMillis) {
            long ttlMillis = ttlSeconds * MILLIS_PER_SECOND;
            return keptUntilMillis == null ? ttlMillis : Math.max(ttlMillis, keptUntilMillis - nowMillis);
        }

        void addSentLoss(Effect.Loss loss) {
            sentLosses.add(loss);
            int from = Math.max(0, sentLosses.size() - 20);
            sentLosses = new ArrayList<>(sentLosses.subList(from, sentLosses.size()));
        }
    }

    static final class ModelLock {
        ChannelKey channel;
        String name;
        int ttlSeconds;

        boolean isTemporary;
        long maxHoldSeconds;
        long maxHolders;
        boolean isFixed;
        long lastToken;

        /** The user whose hold goes on while the timer "remainder" runs. */
        String remainderOf = "";

        @Nullable
        ModelTakeOver takeOver;

        ModelLock(ChannelKey channel, String name, int ttlSeconds) {
            this.channel = channel;
            this.name = name;
            this.ttlSeconds = ttlSeconds;
        }
    }

    static final class ModelHolder {
        ModelLock lock;
        ModelSession session;
        boolean isShared;
        long fencingToken;
        long acquireId;

        /** The requests that were answered before the grant, and the releases of its lock since then. */
        final List<Long> answeredIds = new ArrayList<>();

        /** The last reply that was dropped while it was that of {@link #acquireId}. */
        @Nullable
        CachedReply droppedReply;

        long sinceUtcMillis;
        int ttlSeconds;
        long maxHoldSeconds;
        boolean withWaiters;
        boolean leftChannel;
        String note = "";
        long previousToken;

        @Nullable
        Profile profile;

        @Nullable
        Lease lease;

        /** Its session does not have the lock any more, and the timer "keep" runs. */
        boolean isLeft;

        /** Who has the lock then: the user, or nobody. */
        boolean isForUser;

        ModelHolder(ModelLock lock, ModelSession session, boolean isShared) {
            this.lock = lock;
            this.session = session;
            this.isShared = isShared;
            this.ttlSeconds = lock.ttlSeconds;
        }

        Mode mode() {
            return isShared ? Mode.SHARED : Mode.EXCLUSIVE;
        }

        boolean isOnline() {
            return lease != null || (session.online && !leftChannel && !isLeft);
        }
    }

    /** The notice ends with the timer "notice" of the lock. */
    record ModelTakeOver(WaiterKey caller, Revocation revocation, boolean isOwn) {}

    /** A request; {@code list} has the names when it asks for several locks together. */
    record ModelWaiter(
            ModelSession session,
            List<ModelLock> locks,
            List<String> list,
            long requestId,
            long sinceUtcMillis,
            long sinceMonotonicMillis,
            boolean withPosition,
            GrantTerms terms,
            String message,
            long takeOverSerial) {

        boolean isShared() {
            return terms.isShared();
        }

        ModelWaiter withTakeOverSerial(long serial) {
            return new ModelWaiter(
                    session,
                    locks,
                    list,
                    requestId,
                    sinceUtcMillis,
                    sinceMonotonicMillis,
                    withPosition,
                    terms,
                    message,
                    serial);
        }

        Mode mode() {
            return isShared() ? Mode.SHARED : Mode.EXCLUSIVE;
        }

        ModelWaiter with(boolean newPosition, long newSinceMonotonicMillis, String newMessage) {
            return new ModelWaiter(
                    session,
                    locks,
                    list,
                    requestId,
                    sinceUtcMillis,
                    newSinceMonotonicMillis,
                    newPosition,
                    terms,
                    newMessage,
                    takeOverSerial);
        }

        ModelLock firstLock() {
            return locks.get(0);
        }

        boolean isIn(ChannelKey channel) {
            return firstLock().channel.equals(channel);
        }

        int ttlSeconds() {
            return locks.stream().mapToInt(lock -> lock.ttlSeconds).min().orElseThrow();
        }
    }

    /** A timer for {@code dueMillis}; its {@code subject} is a lock, a holder, the key of a waiter, or a session. */
    record Timer(long dueMillis, long serial, String kind, Object subject) {}

    record WaiterKey(ModelSession session, long requestId) {}

    record CachedReply(
            ModelSession session,
            long requestId,
            Operation operation,
            ChannelKey channel,
            String lockName,
            long repliedAtMillis,
            StampedReply stampedReply) {
        CachedReply repliedAt(long millis) {
            return new CachedReply(session, requestId, operation, channel, lockName, millis, stampedReply);
        }
    }

    record ModelLease(ChannelKey channel, String id) {}

    /** The first reply of a call that is over; for one that has taken a lease, that lease. */
    record ModelCall(
            String id,
            long requestId,
            long madeMillis,
            long keptMillis,
            @Nullable Reply reply,
            @Nullable ModelLease lease,
            boolean isCommitted) {
        ModelCall later(long millis) {
            return new ModelCall(id, requestId, madeMillis + millis, keptMillis, reply, lease, isCommitted);
        }
    }

    record Counter(ChannelKey channel, String name, long value) {}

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
    final OracleBudget budget = new OracleBudget();
    private final OracleStorage storage;

    private List<Effect> effects = new ArrayList<>();

    /** Locks whose waiters may have room at the end of the command. */
    private final List<ModelLock> locksToGrant = new ArrayList<>();

    private final Map<ModelLock, Lock.FormerOwner> formerOwners = new HashMap<>();
    private @Nullable ModelWaiter heir;
    private @Nullable ModelSession committed;
    private final List<UserBlock> blocks = new ArrayList<>();

    /** Set while an operator takes everything from a session. */
    private @Nullable Revocation eviction;

    /** Set while a lease takes a lock from its own user. */
    private @Nullable Revocation conversion;

    /** The grants that have ended in this command for another session of their user, with the timers that they had. */
    private final Map<ModelHolder, List<Timer>> movedGrants = new HashMap<>();

    /** The highest token of the locks that each channel has lost. */
    private final Map<ChannelKey, Long> removedTokens = new HashMap<>();

    /** The waits whose sessions know that they cannot end. */
    private final List<WaiterKey> toldDeadlocks = new ArrayList<>();

    private Command command = new Command.Tick();
    private Moment previousMoment = new Moment(0, 0);
    private Moment moment = new Moment(0, 0);
    private long lastTimerSerial;
    private long lastTakeOverSerial;
    private long highestEvictedSeq;
    private long highestEvictedToken;

    Oracle(TableLimits limits) {
        this.limits = limits;
        this.storage = new OracleStorage(limits);
    }

    List<Effect> apply(Moment newMoment, Command newCommand) {
        effects = new ArrayList<>();
        command = newCommand;
        previousMoment = moment;
        moment = newMoment;
        command.accept(this);
        settle();
        endCalls();
        evictEmptyChannels();
        return effects;
    }

    private void endCalls() {
        for (ModelSession session : List.copyOf(sessions)) {
            if (session.lease != null && holdersOf(session).isEmpty()) {
                remember(session, session.callRequestId, 300_000, null);
                session.lease = null;
            }
            if (session.callRetentionMillis > 0
                    && waitersOf(session).isEmpty()
                    && holders.stream().noneMatch(holder -> holder.session == session)) {
                remove(session);
            }
        }
        committed = null;
        finishedCalls.removeIf(this::isOver);
    }

    private void remember(ModelSession session, long requestId, long millis, @Nullable Reply reply) {
        finishedCalls.removeIf(call -> call.id.equals(session.id));
        finishedCalls.add(new ModelCall(
                session.id, requestId, moment.monotonicMillis(), millis, reply, session.lease, session == committed));
    }

    private boolean isOver(ModelCall call) {
        return call.madeMillis + call.keptMillis <= moment.monotonicMillis();
    }

    private @Nullable ModelCall findCall(String id) {
        return finishedCalls.stream()
                .filter(call -> call.id.equals(id) && !isOver(call))
                .findFirst()
                .orElse(null);
    }

    /** The table has forgotten calls for room. A gateway may still repeat one for ten seconds, which harms unless it was refused. */
    void keepOnlyCalls(Predicate<String> isKept) {
        for (ModelCall call : finishedCalls) {
            boolean wasRefused = call.reply != null && call.reply.rejection() != null;
            if (!isKept.test(call.id) && !wasRefused && moment.monotonicMillis() - call.madeMillis < 10_000) {
                throw new IllegalStateException(call + " is forgotten too early");
            }
        }
        finishedCalls.removeIf(call -> !isKept.test(call.id));
    }

    private void replyToCall(ModelSession session, long id, Reply reply) {
        Stream.concat(Stream.of(session.gateway), session.otherAttempts.stream().map(Call.Attempt::gateway))
                .distinct()
                .forEach(gateway -> effects.add(new Effect.Replied(
                        gateway,
                        session.id,
                        id,
                        isDeferred(session, id),
                        new StampedReply(moment.utcMillis(), reply),
                        subjectOf(session, id, reply))));
        goOffline(session);
        if (reply instanceof Lease.View view && !holdersOf(session).isEmpty()) {
            session.lease = new ModelLease(view.channel(), view.lease().id());
        } else {
            remember(session, id, session.callRetentionMillis, reply);
        }
    }

    /** The end of each command. */
    private void settle() {
        List.copyOf(locksToGrant).stream().filter(lock -> lock.takeOver != null).forEach(this::takeFromOwners);
        if (heir != null) {
            grantTo(heir, heir.firstLock());
        }
        do {
            while (!locksToGrant.isEmpty()) {
                grantToWaiters(locksToGrant.remove(0));
            }
        } while (passInCycles());
        if (waiters.stream().anyMatch(this::canBegin)) {
            throw new IllegalStateException("a waiter could have its locks: " + waiters);
        }
        tellOfDeadlocks();
        heir = null;
        formerOwners.clear();
        movedGrants.clear();
    }

    private void touch(ModelLock lock) {
        if (!queue(lock).isEmpty()) {
            locksToGrant.add(lock);
        }
    }

    long nextTimerMillis() {
        return timers.stream().mapToLong(Timer::dueMillis).min().orElse(Long.MAX_VALUE);
    }

    // What is known

    private @Nullable ModelSession findSession(String id) {
        return sessions.stream()
                .filter(session -> session.id.equals(id))
                .findFirst()
                .orElse(null);
    }

    private @Nullable ModelLock findLock(ChannelKey channel, String name) {
        return locks.stream()
                .filter(lock -> lock.channel.equals(channel) && lock.name.equals(name))
                .findFirst()
                .orElse(null);
    }

    /** In the order of their grants. */
    private List<ModelHolder> holdersOf(ModelLock lock) {
        return holders.stream().filter(holder -> holder.lock == lock).toList();
    }

    private List<ModelHolder> holdersOf(ModelSession session) {
        return holders.stream()
                .filter(holder -> holder.session == session && !holder.isLeft)
                .toList();
    }

    private @Nullable ModelHolder owner(ModelLock lock) {
        return holdersOf(lock).stream().findFirst().orElse(null);
    }

    private @Nullable ModelHolder findHolder(@Nullable ModelLock lock, ModelSession session) {
        return holdersOf(session).stream()
                .filter(holder -> holder.lock == lock)
                .findFirst()
                .orElse(null);
    }

    private List<ModelLock> locksIn(ChannelKey channel) {
        return locks.stream().filter(lock -> lock.channel.equals(channel)).toList();
    }

    private List<ModelWaiter> waitersOf(ModelSession session) {
        return waiters.stream().filter(waiter -> waiter.session == session).toList();
    }

    /** The latest take over first, then the others in the order in which they came. */
    private List<ModelWaiter> queue(ModelLock lock) {
        return waiters.stream()
                .filter(waiter -> waiter.locks.contains(lock))
                .sorted(Comparator.comparingLong(waiter -> -waiter.takeOverSerial))
                .toList();
    }

    private @Nullable ModelWaiter findWaiter(ModelSession session, long id) {
        return waiters.stream()
                .filter(waiter -> waiter.session == session && waiter.requestId == id)
                .findFirst()
                .orElse(null);
    }

    private @Nullable ModelWaiter findWaiter(ModelSession session, ModelLock lock) {
        return waiters.stream()
                .filter(waiter -> waiter.session == session && waiter.locks.contains(lock))
                .findFirst()
                .orElse(null);
    }

    private long counter(ChannelKey channel, String name) {
        return counters.stream()
                .filter(counter -> counter.channel.equals(channel) && counter.name.equals(name))
                .mapToLong(Counter::value)
                .max()
                .orElse(name.equals("token") ? highestEvictedToken : highestEvictedSeq);
    }

    /** The channel holds something now. */
    private void markNonEmpty(ChannelKey channel) {
        if (!nonEmptyChannels.contains(channel)) {
            nonEmptyChannels.add(channel);
            if (!emptyChannels.remove(channel)) {
                counters.add(new Counter(channel, "seq", highestEvictedSeq));
                counters.add(new Counter(channel, "token", highestEvictedToken));
                storage.addChannel(channel);
            }
        }
    }

    /** Of the channels that hold nothing, one in 25 of those that may hold something are remembered. */
    private void evictEmptyChannels() {
        for (ChannelKey channel : List.copyOf(nonEmptyChannels)) {
            if (locksIn(channel).isEmpty() && storage.items(channel).isEmpty()) {
                nonEmptyChannels.remove(channel);
                emptyChannels.add(channel);
            }
        }
        while (emptyChannels.size() > Math.max(1, limits.channelsMax() / 25) || budget.hasTooMany(emptyChannels)) {
            ChannelKey channel = emptyChannels.remove(0);
            long highest = Math.max(counter(channel, "seq"), storage.revision(channel));
            highestEvictedSeq = Math.max(highestEvictedSeq, highest);
            highestEvictedToken = Math.max(highestEvictedToken, counter(channel, "token"));
            counters.removeIf(counter -> counter.channel.equals(channel));
            removedTokens.remove(channel);
            storage.evict(channel, highestEvictedSeq);
        }
    }

    private long increment(ChannelKey channel, String name, long atLeast) {
        long next = Math.max(counter(channel, name) + 1, atLeast);
        counters.removeIf(counter -> counter.channel.equals(channel) && counter.name.equals(name));
        counters.add(new Counter(channel, name, next));
        return next;
    }

    private void setTimer(long millis, String kind, Object subject) {
        timers.add(new Timer(moment.monotonicMillis() + millis, ++lastTimerSerial, kind, subject));
    }

    private boolean hasTimer(String kind, Object subject) {
        return timers.stream().anyMatch(timer -> timer.kind.equals(kind) && timer.subject.equals(subject));
    }

    /** @return 0 without such a timer */
    private long leftMillis(String kind, Object subject) {
        return timers.stream()
                .filter(timer -> timer.kind.equals(kind) && timer.subject.equals(subject))
                .mapToLong(timer -> timer.dueMillis - moment.monotonicMillis())
                .findFirst()
                .orElse(0);
    }

    private void cancelTimer(String kind, Object subject) {
        timers.removeIf(timer -> timer.kind.equals(kind) && timer.subject.equals(subject));
    }

    // What is said

    private void sendOrKeep(ModelSession session, Effect effect) {
        if (session.online) {
            effects.add(effect);
        } else {
            session.pendingEffects.add(effect);
        }
    }

    private void sendReply(ModelSession session, long id, StampedReply stampedReply) {
        sendOrKeep(
                session,
                new Effect.Replied(
                        session.gateway,
                        session.id,
                        id,
                        isDeferred(session, id),
                        stampedReply,
                        subjectOf(session, id, stampedReply.reply())));
    }

    private Subject subjectOf(ModelSession session, long id, Reply reply) {
        return isDeferred(session, id)
                ? Subject.ofWait(reply)
                : Subject.of(((Command.ClientRequest) command).request());
    }

    private boolean isDeferred(ModelSession session, long id) {
        return !(command instanceof Command.ClientRequest request)
                || !request.caller().sessionId().equals(session.id)
                || request.caller().requestId() != id;
    }

    private void reply(ModelSession session, Request request, Reply reply) {
        if (session.callRetentionMillis > 0) {
            replyToCall(session, caller().requestId(), reply);
            return;
        }
        StampedReply stampedReply = new StampedReply(moment.utcMillis(), reply);
        if (isDeduplicated(request.operation())) {
            cacheReply(session, caller().requestId(), request.operation(), request.lockName(), stampedReply);
        }
        sendReply(session, caller().requestId(), stampedReply);
    }

    private static boolean isDeduplicated(Operation operation) {
        return switch (operation) {
            case SUBSCRIBE, UNSUBSCRIBE, GET_LOCK, GET_METADATA, GET_TICKET, ASK_FOR_LOCK -> false;
            default -> true;
        };
    }

    private void reply(ModelWaiter waiter, Reply reply) {
        if (waiter.session.callRetentionMillis > 0) {
            replyToCall(waiter.session, waiter.requestId, reply);
            return;
        }
        StampedReply stampedReply = new StampedReply(moment.utcMillis(), reply);
        if (waiter.session.online) {
            cacheReply(waiter.session, waiter.requestId, Operation.ACQUIRE_LOCK, waiter.firstLock().name, stampedReply);
        }
        sendReply(waiter.session, waiter.requestId, stampedReply);
    }

    /** The oldest go when a new one comes and they are too old, or too many. */
    private void cacheReply(
            ModelSession session, long id, Operation operation, String lock, StampedReply stampedReply) {
        Reply reply = stampedReply.reply();
        String name = reply.lockName().isEmpty() ? lock : reply.lockName();
        cachedReplies.add(
                new CachedReply(session, id, operation, reply.channel(), name, moment.monotonicMillis(), stampedReply));
        while (cachedRepliesOf(session).size() > 1
                && shouldEvict(session, cachedRepliesOf(session).get(0))) {
            cachedReplies.remove(cachedRepliesOf(session).get(0));
        }
    }

    private List<CachedReply> cachedRepliesOf(ModelSession session) {
        return cachedReplies.stream()
                .filter(cachedReply -> cachedReply.session == session)
                .toList();
    }

    private boolean shouldEvict(ModelSession session, CachedReply oldest) {
        int weight = cachedRepliesOf(session).stream().mapToInt(Oracle::weight).sum();
        return weight > limits.cachedRepliesPerSessionMax()
                || moment.monotonicMillis() - oldest.repliedAtMillis > limits.replyRetentionMillis();
    }

    private static int weight(CachedReply cachedReply) {
        Reply reply = cachedReply.stampedReply.reply();
        if (reply instanceof Reply.MetadataWritten written) {
            return 1 + written.newRevisions().size();
        }
        return reply instanceof Reply.LocksGranted granted ? granted.locks().size() : 1;
    }

    private void reject(
            ModelSession session,
            Request request,
            Rejection.Kind kind,
            Rejection.@Nullable Cause cause,
            Rejection.@Nullable CurrentOwner currentOwner) {
        reply(
                session,
                request,
                rejectedReply(request.operation(), request.channel(), request.lockName(), kind, cause, currentOwner));
    }

    private static Reply rejectedReply(
            Operation operation,
            ChannelKey channel,
            String lock,
            Rejection.Kind kind,
            Rejection.@Nullable Cause cause,
            Rejection.@Nullable CurrentOwner currentOwner) {
        Rejection.Detail detail =
                cause == null && currentOwner == null ? null : new Rejection.Detail(cause, currentOwner, null);
        return new Reply.Rejected(operation, channel, lock, new Rejection(kind, "", detail));
    }

    private Rejection.CurrentOwner currentOwner(ModelLock lock) {
        int waiters = queue(lock).size();
        ModelHolder owner = owner(lock);
        return owner == null
                ? new Rejection.CurrentOwner("", 0, waiters, null)
                : new Rejection.CurrentOwner(owner.session.userId, owner.sinceUtcMillis, waiters, owner.profile);
    }

    /** @param holder who came or left */
    private void publish(
            LockEvent.Type type,
            ModelLock lock,
            @Nullable ModelHolder holder,
            String publisher,
            @Nullable String previousOwner,
            LockEvent.@Nullable Cause cause) {
        boolean isRevoked = type == LockEvent.Type.RELEASED && cause == LockEvent.Cause.REVOKED;
        ModelHolder owner = owner(lock);
        ModelHolder described = holder == null ? owner : holder;
        boolean isKept = owner != null && owner.isLeft;
        effects.add(new Effect.LockEventPublished(new LockEvent(
                type,
                lock.channel,
                lock.name,
                owner == null ? "" : owner.session.userId,
                lock.ttlSeconds,
                holder == null ? 0 : holder.fencingToken,
                publisher,
                previousOwner,
                cause,
                increment(lock.channel, "seq", 0),
                moment.utcMillis(),
                described != null && described.isShared,
                holdersOf(lock).size(),
                holder != null && holder.isShared ? holderViews(lock) : List.of(),
                isRevoked ? revocation(lock) : null,
                type == LockEvent.Type.SET ? new LockLimits(lock.maxHoldSeconds, lock.maxHolders, lock.isFixed) : null,
                isKept ? Math.max(1, expiresInMillis(owner)) : 0,
                type == LockEvent.Type.ACQUIRED ? holder.note : "",
                owner == null ? null : owner.profile)));
    }

    private Revocation revocation(ModelLock lock) {
        if (eviction != null) {
            return new Revocation(eviction.by().isEmpty() ? "_admin" : eviction.by(), eviction.reason());
        }
        if (conversion != null) {
            return conversion;
        }
        if (!(command instanceof Command.ClientRequest client
                && client.request() instanceof Request.RevokeLock revoke)) {
            return lock.takeOver.revocation;
        }
        String user = findSession(caller().sessionId()).userId;
        Revocation revocation = revoke.revocation();
        return new Revocation(revocation.by().isEmpty() ? user : revocation.by(), revocation.reason());
    }

    /** An owner went or came back, or says something else. */
    private void ownersChanged(ModelLock lock) {
        effects.add(new Effect.QueueChanged(lock.channel, lock.name, false));
    }

    private void queueChanged(ModelLock lock) {
        boolean isOwnerNotified = holdersOf(lock).stream().anyMatch(holder -> holder.withWaiters);
        effects.add(new Effect.QueueChanged(lock.channel, lock.name, isOwnerNotified));
    }

    // What happens to locks

    private ModelHolder grant(ModelLock lock, ModelSession session, GrantTerms terms, long acquireId) {
        ModelHolder kept = keptFor(lock, session, terms.isShared());
        ModelHolder former = kept != null ? kept : movedTo(lock, session, terms.isShared());
        List<Timer> formerTimers = kept != null ? lastingTimers(kept) : movedGrants.get(former);
        movedGrants.keySet().removeIf(moved -> moved.lock == lock);
        if (kept != null) {
            remove(kept);
            ownersChanged(lock);
        }
        cancelTimer("unused", lock);
        ModelHolder holder = new ModelHolder(lock, session, terms.isShared());
        holder.fencingToken = increment(lock.channel, "token", moment.utcMillis() * 1024);
        holder.sinceUtcMillis = moment.utcMillis();
        holder.maxHoldSeconds = terms.maxHoldSeconds();
        holder.withWaiters = terms.withWaiters();
        holder.note = terms.note() != null ? terms.note() : former == null ? "" : former.note;
        holder.profile = terms.profile();
        holder.lease = terms.lease();
        holder.maxHoldSeconds = holder.lease == null ? holder.maxHoldSeconds : 0;
        holder.previousToken = lock.lastToken;
        lock.lastToken = holder.fencingToken;
        holder.acquireId = acquireId;
        cachedRepliesOf(session).forEach(each -> holder.answeredIds.add(each.requestId));
        holders.add(holder);
        reportGrant(holder, true);
        boolean hasRemainder = hasTimer("remainder", lock) && lock.remainderOf.equals(session.userId);
        long millisMax = hasRemainder ? Math.max(0, leftMillis("remainder", lock)) : Long.MAX_VALUE;
        cancelTimer("remainder", lock);
        if (holder.lease != null) {
            setTimer(leaseMillis(terms.maxHoldSeconds() * MILLIS_PER_SECOND), "lease", holder);
        }
        if (former == null) {
            startHold(holder, Math.min(millisMax, holdMillis(holder)));
            restartKeep(holder, terms);
        } else if (holder.lease != null) {
            long leftMillis = formerTimers.stream()
                    .filter(timer ->
                            lock.maxHoldSeconds > 0 && !timer.kind.equals("keep") && !timer.kind.equals("lease"))
                    .mapToLong(timer -> timer.dueMillis
                            - moment.monotonicMillis()
                            + (timer.kind.equals("warn") ? warningMillis(former) : 0))
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            holder.note = Objects.requireNonNullElse(terms.note(), "");
            startHold(holder, Math.min(Math.max(0, leftMillis), holdMillis(holder)));
        } else {
            holder.isForUser = former.isForUser;
            holder.maxHoldSeconds = former.maxHoldSeconds;
            formerTimers.forEach(
                    timer -> timers.add(new Timer(timer.dueMillis, ++lastTimerSerial, timer.kind, holder)));
        }
        waitersOf(session).forEach(waiter -> locksToGrant.addAll(waiter.locks));
        return holder;
    }

    /** The timers that go on for the next session of the user. */
    private List<Timer> lastingTimers(ModelHolder holder) {
        return timers.stream()
                .filter(timer -> timer.subject == holder && !timer.kind.equals("expire"))
                .sorted(Comparator.comparing(timer -> !timer.kind.equals("keep")))
                .toList();
    }

    private @Nullable ModelHolder movedTo(ModelLock lock, ModelSession session, boolean isShared) {
        return movedGrants.keySet().stream()
                .filter(moved -> !isShared && moved.lock == lock && moved.session.userId.equals(session.userId))
                .findFirst()
                .orElse(null);
    }

    private void reportGrant(ModelHolder holder, boolean isHeld) {
        if (holder.session.online && !holder.isLeft && holder.lease == null) {
            GrantRef grant = new GrantRef(holder.lock.channel, holder.lock.name, holder.fencingToken);
            effects.add(new Effect.GrantChanged(holder.session.gateway, holder.session.id, grant, isHeld));
        }
    }

    /** Who has left a lock to this user. */
    private @Nullable ModelHolder keptFor(ModelLock lock, ModelSession session, boolean isShared) {
        return holdersOf(lock).stream()
                .filter(holder -> !isShared && holder.isLeft && holder.isForUser)
                .filter(holder -> holder.session.userId.equals(session.userId))
                .findFirst()
                .orElse(null);
    }

    private boolean isAvailable(ModelLock lock, ModelSession session, boolean isShared) {
        return keptFor(lock, session, isShared) != null || (hasRoom(lock, isShared) && isNext(session, lock));
    }

    private void restartKeep(ModelHolder holder, GrantTerms terms) {
        long secondsMax = limits.keepSecondsMax() == 0 ? Long.MAX_VALUE : limits.keepSecondsMax();
        long seconds = Math.min(secondsMax, Math.max(terms.keepSeconds(), terms.minHoldSeconds()));
        if (seconds > 0 && !holder.isShared) {
            cancelTimer("keep", holder);
            setTimer(seconds * MILLIS_PER_SECOND, "keep", holder);
            holder.isForUser = terms.keepSeconds() > 0;
        }
    }

    /** Whether the lock is free, or all its owners share it and there is a seat. */
    private boolean hasRoom(ModelLock lock, boolean isShared) {
        List<ModelHolder> present = holdersOf(lock);
        boolean allShare = isShared && present.stream().allMatch(holder -> holder.isShared);
        return present.isEmpty() || (allShare && (lock.maxHolders == 0 || present.size() < lock.maxHolders));
    }

    /** The owner loses the lock after this time, and is warned a tenth of it before, and at least ten seconds. */
    private void restartHold(ModelHolder holder) {
        startHold(holder, holdMillis(holder));
    }

    private void startHold(ModelHolder holder, long millis) {
        cancelTimer("warn", holder);
        cancelTimer("end", holder);
        if (holdMillis(holder) > 0 && (holder.lease != null || millis < warningMillis(holder))) {
            setTimer(millis, "end", holder);
        } else if (holdMillis(holder) > 0) {
            setTimer(millis - warningMillis(holder), "warn", holder);
        }
    }

    private long leaseMillis(long millis) {
        return limits.keepSecondsMax() == 0 ? millis : Math.min(millis, limits.keepSecondsMax() * MILLIS_PER_SECOND);
    }

    private static long holdMillis(ModelHolder holder) {
        return MILLIS_PER_SECOND
                * LongStream.of(holder.lock.maxHoldSeconds, holder.maxHoldSeconds)
                        .filter(seconds -> seconds > 0)
                        .min()
                        .orElse(0);
    }

    private static long warningMillis(ModelHolder holder) {
        return Math.min(holdMillis(holder), Math.max(holdMillis(holder) / 10, 10_000));
    }

    private long endsInMillis(ModelHolder holder) {
        long holdMillis = hasTimer("lease", holder)
                ? withinHold(holder, Math.max(1, leftMillis("lease", holder)))
                : holdLeftMillis(holder);
        if (holder.lock.takeOver == null) {
            return holdMillis;
        }
        long noticeMillis = timers.stream()
                .filter(timer -> timer.kind.equals("notice") && timer.subject == holder.lock)
                .mapToLong(timer -> Math.max(1, timer.dueMillis - moment.monotonicMillis()))
                .findFirst()
                .orElse(1);
        return holdMillis == 0 ? noticeMillis : Math.min(holdMillis, noticeMillis);
    }

    private long holdLeftMillis(ModelHolder holder) {
        return timers.stream()
                .filter(timer -> timer.subject == holder)
                .filter(timer -> timer.kind.equals("warn") || timer.kind.equals("end"))
                .mapToLong(timer -> timer.dueMillis
                        - moment.monotonicMillis()
                        + (timer.kind.equals("warn") ? warningMillis(holder) : 0))
                .map(millis -> Math.max(1, millis))
                .findFirst()
                .orElse(0);
    }

    private void warn(ModelHolder holder) {
        if (hasTimer("end", holder) || holder.lock.takeOver != null) {
            reportEnd(holder);
        }
    }

    private void reportEnd(ModelHolder holder) {
        ModelTakeOver takeOver = holder.lock.takeOver;
        if (holder.session.online && !holder.isLeft && holder.lease == null) {
            effects.add(new Effect.LockEnding(
                    holder.session.gateway,
                    holder.session.id,
                    holder.lock.channel,
                    holder.lock.name,
                    holder.fencingToken,
                    hasTimer("end", holder) || takeOver != null ? endsInMillis(holder) : 0,
                    moment.utcMillis(),
                    takeOver == null ? null : takeOver.revocation,
                    hasTimer("end", holder) || takeOver != null ? 0 : endsInMillis(holder)));
        }
    }

    private Reply granted(ModelHolder holder, long waitedMillis) {
        return new Reply.Granted(
                holder.lock.channel,
                holder.lock.name,
                holder.session.userId,
                holder.ttlSeconds,
                holder.fencingToken,
                Math.max(0, waitedMillis),
                false,
                keptMillis(holder),
                holder.mode(),
                endsInMillis(holder),
                holder.previousToken,
                holder.lock.isFixed);
    }

    private Reply granted(List<ModelHolder> granted, boolean isList, long sinceMonotonicMillis) {
        long waitedMillis = Math.max(0, moment.monotonicMillis() - sinceMonotonicMillis);
        ModelHolder first = granted.get(0);
        if (first.lease != null) {
            return leaseView(granted);
        }
        if (!isList) {
            return granted(first, waitedMillis);
        }
        List<Reply.GrantedLock> locks = granted.stream()
                .map(each -> new Reply.GrantedLock(
                        each.lock.name,
                        each.fencingToken,
                        each.ttlSeconds,
                        keptMillis(each),
                        endsInMillis(each),
                        each.previousToken,
                        each.lock.isFixed))
                .toList();
        return new Reply.LocksGranted(first.lock.channel, first.session.userId, locks, waitedMillis, first.mode());
    }

    private void remove(ModelHolder holder) {
        reportGrant(holder, false);
        holders.remove(holder);
        cancelTimer("expire", holder);
        cancelTimer("warn", holder);
        cancelTimer("end", holder);
        cancelTimer("lease", holder);
        cancelTimer("keep", holder);
    }

    private boolean isOutlasted(ModelHolder holder, LockEvent.Cause cause) {
        boolean isReason = cause == LockEvent.Cause.LOGOUT
                || cause == (holder.isForUser ? LockEvent.Cause.OFFLINE : LockEvent.Cause.RELEASED);
        return isReason
                && keepLeftMillis(holder) > 0
                && !holder.isLeft
                && (holder.lock.takeOver == null || mover(holder.lock) != null);
    }

    private long keepLeftMillis(ModelHolder holder) {
        return leftMillis("keep", holder);
    }

    /** As replies show it. */
    private long keptMillis(ModelHolder holder) {
        return hasTimer("keep", holder) ? Math.max(1, withinHold(holder, keepLeftMillis(holder))) : 0;
    }

    private long withinHold(ModelHolder holder, long millis) {
        long holdMillis = holdLeftMillis(holder);
        return holdMillis == 0 ? millis : Math.min(millis, holdMillis);
    }

    private void endOwnership(ModelHolder holder, LockEvent.Type type, LockEvent.Cause cause, String publisher) {
        ModelLock lock = holder.lock;
        ModelWaiter mover = mover(lock);
        boolean isMoved = mover != null
                && mover.session.online
                && (heir == null || heir.firstLock() != lock || heir.equals(mover))
                && switch (cause) {
                    case RELEASED, LOGOUT, OFFLINE -> true;
                    case REVOKED -> publisher.equals(holder.session.userId);
                    case REMOVED, MAX_HOLD, DEADLINE -> false;
                };
        if (!isMoved && (heir == null || heir.firstLock() != lock) && isOutlasted(holder, cause)) {
            leave(holder, type, cause, publisher);
            return;
        }
        boolean staysWithUser = heir != null && heir.session.userId.equals(holder.session.userId);
        boolean keepsTime = lock.isFixed || (staysWithUser && lock.maxHoldSeconds > 0);
        boolean hasTimeLeft = keepsTime && holdLeftMillis(holder) > 0;
        long leftMillis = hasTimer("warn", holder)
                ? leftMillis("warn", holder) + warningMillis(holder)
                : leftMillis("end", holder);
        if (isMoved) {
            movedGrants.put(holder, lastingTimers(holder));
        }
        remove(holder);
        publish(type, lock, holder.isLeft ? null : holder, publisher, holder.session.userId, cause);
        if (cause == LockEvent.Cause.DEADLINE) {
            queue(lock).stream()
                    .filter(waiter -> waiter.session.userId.equals(holder.session.userId))
                    .forEach(waiter -> rejectWaiter(waiter, Rejection.Cause.DEADLINE));
        } else if (hasTimeLeft) {
            cancelTimer("remainder", lock);
            setTimer(Math.max(0, leftMillis), "remainder", lock);
            lock.remainderOf = holder.session.userId;
        }
        if (!isMoved) {
            endMove(lock);
        }
        ownerGone(holder, cause);
    }

    private void leave(ModelHolder holder, LockEvent.Type type, LockEvent.Cause cause, String publisher) {
        reportGrant(holder, false);
        holder.isLeft = true;
        holder.withWaiters = false;
        cancelTimer("expire", holder);
        publish(type, holder.lock, holder, publisher, holder.session.userId, cause);
        ownersChanged(holder.lock);
        endMove(holder.lock);
        touch(holder.lock);
    }

    private static boolean asksForConversion(Request.AcquireLock request) {
        Request.TakeOverTerms takeOver = request.takeOver();
        return request.terms().lease() != null && takeOver != null && takeOver.isOwn() && takeOver.noticeSeconds() == 0;
    }

    /** Whether the lease of this request may take the lock from a session or a lease of its user. */
    private boolean isConverted(@Nullable ModelLock lock, ModelSession session, Request.AcquireLock request) {
        ModelHolder owner = owner(lock);
        return asksForConversion(request)
                && owner != null
                && !owner.isShared
                && !owner.isLeft
                && owner.session.userId.equals(session.userId)
                && (owner.lease == null || !request.terms().lease().takenBy().equals(session.userId))
                && (lock.takeOver == null || lock.takeOver.isOwn);
    }

    private void convertAll(List<ModelLock> wanted, ModelSession session, Request.AcquireLock request) {
        for (ModelLock lock : wanted) {
            if (isConverted(lock, session, request)) {
                ModelHolder owner = owner(lock);
                conversion = new Revocation(session.userId, request.takeOver().reason());
                sendLoss(owner, LockEvent.Cause.REVOKED);
                cancelTimer("keep", owner);
                owner.isForUser = true;
                leave(owner, LockEvent.Type.RELEASED, LockEvent.Cause.REVOKED, session.userId);
                conversion = null;
            }
        }
    }

    private void endLease(ModelHolder own, long seconds) {
        if (seconds == 0 || own.isShared || own.lock.takeOver != null) {
            release(own);
            return;
        }
        own.isLeft = true;
        own.lease = null;
        cancelTimer("lease", own);
        startHold(own, Math.min(holdMillis(own), Math.max(0, leftMillis("end", own))));
        restartKeep(own, new GrantTerms(false, 0, false, seconds, 0, null));
        leave(own, LockEvent.Type.RELEASED, LockEvent.Cause.LOGOUT, own.session.userId);
    }

    /** The wait that takes the lock over from another session of its own user. */
    private @Nullable ModelWaiter mover(ModelLock lock) {
        return lock.takeOver == null || !lock.takeOver.isOwn ? null : findWaiter(lock.takeOver.caller.session, lock);
    }

    private void endMove(ModelLock lock) {
        if (mover(lock) != null) {
            demote(mover(lock));
        }
    }

    private boolean isRefusedMove(ModelLock lock, ModelSession session, Request.@Nullable TakeOverTerms terms) {
        boolean isOwn = holdersOf(lock).stream()
                .filter(holder -> holder.lease == null)
                .anyMatch(holder -> !holder.isShared && !holder.isLeft && holder.session.userId.equals(session.userId));
        return terms != null && terms.isOwn() && (!isOwn || (lock.takeOver != null && !lock.takeOver.isOwn));
    }

    private void ownerGone(ModelHolder holder, LockEvent.Cause cause) {
        ModelLock lock = holder.lock;
        formerOwners.put(lock, new Lock.FormerOwner(holder.session.userId, cause));
        touch(lock);
        if (lock.isTemporary && owner(lock) == null) {
            setTimer(limits.sessionRetentionMillis(), "unused", lock);
        }
    }

    private boolean isUnused(ModelLock lock) {
        return lock.isTemporary && owner(lock) == null && queue(lock).isEmpty();
    }

    private void removeUnused(ModelLock lock) {
        forget(lock);
        publish(LockEvent.Type.REMOVED, lock, null, "", "", null);
    }

    private void forget(ModelLock lock) {
        locks.remove(lock);
        cancelTimer("unused", lock);
        cancelTimer("remainder", lock);
        removedTokens.merge(lock.channel, lock.lastToken, Math::max);
    }

    /** An acquire without {@code create} expects the lock to stay, unless it only continues its user's hold. */
    private void relyOn(ModelLock lock, ModelSession session, Request.AcquireLock command) {
        ModelHolder first = owner(lock);
        boolean isOfUser = first != null && first.session.userId.equals(session.userId);
        boolean continuesHold = findHolder(lock, session) != null
                || keptFor(lock, session, false) != null
                || (isOfUser && command.takeOver() != null && command.takeOver().isOwn());
        if (!command.newLock().create() && !command.newLock().keepsTemporary() && !continuesHold) {
            makeLasting(lock);
        }
    }

    private void makeLasting(ModelLock lock) {
        lock.isTemporary = false;
        cancelTimer("unused", lock);
    }

    /** Removes the locks of the channel that have been unused longest, if there are so many. */
    private boolean removeUnused(Request request, int count) {
        List<ModelLock> longestUnused = timers.stream()
                .filter(timer -> timer.kind.equals("unused"))
                .sorted(Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::serial))
                .map(timer -> (ModelLock) timer.subject)
                .filter(lock -> lock.channel.equals(request.channel()) && isUnused(lock))
                .filter(lock -> !request.lockNames().contains(lock.name))
                .limit(count)
                .toList();
        if (longestUnused.size() == count) {
            longestUnused.forEach(this::removeUnused);
        }
        return longestUnused.size() == count;
    }

    private void sendLoss(ModelHolder holder, LockEvent.Cause cause) {
        if (holder.isLeft) {
            return;
        }
        ModelSession session = holder.session;
        Effect.Loss loss = new Effect.Loss(
                holder.lock.channel,
                holder.lock.name,
                holder.fencingToken,
                cause,
                moment.utcMillis(),
                cause == LockEvent.Cause.REVOKED ? revocation(holder.lock) : null);
        sendOrKeep(session, new Effect.LockLost(session.gateway, session.id, loss));
        if (session.online) {
            session.addSentLoss(loss);
        }
    }

    /** In the order of the queue, each that is online and can have all its locks. */
    private void grantToWaiters(ModelLock lock) {
        queue(lock).stream().filter(this::canBegin).findFirst().ifPresent(waiter -> {
            grantTo(waiter, lock);
            grantToWaiters(lock);
        });
    }

    private boolean canBegin(ModelWaiter waiter) {
        return waiter.session.online
                && waiter.locks.stream().allMatch(each -> isAvailable(each, waiter.session, waiter.isShared()));
    }

    /** @param lock the one whose other waiters come next, null for none */
    private void grantTo(ModelWaiter waiter, @Nullable ModelLock lock) {
        remove(waiter);
        List<ModelHolder> granted = waiter.locks.stream()
                .map(each -> grant(each, waiter.session, waiter.terms, waiter.requestId))
                .toList();
        reply(waiter, granted(granted, !waiter.list.isEmpty(), waiter.sinceMonotonicMillis));
        for (ModelHolder holder : granted) {
            boolean isThis = holder.lock == lock;
            String user = waiter.session.userId;
            Lock.FormerOwner former = formerOwners.getOrDefault(holder.lock, Lock.FormerOwner.NONE);
            publish(LockEvent.Type.ACQUIRED, holder.lock, holder, user, former.userId(), former.cause());
            warn(holder);
            queueChanged(holder.lock);
            if (!isThis && waiter.isShared()) {
                locksToGrant.add(holder.lock);
            }
        }
    }

    /** Whether the first online waiter is the session's own, or asks for several locks, one of which belongs to the session. */
    private boolean isNext(ModelSession session, ModelLock lock) {
        return queue(lock).stream()
                .filter(waiter -> waiter.session.online)
                .limit(1)
                .allMatch(first -> first.session == session
                        || (!first.list.isEmpty()
                                && first.locks.stream()
                                        .anyMatch(each -> findHolder(each, session) != null
                                                && !hasRoom(each, first.isShared()))));
    }

    private void remove(ModelWaiter waiter) {
        waiters.remove(waiter);
        cancelTimer("timeout", new WaiterKey(waiter.session, waiter.requestId));
        cancelTimer("lapse", new WaiterKey(waiter.session, waiter.requestId));
        endTakeOver(waiter);
    }

    private void endTakeOver(ModelWaiter waiter) {
        ModelLock lock = waiter.firstLock();
        if (isTakingOver(waiter, lock)) {
            cancelTimer("notice", lock);
            lock.takeOver = null;
            holdersOf(lock).forEach(this::reportEnd);
        }
    }

    private static boolean isTakingOver(ModelWaiter waiter, ModelLock lock) {
        return lock.takeOver != null && lock.takeOver.caller.equals(new WaiterKey(waiter.session, waiter.requestId));
    }

    private void beginTakeOver(ModelWaiter waiter, Request.TakeOverTerms terms) {
        ModelLock lock = waiter.firstLock();
        long noticeMillis = Math.min(
                terms.noticeSeconds() * MILLIS_PER_SECOND,
                isTakingOver(waiter, lock) ? leftMillis("notice", lock) : Long.MAX_VALUE);
        ModelWaiter replacedMover = isTakingOver(waiter, lock) ? null : mover(lock);
        cancelTimer("notice", lock);
        lock.takeOver = new ModelTakeOver(
                new WaiterKey(waiter.session, waiter.requestId),
                new Revocation(waiter.session.userId, terms.reason()),
                terms.isOwn());
        if (replacedMover != null) {
            demote(replacedMover);
        }
        if (owner(lock) != null && noticeMillis > 0) {
            setTimer(noticeMillis, "notice", lock);
            holdersOf(lock).forEach(this::reportEnd);
        } else {
            touch(lock);
        }
    }

    /** The owners lose the lock when the notice is over and who takes it is there. */
    private void takeFromOwners(ModelLock lock) {
        ModelSession caller = lock.takeOver.caller.session;
        if (caller.online && !hasTimer("notice", lock)) {
            List<ModelHolder> owners = holdersOf(lock);
            owners.forEach(owner -> sendLoss(owner, LockEvent.Cause.REVOKED));
            owners.forEach(
                    owner -> endOwnership(owner, LockEvent.Type.RELEASED, LockEvent.Cause.REVOKED, caller.userId));
        }
    }

    private void rejectWaiter(ModelWaiter waiter, Rejection.Cause cause) {
        remove(waiter);
        ModelLock lock = waiter.locks.stream()
                .filter(each -> owner(each) != null)
                .findFirst()
                .orElse(waiter.firstLock());
        reply(
                waiter,
                rejectedReply(
                        Operation.ACQUIRE_LOCK,
                        lock.channel,
                        lock.name,
                        Rejection.Kind.NOT_ACQUIRED,
                        cause,
                        currentOwner(lock)));
        waiter.locks.forEach(this::queueChanged);
        waiter.locks.forEach(each -> touch(each));
    }

    /** The ttl runs while the owner is away, or out of the channel; it starts anew each time. */
    private void updateExpiryTimer(ModelHolder holder) {
        boolean wasAway = hasTimer("expire", holder);
        if (wasAway && holder.isOnline()) {
            cancelTimer("expire", holder);
            ownersChanged(holder.lock);
        } else if (!wasAway && !holder.isOnline()) {
            setTimer(holder.session.absenceMillis(holder.ttlSeconds, moment.monotonicMillis()), "expire", holder);
            ownersChanged(holder.lock);
        }
    }

    // Requests

    private interface Action {
        void run(ModelSession session);
    }

    @Override
    public void clientRequest(Command.ClientRequest client) {
        Request request = client.request();
        if (request instanceof JournalQuery) {
            return;
        }
        if (request instanceof Request.OfLease ofLease) {
            executeOnce(request, session -> onLease(session, ofLease));
            return;
        }
        switch (request.operation()) {
            case COMMIT_LOCK -> executeOnce(request, session -> commitLock(session, (Request.CommitLock) request));
            case SET_LOCK -> setLock((Request.SetLock) request);
            case ACQUIRE_LOCK -> acquireLock((Request.AcquireLock) request);
            case ASK_FOR_LOCK -> askForLock((Request.AskForLock) request);
            case CHANGE_WAIT -> changeWait((Request.ChangeWait) request);
            case CANCEL_ACQUIRE -> cancelAcquire((Request.CancelAcquire) request);
            case RELEASE_LOCK -> releaseLock((Request.ReleaseLock) request);
            case REVOKE_LOCK -> revokeLock((Request.RevokeLock) request);
            case REMOVE_LOCK -> removeLock((Request.RemoveLock) request);
            case GET_LOCK, GET_TICKET -> getLock((Request.GetLock) request);
            case SET_METADATA, UPDATE_METADATA, REMOVE_METADATA -> writeMetadata((Request.WriteMetadata) request);
            case GET_METADATA -> getMetadata((Request.GetMetadata) request);
            case SUBSCRIBE -> subscribe((Request.Subscribe) request);
            case UNSUBSCRIBE -> unsubscribe((Request.Unsubscribe) request);
            case LOGIN, LOGOUT, RENEW_TOKEN, PING, HEARTBEAT ->
                throw new IllegalArgumentException(request.operation() + " concerns no channel");
        }
    }

    private Caller caller() {
        return ((Command.ClientRequest) command).caller();
    }

    private void executeCall(Command.ClientRequest client, Call call, Action action) {
        ModelSession known = findSession(caller().sessionId());
        ModelCall finished = findCall(caller().sessionId());
        ModelSession here = new ModelSession();
        here.id = caller().sessionId();
        here.userId = call.userId();
        here.gateway = call.gateway();
        here.online = true;
        long id = caller().requestId();
        Request request = client.request();
        Rejection.Cause noRoom = adds(request, here) ? budget.refusalOf(authorOf(request, here)) : null;
        if (client.isReadOnly()) {
            action.run(here);
        } else if (finished != null ? finished.requestId != id : known != null && known.callRequestId != id) {
            sendReply(here, id, new StampedReply(moment.utcMillis(), reusedIdReply(request)));
        } else if (!waitersOf(known).isEmpty()) {
            beginAttempt(known, call);
        } else if (finished != null || known != null) {
            sendReply(here, id, new StampedReply(moment.utcMillis(), repeated(request, finished, known)));
        } else if (isBlocked(call) || isTakerBanned(request)) {
            reject(here, request, Rejection.Kind.FORBIDDEN, null, null);
        } else if (noRoom != null) {
            reject(here, request, Rejection.Kind.FAILED, noRoom, null);
        } else {
            here.epoch = caller().epoch();
            here.callRequestId = id;
            here.callRetentionMillis = call.retentionMillis();
            sessions.add(here);
            action.run(here);
        }
        cachedReplies.removeIf(each -> each.session == here);
    }

    private boolean isBlocked(Call call) {
        return blocks.stream()
                .filter(block -> block.userId().equals(call.userId())
                        && block.tokens() != null
                        && block.endMillis() > moment.utcMillis())
                .anyMatch(block -> block.stampMillis() > call.blockStampMillis()
                        || block.tokens().allUntilMillis() > moment.utcMillis());
    }

    private boolean isTakerBanned(Request request) {
        return request instanceof Request.AcquireLock acquire
                && isBlocked(new Call(acquire.terms().lease().takenBy(), "", 1, Long.MAX_VALUE));
    }

    private void beginAttempt(ModelSession session, Call call) {
        boolean wasAway = !session.online;
        if (!wasAway && session.epoch != caller().epoch()) {
            session.otherAttempts.removeIf(other -> other.epoch() == caller().epoch());
            session.otherAttempts.add(new Call.Attempt(session.gateway, session.epoch));
        }
        session.online = true;
        session.epoch = caller().epoch();
        session.gateway = call.gateway();
        session.callRetentionMillis = call.retentionMillis();
        if (wasAway) {
            resumeWaits(session);
        }
    }

    /** The retry of a request that got or extended a lease learns whether the lease still holds. */
    private Reply repeated(Request request, @Nullable ModelCall finished, @Nullable ModelSession session) {
        if (finished != null && finished.reply != null && !(finished.reply instanceof Lease.View)) {
            return finished.reply;
        }
        List<ModelHolder> grants = request instanceof Request.OfLease named
                ? holdersOfLease(request.channel(), named.leaseId())
                : holdersOf(session);
        return !grants.isEmpty() && grants.size() == grants.get(0).lease.lockCount()
                ? leaseView(grants)
                : leaseGone(request, grants);
    }

    /** It names a lease that still has locks, and says if one was committed. */
    private Reply leaseGone(Request request, List<ModelHolder> grants) {
        boolean isCommitted = finishedCalls.stream()
                .filter(call -> call.isCommitted && !isOver(call))
                .anyMatch(call -> request instanceof Request.OfLease named
                        ? call.lease.equals(new ModelLease(request.channel(), named.leaseId()))
                        : call.id.equals(caller().sessionId()));
        Rejection.Detail detail = isCommitted
                ? new Rejection.Detail(Rejection.Cause.COMMITTED, null, null)
                : grants.isEmpty()
                        ? null
                        : new Rejection.Detail(
                                null, null, null, grants.get(0).lease.id());
        return Reply.Rejected.of(request, new Rejection(Rejection.Kind.NOT_OWNER, "", detail));
    }

    private List<ModelHolder> holdersOfLease(ChannelKey channel, String leaseId) {
        return holders.stream()
                .filter(holder -> holder.lease != null && holder.lease.id().equals(leaseId))
                .filter(holder -> holder.lock.channel.equals(channel))
                .toList();
    }

    private Reply leaseView(List<ModelHolder> grants) {
        ModelHolder first = grants.get(0);
        return new Lease.View(
                first.lock.channel,
                first.session.userId,
                first.lease,
                moment.utcMillis()
                        + grants.stream().mapToLong(this::endsInMillis).min().orElseThrow(),
                grants.stream()
                        .map(each -> new Lease.Member(each.lock.name, each.fencingToken))
                        .toList());
    }

    private void onLease(ModelSession session, Request.OfLease request) {
        List<ModelHolder> grants = holdersOfLease(request.channel(), request.leaseId());
        boolean isIntact =
                !grants.isEmpty() && grants.size() == grants.get(0).lease.lockCount();
        if (request instanceof Lease.Get && !grants.isEmpty()) {
            reply(session, request, leaseView(grants));
        } else if (request instanceof Lease.End end && !grants.isEmpty()) {
            reply(session, request, new Reply.LocksReleased(request.channel()));
            grants.forEach(own -> endLease(own, end.keepSeconds()));
        } else if (request instanceof Lease.Extend extend && isIntact) {
            extendLease(session, extend, grants);
        } else if (request instanceof Lease.Finish && isIntact) {
            commit(session, request, grants);
            committed = holders.contains(grants.get(0)) ? null : grants.get(0).session;
        } else {
            reply(session, request, leaseGone(request, grants));
        }
    }

    private void release(ModelHolder own) {
        endOwnership(own, LockEvent.Type.RELEASED, LockEvent.Cause.RELEASED, own.session.userId);
    }

    private void extendLease(ModelSession session, Lease.Extend extend, List<ModelHolder> grants) {
        List<ModelHolder> tooShort = grants.stream()
                .filter(own -> leaseLeftMillis(own) < extend.seconds() * MILLIS_PER_SECOND)
                .toList();
        ModelLock limited = first(
                tooShort.stream()
                        .filter(own -> hasTimer("end", own) && leftMillis("end", own) <= leftMillis("lease", own))
                        .map(own -> own.lock)
                        .toList(),
                lock -> !isRenewable(lock));
        if (limited != null) {
            reject(session, extend, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.DEADLINE, currentOwner(limited));
            return;
        }
        for (ModelHolder own : tooShort) {
            long endMillis = moment.monotonicMillis() + leaseMillis(extend.seconds() * MILLIS_PER_SECOND);
            timers.replaceAll(timer -> timer.subject == own && timer.kind.equals("lease") && timer.dueMillis < endMillis
                    ? new Timer(endMillis, timer.serial, timer.kind, own)
                    : timer);
            if (isRenewable(own.lock)) {
                startHold(own, Math.max(holdMillis(own), leftMillis("end", own)));
            }
        }
        reply(session, extend, leaseView(grants));
    }

    private boolean isRenewable(ModelLock lock) {
        return !lock.isFixed && firstOnline(lock) == null;
    }

    private long leaseLeftMillis(ModelHolder own) {
        return Math.min(leftMillis("lease", own), hasTimer("end", own) ? leftMillis("end", own) : Long.MAX_VALUE);
    }

    private void commitLock(ModelSession session, Request.CommitLock request) {
        List<ModelHolder> grants = new ArrayList<>();
        for (String name : request.hasList() ? request.lockNames() : List.of(request.lockName())) {
            ModelLock lock = findLock(request.channel(), name);
            ModelHolder own = findHolder(lock, session);
            if (lock == null) {
                rejectFor(
                        new ModelLock(request.channel(), name, 0), session, request, Rejection.Kind.NO_SUCH_LOCK, null);
                return;
            } else if (own == null || (request.fencingToken() != 0 && request.fencingToken() != own.fencingToken)) {
                rejectFor(lock, session, request, Rejection.Kind.NOT_OWNER, null);
                return;
            }
            grants.add(own);
        }
        commit(session, request, grants);
    }

    private void commit(ModelSession session, Request request, List<ModelHolder> grants) {
        ModelLock shared = first(grants.stream().map(own -> own.lock).toList(), lock -> owner(lock).isShared);
        if (shared != null) {
            rejectFor(shared, session, request, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.OTHER_MODE);
            return;
        }
        ChannelKey channel = request.channel();
        String author = grants.get(0).session.userId;
        Reply reply = storage.write(request.commit().toWrite(channel), true, true, author, moment.utcMillis());
        if (reply.rejection() != null) {
            reply(session, request, Reply.Rejected.of(request, reply.rejection()));
            return;
        }
        reply(session, request, reply);
        if (storage.wasChanged()) {
            effects.add(new Effect.StorageEventPublished(storage.event(channel, false, author, moment.utcMillis())));
        }
        grants.forEach(request.commit().removes() ? own -> remove(own.lock, author, () -> {}) : this::release);
    }

    private void executeOnce(Request request, Action action) {
        if (command instanceof Command.ClientRequest client && client.call() != null) {
            executeCall(client, client.call(), action);
            return;
        }
        ModelSession session = findSession(caller().sessionId());
        if (session == null || !session.online || session.epoch != caller().epoch()) {
            effects.add(new Effect.SessionNotOnline(
                    caller(), session == null ? 0 : session.epoch, session == null ? "" : session.gateway));
            return;
        }
        long id = caller().requestId();
        CachedReply cachedReply = cachedRepliesOf(session).stream()
                .filter(candidate ->
                        candidate.requestId == id && !isMarker(candidate) && isDeduplicated(request.operation()))
                .findFirst()
                .orElse(null);
        ModelWaiter pending = findWaiter(session, id);
        if (isDeduplicated(request.operation())
                && pending == null
                && isForgotten(session, id)
                && !releasesPresentGrant(request, session)) {
            sendReply(session, id, replyAfterDrop(request, session));
        } else if (cachedReply != null
                && isRetry(request, cachedReply.operation, cachedReply.channel, cachedReply.lockName)) {
            sendReply(session, id, cachedReply.stampedReply);
        } else if (cachedReply != null || (pending != null && !isRetry(request, pending))) {
            sendReply(session, id, new StampedReply(moment.utcMillis(), reusedIdReply(request)));
        } else if (budget.refusalOf(authorOf(request, session)) != null && adds(request, session)) {
            reject(session, request, Rejection.Kind.FAILED, budget.refusalOf(authorOf(request, session)), null);
        } else {
            ModelHolder own = findHolder(findLock(request.channel(), request.lockName()), session);
            if (own != null && request instanceof Request.ReleaseLock) {
                own.answeredIds.add(id);
            }
            action.run(session);
        }
    }

    private static String authorOf(Request request, ModelSession session) {
        return request instanceof Request.WriteMetadata write
                        && !write.guard().ticketUserId().isEmpty()
                ? write.guard().ticketUserId()
                : session.userId;
    }

    private boolean adds(Request request, ModelSession session) {
        if (request.commit() != null) {
            return OracleBudget.grows(
                    storage.items(request.channel()), request.commit().items(), session.userId);
        }
        ModelLock lock = findLock(request.channel(), request.lockName());
        ModelWaiter waiter = lock == null ? null : findWaiter(session, lock);
        boolean hasReason =
                request.takeOver() != null && !request.takeOver().reason().isEmpty();
        if (request instanceof Request.WriteMetadata write) {
            return write.operation() != Operation.REMOVE_METADATA
                    && OracleBudget.grows(storage.items(write.channel()), write.items(), authorOf(request, session));
        } else if (request instanceof Request.AskForLock ask) {
            return waiter != null && ask.message().length() > waiter.message.length();
        } else if (request instanceof Request.AcquireLock acquire && lock != null) {
            ModelHolder present = findHolder(lock, session);
            if (present == null && !acquire.hasList()) {
                boolean isMove =
                        acquire.takeOver() != null && acquire.takeOver().isOwn() && !hasReason && lock.takeOver == null;
                present = isMove
                        ? owner(lock)
                        : keptFor(lock, session, acquire.terms().isShared());
            }
            int noteLength =
                    Objects.requireNonNullElse(acquire.terms().note(), "").length();
            return waiter == null && (present == null || noteLength > (acquire.hasList() ? 0 : present.note.length()));
        }
        return request instanceof Request.ChangeWait
                ? waiter != null && hasReason
                : lock == null && (request instanceof Request.SetLock || request instanceof Request.AcquireLock);
    }

    /** The table has dropped replies for room. It may only drop the oldest of a session, and must leave a marker that covers them. */
    void keepOnly(String sessionId, List<Snapshot.CachedReply> kept) {
        ModelSession session = findSession(sessionId);
        List<CachedReply> known = cachedRepliesOf(session);
        Snapshot.CachedReply marker = !kept.isEmpty() && kept.get(0).isForgotten() ? kept.get(0) : null;
        List<CachedReply> dropped = known.subList(0, known.size() - kept.size() + (marker == null ? 0 : 1));
        for (CachedReply each : dropped) {
            ModelHolder own = findHolder(findLock(each.channel, each.lockName), session);
            if (own != null && own.acquireId == each.requestId) {
                own.droppedReply = each;
            }
        }
        cachedReplies.removeAll(dropped);
        if (marker != null) {
            if (dropped.stream().anyMatch(each -> each.requestId > marker.requestId())) {
                throw new IllegalStateException(marker + " does not cover " + dropped);
            }
            cachedReplies.add(
                    0,
                    new CachedReply(
                            session,
                            marker.requestId(),
                            marker.operation(),
                            marker.stampedReply().reply().channel(),
                            "",
                            marker.repliedAtMillis(),
                            marker.stampedReply()));
        }
    }

    private boolean isForgotten(ModelSession session, long id) {
        List<CachedReply> known = cachedRepliesOf(session);
        return !known.isEmpty()
                && isMarker(known.get(0))
                && moment.monotonicMillis() - known.get(0).repliedAtMillis <= limits.replyRetentionMillis()
                && id <= known.get(0).requestId
                && known.stream().skip(1).noneMatch(each -> each.requestId == id);
    }

    private static boolean isMarker(CachedReply cached) {
        Rejection rejection = cached.stampedReply.reply().rejection();
        return rejection != null && rejection.kind() == Rejection.Kind.OUTCOME_UNKNOWN;
    }

    private boolean releasesPresentGrant(Request request, ModelSession session) {
        ModelHolder own = findHolder(findLock(request.channel(), request.lockName()), session);
        return own != null
                && request instanceof Request.ReleaseLock release
                && own.answeredIds.stream().allMatch(id -> id < caller().requestId())
                && (release.fencingToken() == own.fencingToken || release.acquireId() >= own.acquireId);
    }

    private StampedReply replyAfterDrop(Request request, ModelSession session) {
        ModelHolder own = findHolder(findLock(request.channel(), request.lockName()), session);
        CachedReply dropped = own == null || !(request instanceof Request.AcquireLock) ? null : own.droppedReply;
        return dropped != null && dropped.requestId == own.acquireId && dropped.requestId == caller().requestId()
                ? dropped.stampedReply
                : unknownOutcome(request.operation(), request.channel(), request.lockName());
    }

    private StampedReply unknownOutcome(Operation operation, ChannelKey channel, String lockName) {
        return new StampedReply(
                moment.utcMillis(),
                rejectedReply(operation, channel, lockName, Rejection.Kind.OUTCOME_UNKNOWN, null, null));
    }

    private static boolean isRetry(Request request, Operation operation, ChannelKey channel, String lock) {
        return request.operation() == operation
                && request.channel().equals(channel)
                && (request.lockName().equals(lock) || request.lockNames().contains(lock));
    }

    private static boolean isRetry(Request request, ModelWaiter pending) {
        ModelLock lock = pending.firstLock();
        return request.lockName().equals(lock.name)
                && (request.lockNames().equals(pending.list)
                        || (request.lockNames().isEmpty() && pending.locks.size() == 1))
                && isRetry(request, Operation.ACQUIRE_LOCK, lock.channel, lock.name);
    }

    private static Reply reusedIdReply(Request request) {
        return rejectedReply(
                request.operation(), request.channel(), request.lockName(), Rejection.Kind.ID_REUSED, null, null);
    }

    /** A new lock, or null when the request was refused. */
    private @Nullable ModelLock createLock(ModelSession session, Request request, long ttl) {
        long removedToken = removedTokens.getOrDefault(request.channel(), 0L);
        boolean isNewChannel = !nonEmptyChannels.contains(request.channel());
        if (isNewChannel && nonEmptyChannels.size() >= limits.channelsMax()) {
            reject(session, request, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_CHANNELS, null);
            return null;
        }
        int excess = locksIn(request.channel()).size() + 1 - limits.locksPerChannelMax();
        if (excess > 0 && !removeUnused(request, excess)) {
            reject(session, request, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_LOCKS, null);
            return null;
        }
        markNonEmpty(request.channel());
        ModelLock lock = new ModelLock(request.channel(), request.lockName(), ttlSeconds(ttl));
        lock.lastToken = removedToken;
        locks.add(lock);
        return lock;
    }

    private int ttlSeconds(long requested) {
        long seconds = requested == 0 ? limits.ttlDefaultSeconds() : requested;
        return (int) Math.min(Math.max(seconds, limits.ttlMinSeconds()), limits.ttlMaxSeconds());
    }

    /** An owner that is offline, and comes to have more time, has it at once. */
    private void changeTtl(ModelLock lock, int ttlSeconds) {
        lock.ttlSeconds = ttlSeconds;
        for (ModelHolder holder : holdersOf(lock)) {
            long addedMillis = (ttlSeconds - holder.ttlSeconds) * MILLIS_PER_SECOND;
            if (addedMillis > 0) {
                holder.ttlSeconds = ttlSeconds;
                timers.replaceAll(timer -> timer.kind.equals("expire") && timer.subject == holder
                        ? new Timer(timer.dueMillis + addedMillis, timer.serial, timer.kind, timer.subject)
                        : timer);
            }
        }
    }

    private void setLock(Request.SetLock command) {
        executeOnce(command, session -> {
            ModelLock lock = findLock(command.channel(), command.lockName());
            if (lock != null && !command.isTemporary()) {
                makeLasting(lock);
            }
            if (lock != null && command.updateExisting() && command.ttlSeconds() != 0) {
                changeTtl(lock, ttlSeconds(command.ttlSeconds()));
            }
            if (lock != null && !command.keepExisting() && !command.updateExisting()) {
                reject(session, command, Rejection.Kind.LOCK_EXISTS, null, null);
                return;
            }
            boolean isNew = lock == null;
            lock = isNew ? createLock(session, command, command.ttlSeconds()) : lock;
            if (lock != null && isNew && command.isTemporary()) {
                lock.isTemporary = true;
                setTimer(limits.sessionRetentionMillis(), "unused", lock);
            }
            if (lock != null && (isNew || command.updateExisting())) {
                lock.isFixed = command.fixedHold() == 0 ? lock.isFixed : command.fixedHold() > 0;
                if (!lock.isFixed || command.maxHoldSeconds() != 0) {
                    cancelTimer("remainder", lock);
                }
            }
            if (lock != null && command.maxHoldSeconds() != 0 && (isNew || command.updateExisting())) {
                lock.maxHoldSeconds = Math.max(0, command.maxHoldSeconds());
                for (ModelHolder holder : holdersOf(lock)) {
                    if (holder.lease != null) {
                        startHold(holder, Math.max(holdMillis(holder), leaseLeftMillis(holder)));
                        continue;
                    }
                    boolean hadEnd = holdLeftMillis(holder) > 0;
                    restartHold(holder);
                    if (hadEnd || holdLeftMillis(holder) > 0) {
                        reportEnd(holder);
                    }
                }
            }
            if (lock != null && command.maxHolders() != 0 && (isNew || command.updateExisting())) {
                lock.maxHolders = Math.max(0, command.maxHolders());
            }
            if (lock != null) {
                reply(session, command, new Reply.LockSet(lock.channel, lock.name, lock.ttlSeconds));
            }
            if (lock != null && (isNew || command.updateExisting())) {
                publish(LockEvent.Type.SET, lock, null, session.userId, null, null);
                touch(lock);
            }
        });
    }

    private void acquireLock(Request.AcquireLock command) {
        executeOnce(command, session -> {
            ModelWaiter pending = findWaiter(session, caller().requestId());
            if (pending != null) {
                resumeWait(pending, command);
                return;
            }
            if (!command.lockNames().isEmpty()) {
                acquireList(session, command);
                return;
            }
            ModelLock lock = findLock(command.channel(), command.lockName());
            ModelWaiter waiter = lock == null ? null : findWaiter(session, lock);
            if (waiter != null) {
                reject(session, command, Rejection.Kind.ALREADY_WAITING, null, null);
            } else if (lock == null && !command.newLock().create()) {
                reject(session, command, Rejection.Kind.NO_SUCH_LOCK, null, null);
            } else if (findHolder(lock, session) == null
                    && (lock == null || keptFor(lock, session, false) == null)
                    && !isConverted(lock, session, command)
                    && countLocksOfUser(session.userId) >= limits.locksPerUserMax()) {
                reject(session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_HELD, null);
            } else if (lock != null && findHolder(lock, session) == null && crowdsHolders(lock, session, command)) {
                reject(session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_PLACES, null);
            } else if (findHolder(lock, session) == null && isOverLocksMax(session, command)) {
                reject(session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_IN_CHANNEL, null);
            } else if (lock == null) {
                ModelLock created =
                        createLock(session, command, command.newLock().ttlSeconds());
                if (created != null) {
                    created.isTemporary = true;
                    created.maxHolders = command.newLock().maxHolders();
                    publish(LockEvent.Type.SET, created, null, session.userId, null, null);
                    acquire(session, created, command);
                }
            } else {
                relyOn(lock, session, command);
                acquire(session, lock, command);
            }
        });
    }

    private void acquire(ModelSession session, ModelLock lock, Request.AcquireLock command) {
        boolean isNext = queue(lock).stream().noneMatch(waiter -> waiter.session.online);
        ModelHolder own = findHolder(lock, session);
        if (own != null && own.isShared != command.terms().isShared()) {
            reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.OTHER_MODE, currentOwner(lock));
        } else if (own != null) {
            noteWithWaiters(own, command);
            if (isNext && !lock.isFixed && !command.terms().keepsTimes()) {
                own.maxHoldSeconds =
                        command.terms().maxHoldSeconds() > 0 ? command.terms().maxHoldSeconds() : own.maxHoldSeconds;
                restartHold(own);
                restartKeep(own, command.terms());
            }
            reply(
                    session,
                    command,
                    new Reply.Granted(
                            lock.channel,
                            lock.name,
                            session.userId,
                            own.ttlSeconds,
                            own.fencingToken,
                            0,
                            !isNext,
                            keptMillis(own),
                            own.mode(),
                            endsInMillis(own),
                            own.previousToken,
                            lock.isFixed));
        } else if (isAvailable(lock, session, command.terms().isShared()) || isConverted(lock, session, command)) {
            convertAll(List.of(lock), session, command);
            ModelHolder holder = grant(lock, session, command.terms(), caller().requestId());
            reply(session, command, granted(List.of(holder), false, moment.monotonicMillis()));
            publish(LockEvent.Type.ACQUIRED, lock, holder, session.userId, null, null);
            warn(holder);
        } else if (isRefusedMove(lock, session, command.takeOver())) {
            reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.BUSY, currentOwner(lock));
        } else if (command.takeOver() != null && command.takeOver().noticeSeconds() == 0) {
            beginWait(session, List.of(lock), command);
        } else if (!command.waiting().retry()) {
            reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.BUSY, currentOwner(lock));
        } else if (queue(lock).size() >= limits.waitersPerLockMax()) {
            reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.QUEUE_FULL, currentOwner(lock));
        } else if (countWaitersOfUser(session.userId) >= limits.waitersPerUserMax()) {
            reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.TOO_MANY_WAITS, currentOwner(lock));
        } else if (crowdsQueue(lock, session)) {
            rejectFor(lock, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.TOO_MANY_PLACES);
        } else {
            beginWait(session, List.of(lock), command);
        }
    }

    /** An owner can ask later to be told who waits. */
    private void noteWithWaiters(ModelHolder own, Request.AcquireLock command) {
        own.acquireId = Math.max(own.acquireId, caller().requestId());
        boolean hasOtherProfile = !Objects.equals(own.profile, command.terms().profile());
        own.profile = command.terms().profile();
        String formerNote = own.note;
        own.note = command.terms().note() == null ? own.note : command.terms().note();
        if (command.terms().withWaiters() && !own.withWaiters) {
            own.withWaiters = true;
            queueChanged(own.lock);
        } else if (hasOtherProfile || !own.note.equals(formerNote)) {
            ownersChanged(own.lock);
        }
    }

    private void beginWait(ModelSession session, List<ModelLock> wanted, Request.AcquireLock command) {
        long id = caller().requestId();
        ModelWaiter waiter = new ModelWaiter(
                session,
                wanted,
                command.lockNames(),
                id,
                moment.utcMillis(),
                moment.monotonicMillis(),
                command.waiting().withPosition(),
                command.terms(),
                "",
                command.takeOver() == null ? 0 : ++lastTakeOverSerial);
        waiters.add(waiter);
        if (command.waiting().timeoutMillis() > 0) {
            setTimer(command.waiting().timeoutMillis(), "timeout", new WaiterKey(session, id));
        }
        reportPositions(waiter);
        if (command.takeOver() != null) {
            beginTakeOver(waiter, command.takeOver());
        }
    }

    /** All locks or none. What is wrong with one of them is reported with its name. */
    private void acquireList(ModelSession session, Request.AcquireLock command) {
        List<ModelLock> wanted = new ArrayList<>();
        for (String name : command.lockNames()) {
            ModelLock known = findLock(command.channel(), name);
            ModelLock added = new ModelLock(
                    command.channel(), name, ttlSeconds(command.newLock().ttlSeconds()));
            added.isTemporary = true;
            added.lastToken = removedTokens.getOrDefault(command.channel(), 0L);
            added.maxHolders = command.newLock().maxHolders();
            wanted.add(known == null ? added : known);
        }
        ModelLock awaited = first(wanted, lock -> findWaiter(session, lock) != null);
        ModelLock missing = first(
                wanted, lock -> !locks.contains(lock) && !command.newLock().create());
        List<ModelHolder> owned = wanted.stream()
                .map(lock -> findHolder(lock, session))
                .filter(Objects::nonNull)
                .toList();
        long added = wanted.stream()
                .filter(lock -> !isConverted(lock, session, command))
                .filter(lock -> !asksForConversion(command) || keptFor(lock, session, false) == null)
                .count();
        if (awaited != null) {
            rejectFor(awaited, session, command, Rejection.Kind.ALREADY_WAITING, null);
        } else if (missing != null) {
            rejectFor(missing, session, command, Rejection.Kind.NO_SUCH_LOCK, null);
        } else if (!owned.isEmpty()) {
            acquireOwnList(session, wanted, owned, command);
        } else if (added > 0 && countLocksOfUser(session.userId) + added > limits.locksPerUserMax()) {
            rejectFor(wanted.get(0), session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_HELD);
        } else if (first(wanted, lock -> crowdsHolders(lock, session, command)) != null) {
            rejectFor(wanted.get(0), session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_PLACES);
        } else if (isOverLocksMax(session, command)) {
            rejectFor(wanted.get(0), session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_IN_CHANNEL);
        } else {
            acquireOrWait(session, wanted, command);
        }
    }

    private static @Nullable ModelLock first(List<ModelLock> locks, Predicate<ModelLock> condition) {
        return locks.stream().filter(condition).findFirst().orElse(null);
    }

    private void acquireOwnList(
            ModelSession session, List<ModelLock> wanted, List<ModelHolder> owned, Request.AcquireLock command) {
        ModelHolder otherMode = owned.stream()
                .filter(holder -> holder.isShared != command.terms().isShared())
                .findFirst()
                .orElse(null);
        if (otherMode != null) {
            rejectFor(otherMode.lock, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.OTHER_MODE);
        } else if (owned.size() < wanted.size()) {
            ModelLock other = first(wanted, lock -> findHolder(lock, session) == null);
            rejectFor(other, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.PARTLY_OWNED);
        } else {
            for (ModelHolder own : owned) {
                noteWithWaiters(own, command);
                if (firstOnline(own.lock) == null
                        && !own.lock.isFixed
                        && !command.terms().keepsTimes()) {
                    own.maxHoldSeconds = command.terms().maxHoldSeconds() > 0
                            ? command.terms().maxHoldSeconds()
                            : own.maxHoldSeconds;
                    restartHold(own);
                    restartKeep(own, command.terms());
                }
            }
            reply(session, command, granted(owned, true, moment.monotonicMillis()));
        }
    }

    private void acquireOrWait(ModelSession session, List<ModelLock> wanted, Request.AcquireLock command) {
        ModelLock busy = first(
                wanted,
                lock -> !isAvailable(lock, session, command.terms().isShared())
                        && !isConverted(lock, session, command));
        ModelLock full = first(wanted, lock -> queue(lock).size() >= limits.waitersPerLockMax());
        if (busy != null && (!command.waiting().retry() || asksForConversion(command))) {
            rejectFor(busy, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.BUSY);
        } else if (busy != null && full != null) {
            rejectFor(full, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.QUEUE_FULL);
        } else if (busy != null && countWaitersOfUser(session.userId) + wanted.size() > limits.waitersPerUserMax()) {
            rejectFor(busy, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.TOO_MANY_WAITS);
        } else if (busy != null && first(wanted, lock -> crowdsQueue(lock, session)) != null) {
            rejectFor(
                    first(wanted, lock -> crowdsQueue(lock, session)),
                    session,
                    command,
                    Rejection.Kind.NOT_ACQUIRED,
                    Rejection.Cause.TOO_MANY_PLACES);
        } else if (addMissing(session, wanted, command)) {
            if (busy == null) {
                convertAll(wanted, session, command);
                List<ModelHolder> granted = wanted.stream()
                        .map(lock -> grant(lock, session, command.terms(), caller().requestId()))
                        .toList();
                reply(session, command, granted(granted, true, moment.monotonicMillis()));
                for (ModelHolder holder : granted) {
                    publish(LockEvent.Type.ACQUIRED, holder.lock, holder, session.userId, null, null);
                    warn(holder);
                }
            } else {
                beginWait(session, wanted, command);
            }
            for (ModelLock lock : wanted) {
                if (lock.isTemporary && owner(lock) == null && !hasTimer("unused", lock)) {
                    setTimer(limits.sessionRetentionMillis(), "unused", lock);
                }
            }
        }
    }

    private boolean addMissing(ModelSession session, List<ModelLock> wanted, Request.AcquireLock command) {
        wanted.forEach(lock -> relyOn(lock, session, command));
        List<ModelLock> missing =
                wanted.stream().filter(lock -> !locks.contains(lock)).toList();
        if (missing.isEmpty()) {
            return true;
        }
        boolean isNewChannel = !nonEmptyChannels.contains(command.channel());
        if (isNewChannel && nonEmptyChannels.size() >= limits.channelsMax()) {
            reject(session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_CHANNELS, null);
            return false;
        }
        int excess = locksIn(command.channel()).size() + missing.size() - limits.locksPerChannelMax();
        if (excess > 0 && !removeUnused(command, excess)) {
            reject(session, command, Rejection.Kind.FAILED, Rejection.Cause.TOO_MANY_LOCKS, null);
            return false;
        }
        markNonEmpty(command.channel());
        locks.addAll(missing);
        missing.forEach(lock -> publish(LockEvent.Type.SET, lock, null, session.userId, null, null));
        return true;
    }

    private void rejectFor(
            ModelLock lock,
            ModelSession session,
            Request request,
            Rejection.Kind kind,
            Rejection.@Nullable Cause cause) {
        boolean isBusy = kind == Rejection.Kind.NOT_ACQUIRED || kind == Rejection.Kind.NOT_OWNER;
        Rejection.CurrentOwner owner = isBusy ? currentOwner(lock) : null;
        reply(session, request, rejectedReply(request.operation(), request.channel(), lock.name, kind, cause, owner));
    }

    private boolean crowdsQueue(ModelLock lock, ModelSession session) {
        return crowds(queue(lock).stream().map(ModelWaiter::session).toList(), limits.waitersPerLockMax(), session);
    }

    private boolean crowdsHolders(ModelLock lock, ModelSession session, Request.AcquireLock command) {
        List<ModelSession> places = Stream.concat(
                        holdersOf(lock).stream().map(holder -> holder.session),
                        queue(lock).stream().map(ModelWaiter::session))
                .toList();
        return command.terms().isShared()
                && lock.maxHolders > limits.placesPerUserMax()
                && crowds(places, lock.maxHolders, session);
    }

    private boolean crowds(List<ModelSession> places, long placesMax, ModelSession session) {
        long own = places.stream()
                .filter(each -> each.userId.equals(session.userId))
                .count();
        return limits.placesPerUserMax() > 0 && own >= limits.placesPerUserMax() && 2L * places.size() >= placesMax;
    }

    private long countLocksOfUser(String userId) {
        return holders.stream()
                .filter(holder -> holder.session.userId.equals(userId))
                .count();
    }

    /** Whether the user would have, or wait for, more locks of the channel than the login token allows. */
    private boolean isOverLocksMax(ModelSession session, Request.AcquireLock command) {
        Stream<ModelLock> owned = holders.stream()
                .filter(holder -> holder.session.userId.equals(session.userId))
                .map(holder -> holder.lock);
        Stream<ModelLock> awaited = waiters.stream()
                .filter(waiter -> waiter.session.userId.equals(session.userId))
                .flatMap(waiter -> waiter.locks.stream());
        Stream<String> requested =
                command.lockNames().isEmpty() ? Stream.of(command.lockName()) : command.lockNames().stream();
        long count = Stream.concat(
                        requested,
                        Stream.concat(owned, awaited)
                                .filter(lock -> lock.channel.equals(command.channel()))
                                .map(lock -> lock.name))
                .distinct()
                .count();
        return command.locksMax() > 0 && count > command.locksMax();
    }

    private long countWaitersOfUser(String userId) {
        return waiters.stream()
                .filter(waiter -> waiter.session.userId.equals(userId))
                .mapToInt(waiter -> waiter.locks.size())
                .sum();
    }

    private void resumeWait(ModelWaiter waiter, Request.AcquireLock command) {
        ModelWaiter resumed = waiter.with(
                waiter.withPosition || command.waiting().withPosition(), waiter.sinceMonotonicMillis, waiter.message);
        waiters.set(waiters.indexOf(waiter), resumed);
        reportPositions(resumed);
    }

    private void reportPositions(ModelWaiter waiter) {
        for (ModelLock lock : waiter.locks) {
            if (waiter.withPosition) {
                effects.add(new Effect.PositionReported(position(waiter, lock)));
            }
            queueChanged(lock);
        }
    }

    private QueueView.WaiterPosition position(ModelWaiter waiter, ModelLock lock) {
        List<ModelWaiter> queue = queue(lock);
        return new QueueView.WaiterPosition(
                waiter.session.gateway,
                waiter.session.id,
                waiter.session.epoch,
                waiter.requestId,
                lock.channel,
                lock.name,
                queue.indexOf(waiter) + 1,
                queue.size(),
                0);
    }

    private interface LockAction {
        void run(ModelSession session, ModelLock lock);
    }

    private void withLock(Request request, LockAction action) {
        executeOnce(request, session -> {
            ModelLock lock = findLock(request.channel(), request.lockName());
            if (lock == null) {
                reject(session, request, Rejection.Kind.NO_SUCH_LOCK, null, null);
            } else {
                action.run(session, lock);
            }
        });
    }

    private void askForLock(Request.AskForLock command) {
        withLock(command, (session, lock) -> {
            ModelWaiter waiter = findWaiter(session, lock);
            if (waiter == null) {
                reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.NOT_WAITING, currentOwner(lock));
                return;
            }
            waiters.set(
                    waiters.indexOf(waiter),
                    waiter.with(waiter.withPosition, waiter.sinceMonotonicMillis, command.message()));
            reply(session, command, new Reply.Asked(lock.channel, lock.name));
            waiter.locks.forEach(this::queueChanged);
        });
    }

    private @Nullable ModelWaiter waiterUpTo(long acquireId, ModelSession session, ModelLock lock) {
        ModelWaiter waiter = findWaiter(session, lock);
        return waiter != null && (acquireId == 0 || waiter.requestId <= acquireId) ? waiter : null;
    }

    private void changeWait(Request.ChangeWait command) {
        withLock(command, (session, lock) -> {
            ModelWaiter waiter = waiterUpTo(command.acquireId(), session, lock);
            if (waiter == null) {
                rejectFor(lock, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.NOT_WAITING);
            } else if (command.takeOver() == null) {
                reply(session, command, new Reply.WaitChanged(lock.channel, lock.name));
                demote(waiter);
            } else if (waiter.isShared() || !waiter.list.isEmpty()) {
                rejectFor(lock, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.OTHER_MODE);
            } else if (isRefusedMove(lock, session, command.takeOver())) {
                rejectFor(lock, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.BUSY);
            } else {
                reply(session, command, new Reply.WaitChanged(lock.channel, lock.name));
                beginTakeOver(move(waiter, ++lastTakeOverSerial), command.takeOver());
            }
        });
    }

    private void demote(ModelWaiter waiter) {
        if (waiter.takeOverSerial > 0) {
            endTakeOver(waiter);
            touch(move(waiter, 0).firstLock());
        }
    }

    private ModelWaiter move(ModelWaiter waiter, long takeOverSerial) {
        ModelWaiter moved = waiter.withTakeOverSerial(takeOverSerial);
        waiters.set(waiters.indexOf(waiter), moved);
        reportPositions(moved);
        return moved;
    }

    @Override
    public void waitForbidden(Command.WaitForbidden command) {
        ModelSession session = findSession(command.caller().sessionId());
        long id = command.caller().requestId();
        if (session == null || session.epoch != command.caller().epoch()) {
            return;
        }
        if (!forbid(session, command) && session.online && !command.isPromotionOnly()) {
            if (isForgotten(session, id)) {
                sendReply(session, id, unknownOutcome(Operation.ACQUIRE_LOCK, command.channel(), command.lockName()));
                return;
            }
            StampedReply refusal =
                    new StampedReply(moment.utcMillis(), forbidden(command.channel(), command.lockName()));
            sendReply(
                    session,
                    id,
                    cachedRepliesOf(session).stream()
                            .filter(cached -> cached.requestId == id && !isMarker(cached))
                            .map(CachedReply::stampedReply)
                            .findFirst()
                            .orElse(refusal));
        }
    }

    /** @return whether the session has that wait */
    private boolean forbid(ModelSession session, Command.WaitForbidden verdict) {
        ModelWaiter waiter = findWaiter(session, verdict.caller().requestId());
        if (waiter != null && verdict.isPromotionOnly()) {
            demote(waiter);
        } else if (waiter != null) {
            remove(waiter);
            reply(waiter, forbidden(waiter.firstLock().channel, waiter.firstLock().name));
            waiter.locks.forEach(this::queueChanged);
            waiter.locks.forEach(this::touch);
        }
        return waiter != null;
    }

    private static Reply forbidden(ChannelKey channel, String lockName) {
        return rejectedReply(Operation.ACQUIRE_LOCK, channel, lockName, Rejection.Kind.FORBIDDEN, null, null);
    }

    private void cancelAcquire(Request.CancelAcquire command) {
        withLock(command, (session, lock) -> {
            ModelWaiter waiter = waiterUpTo(command.acquireId(), session, lock);
            if (waiter != null) {
                rejectWaiter(waiter, Rejection.Cause.CANCELLED);
            }
            reply(session, command, new Reply.Cancelled(lock.channel, lock.name, waiter != null));
        });
    }

    private void releaseLock(Request.ReleaseLock command) {
        if (!command.lockNames().isEmpty()) {
            executeOnce(command, session -> releaseList(session, command));
            return;
        }
        withLock(command, (session, lock) -> {
            ModelHolder own = releasedBy(lock, session, command);
            boolean isTokenValid =
                    command.fencingToken() == 0 || (own != null && command.fencingToken() == own.fencingToken);
            if (own != null && isTokenValid && !command.to().isEmpty()) {
                handOver(session, own, command);
            } else if (own != null && isTokenValid) {
                reply(session, command, new Reply.Released(lock.channel, lock.name));
                endOwnership(own, LockEvent.Type.RELEASED, causeOf(own, command), session.userId);
            } else {
                reject(session, command, Rejection.Kind.NOT_OWNER, null, currentOwner(lock));
            }
        });
    }

    /** Somebody who waits for this lock alone, and can have it in the place of the owner, gets it before all others. */
    private void handOver(ModelSession session, ModelHolder own, Request.ReleaseLock command) {
        ModelLock lock = own.lock;
        int place = holders.indexOf(own);
        holders.remove(own);
        heir = queue(lock).stream()
                .filter(waiter -> waiter.session.online && waiter.session.userId.equals(command.to()))
                .filter(waiter -> waiter.list.isEmpty() && hasRoom(lock, waiter.isShared()))
                .findFirst()
                .orElse(null);
        holders.add(place, own);
        if (heir == null) {
            reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.NOT_WAITING, currentOwner(lock));
            return;
        }
        reply(session, command, new Reply.Released(lock.channel, lock.name));
        endOwnership(own, LockEvent.Type.RELEASED, LockEvent.Cause.RELEASED, session.userId);
    }

    private @Nullable ModelHolder releasedBy(ModelLock lock, ModelSession session, Request.ReleaseLock command) {
        ModelHolder own = findHolder(lock, session);
        ModelHolder meant = own == null && !command.keep() ? keptFor(lock, session, false) : own;
        boolean isLater = meant != null
                && meant.session == session
                && command.acquireId() > 0
                && meant.acquireId > command.acquireId();
        return isLater ? null : meant;
    }

    private void releaseList(ModelSession session, Request.ReleaseLock command) {
        for (String name : command.lockNames()) {
            ModelLock lock = findLock(command.channel(), name);
            if (lock == null) {
                ModelLock missing = new ModelLock(command.channel(), name, 0);
                rejectFor(missing, session, command, Rejection.Kind.NO_SUCH_LOCK, null);
                return;
            }
            if (releasedBy(lock, session, command) == null) {
                rejectFor(lock, session, command, Rejection.Kind.NOT_OWNER, null);
                return;
            }
        }
        reply(session, command, new Reply.LocksReleased(command.channel()));
        for (String name : command.lockNames()) {
            ModelHolder own = releasedBy(findLock(command.channel(), name), session, command);
            endOwnership(own, LockEvent.Type.RELEASED, causeOf(own, command), session.userId);
        }
    }

    private LockEvent.Cause causeOf(ModelHolder own, Request.ReleaseLock command) {
        return command.keep() && isOutlasted(own, LockEvent.Cause.LOGOUT)
                ? LockEvent.Cause.LOGOUT
                : LockEvent.Cause.RELEASED;
    }

    private void revokeLock(Request.RevokeLock command) {
        withLock(command, (session, lock) -> {
            List<ModelHolder> revoked = holdersOf(lock).stream()
                    .filter(holder -> command.owner() == null || command.owner().equals(holder.session.userId))
                    .toList();
            if (revoked.isEmpty()) {
                reject(session, command, Rejection.Kind.NOT_OWNER, null, currentOwner(lock));
                return;
            }
            revoked.forEach(holder -> sendLoss(holder, LockEvent.Cause.REVOKED));
            String firstOwner = revoked.get(0).session.userId;
            reply(session, command, new Reply.Revoked(lock.channel, lock.name, firstOwner, revoked.size()));
            revoked.forEach(
                    holder -> endOwnership(holder, LockEvent.Type.RELEASED, LockEvent.Cause.REVOKED, session.userId));
        });
    }

    private void removeLock(Request.RemoveLock command) {
        withLock(command, (session, lock) -> {
            ModelHolder owner = owner(lock);
            if (owner != null && command.onlyIfFree()) {
                reject(session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.BUSY, currentOwner(lock));
                return;
            }
            remove(lock, session.userId, () -> reply(session, command, new Reply.Removed(lock.channel, lock.name)));
        });
    }

    private void remove(ModelLock lock, String publisher, Runnable reply) {
        ModelHolder owner = owner(lock);
        List<ModelWaiter> queue = queue(lock);
        for (ModelHolder holder : holdersOf(lock)) {
            sendLoss(holder, LockEvent.Cause.REMOVED);
            remove(holder);
        }
        reply.run();
        for (ModelWaiter waiter : queue) {
            remove(waiter);
            reply(
                    waiter,
                    rejectedReply(
                            Operation.ACQUIRE_LOCK,
                            lock.channel,
                            lock.name,
                            Rejection.Kind.NO_SUCH_LOCK,
                            Rejection.Cause.REMOVED,
                            null));
            for (ModelLock other : waiter.locks) {
                if (other != lock) {
                    queueChanged(other);
                    locksToGrant.add(other);
                }
            }
        }
        forget(lock);
        publish(
                LockEvent.Type.REMOVED,
                lock,
                owner == null || owner.isLeft ? null : owner,
                publisher,
                owner == null ? "" : owner.session.userId,
                owner == null ? null : LockEvent.Cause.REMOVED);
        if (!queue.isEmpty()) {
            queueChanged(lock);
        }
    }

    private List<LockView> lockViews(ChannelKey channel, boolean withQueue) {
        Set<ModelWaiter> stuck = withQueue ? cycles().stuck() : null;
        return locksIn(channel).stream().map(lock -> lockView(lock, stuck)).toList();
    }

    /** @param stuck null to leave out the queue */
    private LockView lockView(ModelLock lock, @Nullable Set<ModelWaiter> stuck) {
        ModelHolder owner = owner(lock);
        boolean isShared = owner != null && owner.isShared;
        return new LockView(
                lock.name,
                owner == null
                        ? LockView.OwnerView.NONE
                        : new LockView.OwnerView(
                                owner.session.userId,
                                owner.sinceUtcMillis,
                                owner.isOnline(),
                                owner.fencingToken,
                                expiresInMillis(owner),
                                owner.note,
                                endsInMillis(owner),
                                owner.profile),
                lock.ttlSeconds,
                queue(lock).size(),
                stuck == null ? null : waiterViews(lock, 100, stuck),
                new LockLimits(lock.maxHoldSeconds, lock.maxHolders, lock.isFixed),
                owner == null ? 0 : endsInMillis(owner),
                isShared ? holdersOf(lock).size() : 0,
                isShared ? holderViews(lock) : List.of());
    }

    /** Models have fewer holders than a view shows at most. */
    private List<LockView.OwnerView> holderViews(ModelLock lock) {
        return holdersOf(lock).stream()
                .map(holder -> new LockView.OwnerView(
                        holder.session.userId,
                        holder.sinceUtcMillis,
                        holder.isOnline(),
                        holder.fencingToken,
                        expiresInMillis(holder),
                        holder.note,
                        endsInMillis(holder),
                        holder.profile))
                .toList();
    }

    private long expiresInMillis(ModelHolder holder) {
        boolean isKept = holder.isLeft || (holder.isForUser && !holder.isOnline());
        long ttlMillis = timers.stream()
                .filter(timer -> timer.subject == holder && timer.kind.equals("expire"))
                .mapToLong(timer -> Math.max(1, timer.dueMillis - moment.monotonicMillis()))
                .findFirst()
                .orElse(0);
        return Math.max(ttlMillis, isKept ? keptMillis(holder) : 0);
    }

    /** The waits as they are now, for the model of cycles. */
    private OracleCycles<ModelWaiter> cycles() {
        return new OracleCycles<>(
                List.copyOf(waiters),
                waiter -> waiter.locks.stream()
                        .filter(lock -> keptFor(lock, waiter.session, waiter.isShared()) == null)
                        .map(lock -> obstacle(waiter, lock))
                        .toList());
    }

    private OracleCycles.Obstacle<ModelWaiter> obstacle(ModelWaiter waiter, ModelLock lock) {
        List<OracleCycles.Blocker<ModelWaiter>> blockers = holdersOf(lock).stream()
                .filter(holder -> !hasRoom(lock, waiter.isShared()) && holder.session.online && !holder.isLeft)
                .map(holder -> new OracleCycles.Blocker<>(
                        holder.session.userId,
                        waitersOf(holder.session).stream()
                                .filter(each -> each.isIn(lock.channel))
                                .toList()))
                .toList();
        boolean isSeat = waiter.isShared() && owner(lock) != null && owner(lock).isShared;
        ModelWaiter first = waiter.session.online ? firstOnline(lock) : null;
        return new OracleCycles.Obstacle<>(
                lock.name, blockers, isSeat ? Math.max(1, lock.maxHolders) : 1, first == waiter ? null : first);
    }

    private @Nullable ModelWaiter firstOnline(ModelLock lock) {
        return queue(lock).stream()
                .filter(waiter -> waiter.session.online)
                .findFirst()
                .orElse(null);
    }

    /** In the order of their arrival, the waits with room pass those that wait for their sessions. Returns whether any did. */
    private boolean passInCycles() {
        OracleCycles<ModelWaiter> cycles = cycles();
        boolean hasPassed = false;
        for (ModelWaiter waiter : List.copyOf(waiters)) {
            boolean mayPass = cycles.isOnCycleThroughSessionOf(waiter, waiter)
                    && waiter.locks.stream()
                            .allMatch(lock -> keptFor(lock, waiter.session, waiter.isShared()) != null
                                    || (hasRoom(lock, waiter.isShared())
                                            && cycles.isOnCycleThroughSessionOf(firstOnline(lock), waiter)));
            if (mayPass) {
                grantTo(waiter, null);
                hasPassed = true;
            }
        }
        return hasPassed;
    }

    /** Each session in a cycle hears of each of its waits there once. */
    private void tellOfDeadlocks() {
        toldDeadlocks.removeIf(told -> findWaiter(told.session, told.requestId) == null);
        Map<ModelWaiter, OracleCycles.Deadlock> deadlocks = cycles().deadlocks();
        deadlocks.keySet().stream()
                .filter(waiter -> !toldDeadlocks.contains(new WaiterKey(waiter.session, waiter.requestId)))
                .sorted(Comparator.comparing((ModelWaiter waiter) -> waiter.session.id)
                        .thenComparing(ModelWaiter::requestId))
                .forEach(waiter -> tellOfDeadlock(waiter, deadlocks.get(waiter)));
    }

    private void tellOfDeadlock(ModelWaiter waiter, OracleCycles.Deadlock deadlock) {
        toldDeadlocks.add(new WaiterKey(waiter.session, waiter.requestId));
        effects.add(new Effect.Deadlocked(
                waiter.session.gateway,
                waiter.session.id,
                waiter.firstLock().channel,
                deadlock.lockName(),
                waiter.requestId,
                deadlock.owner(),
                moment.utcMillis()));
    }

    private List<LockView.WaiterView> waiterViews(ModelLock lock, int waitersMax, Set<ModelWaiter> stuck) {
        return queue(lock).stream()
                .limit(waitersMax)
                .map(waiter -> new LockView.WaiterView(
                        waiter.session.userId,
                        waiter.sinceUtcMillis,
                        waiter.session.online,
                        stuck.contains(waiter),
                        waiter.isShared(),
                        waiter.message,
                        waiter.terms.profile()))
                .toList();
    }

    @Nullable
    QueueView queue(ChannelKey channel, String name, int waitersMax, boolean withHolders) {
        ModelLock lock = findLock(channel, name);
        if (lock == null) {
            return null;
        }
        List<LockView.OwnerView> holderViews = withHolders ? holderViews(lock) : List.of();
        return new QueueView(channel, name, queue(lock).size(), waiterViews(lock, waitersMax, Set.of()), holderViews);
    }

    List<QueueView.WaiterPosition> waiterPositions(ChannelKey channel, String name) {
        ModelLock lock = findLock(channel, name);
        return lock == null
                ? List.of()
                : queue(lock).stream()
                        .filter(waiter -> waiter.withPosition && waiter.session.online)
                        .map(waiter -> position(waiter, lock))
                        .toList();
    }

    List<Effect.LockWanted> lockWanted(ChannelKey channel, String name) {
        ModelLock lock = findLock(channel, name);
        String next = lock == null
                ? ""
                : queue(lock).stream()
                        .filter(waiter -> waiter.session.online)
                        .map(waiter -> waiter.session.userId)
                        .findFirst()
                        .orElse("");
        return lock == null
                ? List.of()
                : holdersOf(lock).stream()
                        .filter(holder -> holder.withWaiters && holder.session.online)
                        .map(holder -> new Effect.LockWanted(
                                holder.session.gateway,
                                holder.session.id,
                                holder.fencingToken,
                                next,
                                queue(channel, name, 20, false)))
                        .toList();
    }

    private List<QueueView> queues(ChannelKey channel, boolean withEmpty) {
        return locksIn(channel).stream()
                .filter(lock -> withEmpty || !queue(lock).isEmpty())
                .map(lock -> queue(channel, lock.name, 20, true))
                .toList();
    }

    List<String> contendedLocks(ChannelKey channel) {
        return locksIn(channel).stream()
                .filter(lock -> !queue(lock).isEmpty())
                .map(lock -> lock.name)
                .toList();
    }

    private void getLock(Request.GetLock command) {
        executeOnce(command, session -> {
            ChannelKey channel = command.channel();
            List<LockView> views =
                    lockViews(channel, command.withQueue() && command.lockName().isEmpty());
            if (!command.lockName().isEmpty()) {
                if (!ownsGuard(session, channel, command.lockName(), command.fencingToken(), false)) {
                    reject(session, command, Rejection.Kind.LOCK_GUARD, null, null);
                    return;
                }
                views = views.stream()
                        .filter(view -> view.lockName().equals(command.lockName()))
                        .toList();
            }
            if (!command.only().isEmpty()) {
                views = views.stream()
                        .filter(view -> view.lockName().equals(command.only()))
                        .toList();
            }
            reply(session, command, new Reply.LockList(channel, counter(channel, "seq"), views));
        });
    }

    private boolean ownsGuard(
            ModelSession session, ChannelKey channel, String lockName, long fencingToken, boolean isShared) {
        ModelHolder own = findHolder(findLock(channel, lockName), session);
        return own != null && (isShared || !own.isShared) && (fencingToken == 0 || fencingToken == own.fencingToken);
    }

    /** Only the owner that has had a lock longest counts: there are no tickets for shared locks. */
    private boolean isTicketValid(Request.WriteMetadata command) {
        ModelLock lock = findLock(command.channel(), command.lockName());
        List<ModelHolder> owners = lock == null ? List.of() : holdersOf(lock);
        return !owners.isEmpty()
                && owners.get(0).fencingToken == command.guard().fencingToken()
                && owners.get(0).session.userId.equals(command.guard().ticketUserId());
    }

    private void writeMetadata(Request.WriteMetadata command) {
        executeOnce(command, session -> {
            String guard = command.lockName();
            boolean hasTicket = !command.guard().ticketUserId().isEmpty();
            String author = hasTicket ? command.guard().ticketUserId() : session.userId;
            boolean isGuardSatisfied = hasTicket
                    ? isTicketValid(command)
                    : guard.isEmpty()
                            || ownsGuard(
                                    session,
                                    command.channel(),
                                    guard,
                                    command.guard().fencingToken(),
                                    command.guard().isShared());
            boolean isNewChannel = !nonEmptyChannels.contains(command.channel());
            boolean hasRoom = !isNewChannel || nonEmptyChannels.size() < limits.channelsMax();
            Reply reply = storage.write(command, isGuardSatisfied, hasRoom, author, moment.utcMillis());
            reply(session, command, reply);
            if (storage.wasChanged()) {
                markNonEmpty(command.channel());
                effects.add(new Effect.StorageEventPublished(
                        storage.event(command.channel(), false, author, moment.utcMillis())));
            }
        });
    }

    private void getMetadata(Request.GetMetadata command) {
        executeOnce(command, session -> reply(session, command, storage.read(command.channel())));
    }

    // Coming and going

    private void subscribe(Request.Subscribe command) {
        executeOnce(command, session -> {
            ChannelKey channel = command.channel();
            changeSubscription(session, channel, true);
            long seq = counter(channel, "seq");
            reply(session, command, new Reply.Subscribed(channel, seq));
            effects.add(new Effect.SubscriptionStarted(
                    session.gateway,
                    session.id,
                    channel,
                    caller().requestId(),
                    seq,
                    command.withLock() ? lockViews(channel, false) : null,
                    command.withStorage() ? storage.event(channel, true, "", moment.utcMillis()) : null,
                    command.withQueue() ? queues(channel, caller().requestId() == 0) : null,
                    moment.utcMillis()));
        });
    }

    private void unsubscribe(Request.Unsubscribe command) {
        executeOnce(command, session -> {
            for (ModelWaiter waiter : waitersOf(session)) {
                if (waiter.isIn(command.channel())) {
                    rejectWaiter(waiter, Rejection.Cause.UNSUBSCRIBED);
                }
            }
            changeSubscription(session, command.channel(), false);
            reply(session, command, new Reply.Unsubscribed(command.channel()));
        });
    }

    private void changeSubscription(ModelSession session, ChannelKey channel, boolean isSubscribed) {
        for (ModelHolder holder : holdersOf(session)) {
            if (holder.lock.channel.equals(channel)) {
                holder.leftChannel = !isSubscribed;
                updateExpiryTimer(holder);
            }
        }
    }

    private boolean isBlocked(Command.SessionOnline command) {
        return blocks.stream()
                .anyMatch(block -> block.userId().equals(command.userId())
                        && block.tokens() != null
                        && block.endMillis() > moment.utcMillis()
                        && block.stampMillis() > command.blockStampMillis());
    }

    @Override
    public void sessionOnline(Command.SessionOnline command) {
        ModelSession session = findSession(command.sessionId());
        if (isBlocked(command)) {
            Caller caller = new Caller(command.sessionId(), command.epoch(), 0);
            effects.add(new Effect.SessionNotOnline(
                    caller, session == null ? 0 : session.epoch, session == null ? "" : session.gateway));
            return;
        }
        boolean wasKnown = session != null;
        boolean isMoved = session != null && !session.gateway.equals(command.gateway());
        if (session == null) {
            session = new ModelSession();
            session.id = command.sessionId();
            session.userId = command.userId();
            sessions.add(session);
        } else if (session.epoch > command.epoch()
                || (session.epoch == command.epoch() && (!session.online || isMoved))) {
            effects.add(new Effect.SessionNotOnline(
                    new Caller(command.sessionId(), command.epoch(), 0), session.epoch, session.gateway));
            return;
        }
        ModelSession present = session;
        if (session.epoch < command.epoch()) {
            toldDeadlocks.removeIf(wait -> wait.session == present);
        }
        boolean wasAway = !session.online;
        if (session.online && isMoved) {
            keep(session, 30_000);
            effects.add(new Effect.SessionTransferred(session.gateway, session.id, session.epoch, command.epoch()));
        }
        session.online = true;
        session.epoch = command.epoch();
        session.gateway = command.gateway();
        List.of("forget", "replies").forEach(kind -> cancelTimer(kind, present));
        cachedReplies.replaceAll(each -> each.session == present ? each.repliedAt(moment.monotonicMillis()) : each);
        sendKeptEffects(session);
        command.verdicts().forEach(verdict -> forbid(present, verdict));
        long highestId = cachedRepliesOf(session).stream()
                .mapToLong(cachedReply -> cachedReply.requestId)
                .max()
                .orElse(0);
        effects.add(new Effect.Resumed(
                session.gateway,
                session.id,
                session.epoch,
                wasKnown,
                highestId,
                heldLocks(session),
                queuedRequests(session)));
        for (ModelHolder holder : holdersOf(session)) {
            warn(holder);
            if (holder.withWaiters) {
                queueChanged(holder.lock);
            }
        }
        if (wasAway) {
            holdersOf(session).forEach(this::updateExpiryTimer);
            resumeWaits(session);
        }
    }

    private void resumeWaits(ModelSession session) {
        for (ModelWaiter each : waitersOf(session)) {
            cancelTimer("lapse", new WaiterKey(each.session, each.requestId));
            each.locks.forEach(this::queueChanged);
            each.locks.forEach(lock -> touch(lock));
        }
    }

    private void sendKeptEffects(ModelSession session) {
        for (Effect.Loss each : session.sentLosses) {
            effects.add(new Effect.LockLost(session.gateway, session.id, each));
        }
        for (Effect each : session.pendingEffects) {
            if (each instanceof Effect.LockLost lost) {
                effects.add(new Effect.LockLost(session.gateway, session.id, lost.loss()));
                session.addSentLoss(lost.loss());
            }
        }
        for (Effect each : session.pendingEffects) {
            if (each instanceof Effect.Replied replied) {
                String lock = replied.stampedReply().reply().lockName();
                cacheReply(session, replied.requestId(), Operation.ACQUIRE_LOCK, lock, replied.stampedReply());
                effects.add(new Effect.Replied(
                        session.gateway,
                        session.id,
                        replied.requestId(),
                        true,
                        replied.stampedReply(),
                        Subject.ofWait(replied.stampedReply().reply())));
            }
        }
        session.pendingEffects.clear();
    }

    private List<LockView.HeldLock> heldLocks(ModelSession session) {
        return holdersOf(session).stream()
                .map(holder -> new LockView.HeldLock(
                        holder.lock.channel,
                        holder.lock.name,
                        holder.fencingToken,
                        keptMillis(holder),
                        holder.mode(),
                        endsInMillis(holder),
                        holder.previousToken,
                        holder.lock.isFixed))
                .toList();
    }

    private List<LockView.QueuedRequest> queuedRequests(ModelSession session) {
        return waitersOf(session).stream()
                .flatMap(waiter -> waiter.locks.stream()
                        .map(lock -> new LockView.QueuedRequest(
                                lock.channel,
                                lock.name,
                                waiter.requestId,
                                queue(lock).indexOf(waiter) + 1,
                                waiter.mode(),
                                timeoutMillis(waiter),
                                waiter.takeOverSerial > 0)))
                .toList();
    }

    private long timeoutMillis(ModelWaiter waiter) {
        WaiterKey key = new WaiterKey(waiter.session, waiter.requestId);
        return hasTimer("timeout", key) ? Math.max(1, leftMillis("timeout", key)) : 0;
    }

    /** What the session has stays for so long at least. Countdowns that run have as much time. */
    private void keep(ModelSession session, long millis) {
        long untilMillis = moment.monotonicMillis() + millis;
        if (millis > 0 && (session.keptUntilMillis == null || session.keptUntilMillis < untilMillis)) {
            session.keptUntilMillis = untilMillis;
            timers.replaceAll(timer -> timer.dueMillis < untilMillis && isAbsence(timer, session)
                    ? new Timer(untilMillis, timer.serial, timer.kind, timer.subject)
                    : timer);
        }
    }

    private static boolean isAbsence(Timer timer, ModelSession session) {
        return switch (timer.kind) {
            case "expire" ->
                ((ModelHolder) timer.subject).session == session && !((ModelHolder) timer.subject).leftChannel;
            case "lapse" -> ((WaiterKey) timer.subject).session == session;
            default -> false;
        };
    }

    private void goOffline(ModelSession session) {
        if (session.online) {
            session.online = false;
            session.otherAttempts.clear();
            if (session.callRetentionMillis == 0) {
                setTimer(limits.sessionRetentionMillis(), "forget", session);
            }
        }
    }

    @Override
    public void sessionOffline(Command.SessionOffline command) {
        applyOffline(command);
        effects.add(offlineApplied(command.sessionId(), command.epoch()));
    }

    private Effect offlineApplied(String id, long epoch) {
        ModelSession session = findSession(id);
        return new Effect.OfflineApplied(session == null ? "" : session.gateway, id, epoch);
    }

    private static boolean isOtherAttempt(ModelSession session, long epoch) {
        return session.callRetentionMillis > 0 && session.epoch != epoch;
    }

    private void applyOffline(Command.SessionOffline command) {
        ModelSession session = findSession(command.sessionId());
        if (session == null) {
            return;
        }
        boolean isLate = session.epoch > command.epoch();
        if (session.online || isLate) {
            keep(session, command.returnMillis());
        }
        if (!session.otherAttempts.isEmpty()) {
            session.otherAttempts.removeIf(other -> other.epoch() == command.epoch());
            if (session.epoch == command.epoch()) {
                Call.Attempt latest = session.otherAttempts.remove(session.otherAttempts.size() - 1);
                session.gateway = latest.gateway();
                session.epoch = latest.epoch();
            }
            return;
        }
        if (isLate || isOtherAttempt(session, command.epoch())) {
            return;
        }
        session.epoch = command.epoch();
        if (!session.online) {
            return;
        }
        goOffline(session);
        holdersOf(session).forEach(this::updateExpiryTimer);
        for (ModelWaiter waiter : waitersOf(session)) {
            setTimer(
                    session.absenceMillis(waiter.ttlSeconds(), moment.monotonicMillis()),
                    "lapse",
                    new WaiterKey(session, waiter.requestId));
            waiter.locks.forEach(this::queueChanged);
            waiter.locks.forEach(lock -> touch(lock));
        }
    }

    @Override
    public void sessionLogout(Command.SessionLogout command) {
        applyLogout(command);
        effects.add(offlineApplied(command.sessionId(), command.epoch()));
    }

    private void applyLogout(Command.SessionLogout command) {
        ModelSession session = findSession(command.sessionId());
        if (session == null || session.epoch > command.epoch() || isOtherAttempt(session, command.epoch())) {
            return;
        }
        session.epoch = command.epoch();
        waitersOf(session).forEach(waiter -> rejectWaiter(waiter, Rejection.Cause.LOGOUT));
        if (command.eviction() != null) {
            eviction = command.eviction();
            List<ModelHolder> all =
                    holders.stream().filter(holder -> holder.session == session).toList();
            all.forEach(holder -> sendLoss(holder, LockEvent.Cause.REVOKED));
            all.forEach(holder -> endOwnership(holder, LockEvent.Type.RELEASED, LockEvent.Cause.REVOKED, "_admin"));
            eviction = null;
        }
        goOffline(session);
        if (!hasTimer("replies", session)) {
            setTimer(limits.replyRetentionMillis(), "replies", session);
        }
        holdersOf(session)
                .forEach(holder ->
                        endOwnership(holder, LockEvent.Type.RELEASED, LockEvent.Cause.LOGOUT, session.userId));
        effects.add(new Effect.SessionLoggedOut(session.gateway, session.id, session.epoch));
    }

    @Override
    public void userBlocked(Command.UserBlocked command) {
        UserBlock block = command.block();
        if (blocks.stream()
                .anyMatch(other -> other.stampMillis() > block.endMillis()
                        || (other.userId().equals(block.userId()) && !block.replaces(other)))) {
            return;
        }
        blocks.removeIf(other -> other.userId().equals(block.userId()) || other.endMillis() < block.stampMillis());
        blocks.add(block);
        List<ModelSession> evicted = Stream.concat(
                        sessions.stream().filter(session -> session.userId.equals(block.userId())),
                        sessions.stream()
                                .filter(session ->
                                        !session.userId.equals(block.userId()) && isTakenBy(block.userId(), session))
                                .sorted(Comparator.comparing(session -> session.id)))
                .toList();
        for (ModelSession session : evicted) {
            boolean hasAnything =
                    !waitersOf(session).isEmpty() || holders.stream().anyMatch(holder -> holder.session == session);
            if (block.tokens() != null && (session.online || hasAnything)) {
                sessionLogout(new Command.SessionLogout(session.id, session.epoch, block.revocation()));
            }
        }
    }

    private boolean isTakenBy(String userId, ModelSession session) {
        return Stream.concat(
                        holdersOf(session).stream().map(holder -> holder.lease),
                        waitersOf(session).stream().map(waiter -> waiter.terms.lease()))
                .anyMatch(lease -> lease != null && lease.takenBy().equals(userId));
    }

    @Override
    public void tick(Command.Tick command) {
        for (int i = 0; i < limits.deadlinesPerTickMax() && nextTimerMillis() <= moment.monotonicMillis(); i++) {
            timers.stream()
                    .min(Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::serial))
                    .ifPresent(this::fire);
        }
    }

    private void fire(Timer timer) {
        timers.remove(timer);
        switch (timer.kind) {
            case "expire" -> expire((ModelHolder) timer.subject, LockEvent.Cause.OFFLINE);
            case "warn" -> {
                ModelHolder holder = (ModelHolder) timer.subject;
                setTimer(warningMillis(holder), "end", holder);
                warn(holder);
            }
            case "keep" -> {
                ModelHolder holder = (ModelHolder) timer.subject;
                if (holder.isLeft) {
                    expire(holder, LockEvent.Cause.OFFLINE);
                }
            }
            case "end", "lease" -> {
                ModelHolder holder = (ModelHolder) timer.subject;
                expire(holder, holder.lock.isFixed ? LockEvent.Cause.DEADLINE : LockEvent.Cause.MAX_HOLD);
            }
            case "remainder" -> ((ModelLock) timer.subject).remainderOf = "";
            case "notice" -> touch((ModelLock) timer.subject);
            case "timeout" -> rejectWaiter(findWaiter(timer), Rejection.Cause.TIMEOUT);
            case "lapse" -> rejectWaiter(findWaiter(timer), Rejection.Cause.OFFLINE);
            case "unused" -> {
                ModelLock lock = (ModelLock) timer.subject;
                if (isUnused(lock)) {
                    removeUnused(lock);
                    evictEmptyChannels();
                } else {
                    setTimer(limits.sessionRetentionMillis(), "unused", lock);
                }
            }
            case "replies" -> cachedReplies.removeIf(cachedReply -> cachedReply.session == timer.subject);
            default -> remove((ModelSession) timer.subject);
        }
    }

    private void expire(ModelHolder holder, LockEvent.Cause cause) {
        sendLoss(holder, cause);
        endOwnership(holder, LockEvent.Type.EXPIRED, cause, "");
    }

    @Override
    public void limitsChanged(Command.LimitsChanged command) {
        limits = command.limits();
        storage.limits = limits;
    }

    /** {@link JournalPropertyTest} has the model of the journal. */
    @Override
    public void webhookDelivered(Command.WebhookDelivered command) {}

    @Override
    public void webhookSkipped(Command.WebhookSkipped command) {}

    @Override
    public void quotaChanged(Command.QuotaChanged command) {
        budget.quota = command.quota();
    }

    @Override
    public void versionRaised(Command.VersionRaised command) {}

    @Override
    public void readChannel(Command.ReadChannel command) {
        Request.Subscribe kinds = command.kinds();
        ChannelKey channel = kinds.channel();
        Effect.SubscriptionStarted snapshot = new Effect.SubscriptionStarted(
                "",
                "",
                channel,
                0,
                counter(channel, "seq"),
                kinds.withLock() ? lockViews(channel, false) : null,
                kinds.withStorage() ? storage.event(channel, true, "", moment.utcMillis()) : null,
                kinds.withQueue() ? queues(channel, command.withEmptyQueues()) : null,
                moment.utcMillis());
        effects.add(new Effect.ChannelRead(command, snapshot, moment.monotonicMillis(), 0, false));
    }

    @Override
    public void findSessions(Command.FindSessions command) {
        List<String> known = new ArrayList<>(command.sessionIds());
        known.removeIf(id -> findSession(id) == null);
        effects.add(new Effect.SessionsFound(command.search(), known));
    }

    @Override
    public void skipsConfirmed(Command.SkipsConfirmed command) {}

    @Override
    public void leaderChanged(Command.LeaderChanged command) {
        limits = command.limits();
        storage.limits = limits;
        long shiftMillis = moment.monotonicMillis() - previousMoment.monotonicMillis();
        timers.replaceAll(
                each -> new Timer(rescheduledMillis(each, shiftMillis), each.serial, each.kind, each.subject));
        waiters.replaceAll(each -> each.with(each.withPosition, each.sinceMonotonicMillis + shiftMillis, each.message));
        sessions.stream()
                .filter(each -> each.keptUntilMillis != null)
                .forEach(each -> each.keptUntilMillis += shiftMillis);
        cachedReplies.replaceAll(each -> each.repliedAt(each.repliedAtMillis + shiftMillis));
        finishedCalls.replaceAll(each -> each.later(shiftMillis));
    }

    private long rescheduledMillis(Timer timer, long shiftMillis) {
        return switch (timer.kind) {
            case "expire" -> afterAnnouncement(timer, shiftMillis, ((ModelHolder) timer.subject).lock.ttlSeconds);
            case "unused" -> afterAnnouncement(timer, shiftMillis, ((ModelLock) timer.subject).ttlSeconds);
            case "lapse" ->
                afterAnnouncement(timer, shiftMillis, findWaiter(timer).ttlSeconds());
            case "forget", "replies" -> Math.max(timer.dueMillis + shiftMillis, moment.monotonicMillis() + 5_000);
            default -> Math.max(timer.dueMillis + shiftMillis, moment.monotonicMillis());
        };
    }

    private long afterAnnouncement(Timer timer, long shiftMillis, int ttlSeconds) {
        return Math.max(
                timer.dueMillis + shiftMillis,
                moment.monotonicMillis() + Math.min(5_000, ttlSeconds * MILLIS_PER_SECOND));
    }

    private ModelWaiter findWaiter(Timer timer) {
        WaiterKey key = (WaiterKey) timer.subject;
        return findWaiter(key.session, key.requestId);
    }

    private void remove(ModelSession session) {
        boolean isOwner = holders.stream().anyMatch(holder -> holder.session == session);
        if (!isOwner && waitersOf(session).isEmpty()) {
            sessions.remove(session);
            cancelTimer("replies", session);
            cachedReplies.removeIf(cachedReply -> cachedReply.session == session);
        } else {
            setTimer(limits.sessionRetentionMillis(), "forget", session);
        }
    }
}
