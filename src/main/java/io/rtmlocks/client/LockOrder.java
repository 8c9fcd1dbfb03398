// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import io.rtmlocks.client.Requests.Purpose;
import io.rtmlocks.client.Requests.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests for a lock take effect in the order in which the application made them. The connection alone does not ensure that,
 * because a request can be <b>postponed</b>:
 *
 * <ul>
 *   <li>The client has not sent it yet, because of a rate limit, or because it waits for an earlier request.
 *   <li>A node has refused it for the moment, and its retry has no final reply yet. A waiting acquire may be queued for hours, so it is
 *       postponed only until its retry has been sent.
 * </ul>
 *
 * <p>Most requests are sent without waiting for the replies to earlier ones, and a wrong order is repaired by repeating a request. That is
 * impossible for an <b>irreversible</b> request, which must not happen twice: a removal, a revocation, a commit, or admitting, moving or
 * dropping a waiter.
 *
 * <h2>Which request waits for which</h2>
 *
 * Both requests are for the same lock, and a channel's removal counts as a request for each of its locks. The first matching row applies.
 *
 * <pre>
 * the later request             | waits while an earlier request is                    | so that
 * ------------------------------+------------------------------------------------------+----------------------------------------
 * a release                     | an unanswered irreversible request or hand-over      | that request still finds the grant
 *                               |   that concerns its grant                            |
 * a renewal                     | a postponed renewal that is not on its way           | the latest terms apply
 * a write that the lock guards  | an unanswered irreversible request,                  | the guard sees the right owner
 *                               |   or a postponed acquire or release                  |
 * an irreversible request       | unanswered, unless it is a waiting acquire that has  | it never has to be repeated
 *                               |   been sent                                          |
 * any other, such as an acquire | postponed, or an unanswered irreversible request     | it does not overtake that request
 * </pre>
 *
 * <p>A release can therefore overtake an acquire, which {@link AcquireCall} or {@link Renewal} then undoes. A release that follows an
 * unsent {@code removeChannel} is dropped if the removal succeeds.
 *
 * <p>A {@code getLock} or {@code getTicket} of the application must not find an owner whose release has not left yet. Until it is sent, it
 * counts as a request for each lock that it reads and that such a request frees.
 *
 * <h2>Repairing the order</h2>
 *
 * If two requests have been sent and the node refuses the first for the moment, the second has overtaken it. The second is then repeated
 * after the first, in two cases:
 *
 * <ul>
 *   <li>It has failed, perhaps only because it came too early. Its caller gets the second reply.
 *   <li>It has succeeded, but the first request may overwrite its effect. If that turns out not to have happened, a {@code setLock} is not
 *       repeated after all, because it could overwrite the changes of others.
 * </ul>
 *
 * <p>A refusal can be lost with the connection. The overtaking then shows in the replies to the resent requests: the later one has the
 * older timestamp, because it comes from the shard's cache.
 *
 * <p>A removal can overtake a waiting acquire in this way. The acquire's retry then waits for the reply to the removal. So does an acquire
 * that is resent after a reconnect, because its refusal may have been lost. If the lock has been removed, {@link SessionLocks#start} ends
 * the acquire's call. A retry that is still needed, to learn the outcome of an earlier attempt, no longer asks to create the lock. A
 * removal with {@code onlyIfFree} must not cost the client a lock, so it does not overtake: it waits for a ping behind the acquire, because
 * a node refuses a request before it answers a later ping.
 *
 * <h2>Storage</h2>
 *
 * A channel's storage is shared by its locks, so these rules apply whichever locks the requests name. A channel's removal counts as a
 * request for the storage too.
 *
 * <ul>
 *   <li>A read, write or commit waits for a postponed commit, and for a read or write that is held back.
 *   <li>A request that frees a lock waits for the replies to earlier reads and writes, so that the next owner finds what was written. A
 *       commit to the storage waits only for those that are postponed, refused or guarded by its lock, because commits and writes could
 *       otherwise never be on their way together.
 *   <li>A write waits for a refused write of the same key, and is repeated like a {@code setLock} if it has overtaken one.
 *   <li>Of a commit and a write of the same key, the later one waits for the reply to the earlier one.
 * </ul>
 *
 * <p>The requests that are held back form chains: each is checked again only when those that it directly waits for have moved on. A reply
 * therefore costs the same however large a batch is. Confined to the event loop.
 */
final class LockOrder {
    /** These must not happen twice, because somebody else may have the lock by then. So they cannot be repeated to repair the order. */
    private static final Set<String> IRREVERSIBLE = Set.of(
            "removeLock", "revokeLock", "commitLock", "removeChannel", "admitWaiter", "moveWaiter", "dropWaiter");

    /** The operations whose success is undone by an earlier request of the same kind that takes effect afterwards. */
    private static final Set<String> OVERWRITING = Set.of("setLock", "askForLock");

    private static final Set<String> OTHER_CHANGES = Set.of("acquireLock", "changeWait", "releaseLock");

    private static final Set<String> FREEING = Set.of("releaseLock", "commitLock", "removeLock", "revokeLock");

    private static final Comparator<Place> BY_AGE = Comparator.comparingLong(place -> place.number);

    /** Which requests of a lock or channel a queue has. The narrow ones let a search skip a batch that has no bearing on it. */
    private enum Kind {
        ALL,
        /** Of a lock: its acquires. */
        ACQUIRES,
        /** Of a lock: those that take, keep or free it, or are irreversible. */
        OWNERSHIP,
        /** Those that free a lock. */
        FREEING,
        /** Of a channel: its reads, writes and commits to the storage. */
        STORAGE,
        /** Of a channel: its reads and writes. */
        STORAGE_CALLS,
        /** Of a channel: its {@code getLock} requests. */
        LISTINGS,
        /** Of a channel: its removals. */
        REMOVALS,
        /** Of a channel: those that have been sent. */
        SENT
    }

    /** Names a queue of pending requests. */
    private record Key(LockRef subject, Kind kind) {}

    /** The place of a request in the queues of its locks and its channel. */
    private final class Place {
        private final Request request;
        private final LockRef channel;
        private final List<LockRef> locks;
        private final List<Key> keys = new ArrayList<>();
        private final long number = ++lastNumber;

        /** The earlier requests that may take effect after the attempts under the request's current id. */
        private final Set<Place> overtaken = new HashSet<>();

        /** The earlier requests that were resent together with this one, and have taken effect. */
        private final Set<Place> resentEarlier = new HashSet<>(0);

        /** When the request took effect, by the clock of the shard. */
        private long effectMillis;

        /** For a {@code setLock} or a write that has succeeded: the earlier requests because of which it is repeated. */
        private List<Place> undoers = List.of();

        /** While the request is held back: those that have to move on before it is checked again. */
        private final Set<Place> awaited = new HashSet<>();

        /** The requests that have found this one in their way. */
        private final Set<Place> followers = new LinkedHashSet<>();

        /** For a read or write: whether a request that frees a lock has waited for it or for a later one. */
        private boolean isFollowed;

        /** For a waiting acquire that a removal with {@code onlyIfFree} waits for: the ping behind its latest attempt. */
        private @Nullable CompletableFuture<?> ping;

        /** For a release: the channel's removal that had not been sent when the release was made, and so ends its grant if it succeeds. */
        private @Nullable Request unsentRemoval;

        /** For a removal: whether an attempt that may have taken effect was on its way when a connection ended. */
        private boolean isReplyLost;

        private boolean needsPing;
        private boolean endedWithoutEffect;
        private boolean isPostponed;
        private boolean isHeldBack;
        private boolean wasRefused;
        private boolean isRetriedWrite;

        Place(Request request, List<LockRef> locks) {
            this.request = request;
            this.channel = request.channel();
            this.locks = locks;
        }

        boolean waitsFor(Place earlier) {
            if (isRelease()) {
                return earlier.request.needsGrantOf(request)
                        || (earlier.isRemovalOrRevocation() && earlier.number < waitLimitOf(this).number);
            }
            if (request.purpose() == Purpose.KEEPS_LOCK) {
                return earlier.isPostponed
                        && earlier.request.purpose() == Purpose.KEEPS_LOCK
                        && !earlier.request.isInFlight();
            }
            if (isReplyLost && earlier.request.mayBeQueued()) {
                return false;
            }
            boolean isOneACommit = request.commitsToStorage() != earlier.request.commitsToStorage();
            if (isOneACommit && request.writesKeyOf(earlier.request)) {
                return true;
            }
            boolean isRemovalInvolved = request.removesChannel() || earlier.request.removesChannel();
            if (request.operation().equals("commitLock") && earlier.isStorageCall()) {
                return earlier.isPostponed || earlier.request.wasRefused() || sharesLockWith(earlier);
            }
            if (earlier.isRetriedWrite && !request.wasSent() && request.writesKeyOf(earlier.request)) {
                return true;
            }
            if (!isRemovalInvolved && (earlier.isStorageCall() || !sharesLockWith(earlier))) {
                return earlier.isPostponed;
            }
            if (isStorageCall()) {
                return earlier.isIrreversible()
                        || ((earlier.isAcquire() || earlier.isRelease()) && earlier.isPostponed);
            }
            boolean needsReply = isIrreversible() || earlier.isIrreversible();
            boolean mayBeRefused =
                    !earlier.request.mayBeQueued() || (request.removesOnlyIfFree() && !earlier.isAdmitted());
            return earlier.isPostponed || (needsReply && mayBeRefused);
        }

        private boolean isAdmitted() {
            return request.isInFlight() && ping != null && ping.isDone();
        }

        /** Whether, of the requests for its locks, it can only have to wait for those of the kind {@link Kind#OWNERSHIP}. */
        private boolean onlyWaitsForOwnership() {
            return isRelease() || isStorageCall() || request.purpose() == Purpose.KEEPS_LOCK;
        }

        private boolean concernsOwnership() {
            return isAcquire() || isRelease() || isIrreversible() || request.purpose() == Purpose.KEEPS_LOCK;
        }

        private boolean isIrreversible() {
            return IRREVERSIBLE.contains(request.operation());
        }

        private boolean isRemovalOrRevocation() {
            return isIrreversible() && !request.operation().equals("commitLock");
        }

        private boolean isAcquire() {
            return request.operation().equals("acquireLock");
        }

        private boolean isRelease() {
            return request.operation().equals("releaseLock");
        }

        private boolean isStorageCall() {
            return request.isStorageCall();
        }

        /** Whether this request may be undone by the earlier one, or fail without it. */
        private boolean dependsOn(Place earlier) {
            boolean involvesStorage = isStorageCall() || earlier.isStorageCall();
            return involvesStorage ? request.writesKeyOf(earlier.request) : sharesLockWith(earlier);
        }

        /** Whether this request, which has ended, has left the effect of a later one alone. */
        private boolean hasNotUndone(Place later) {
            // If only its repeat had no effect, the time of its first success counts.
            boolean isEffectKnown = endedWithoutEffect || (request.wasResent() && effectMillis > 0);
            return isEffectKnown && effectMillis <= later.effectMillis;
        }

        private boolean sharesLockWith(Place other) {
            return request.removesChannel()
                    || other.request.removesChannel()
                    || !Collections.disjoint(locks, other.locks);
        }
    }

    private final EventLoop loop;
    private final Consumer<Request> transmit;
    private final Consumer<Request> onAwaited;
    private final Supplier<CompletableFuture<?>> ping;
    private final Map<Request, Place> places = new HashMap<>();
    private final Map<Key, NavigableSet<Place>> queues = new HashMap<>();

    /** The requests that are about to be checked again. */
    private final NavigableSet<Place> due = new TreeSet<>(BY_AGE);

    private long lastNumber;

    /**
     * @param transmit sends a request that was held back
     * @param onAwaited gets a request that holds back a later one
     * @param ping sends a ping that is repeated until it is answered
     */
    LockOrder(
            EventLoop loop,
            Consumer<Request> transmit,
            Consumer<Request> onAwaited,
            Supplier<CompletableFuture<?>> ping) {
        this.ping = ping;
        this.loop = loop;
        this.transmit = transmit;
        this.onAwaited = onAwaited;
    }

    void add(Request request) {
        boolean changesLock =
                Stream.of(IRREVERSIBLE, OVERWRITING, OTHER_CHANGES).anyMatch(ops -> ops.contains(request.operation()));
        if (changesLock || request.isStorageCall()) {
            join(new Place(request, request.locks()));
        } else if (readsLocks(request)) {
            addRead(request);
        }
    }

    private static boolean readsLocks(Request request) {
        boolean isRead =
                request.operation().equals("getLock") || request.operation().equals("getTicket");
        return isRead && request.purpose() == Purpose.WORK && !request.mayBeHeld();
    }

    /** A {@code getLock} queues behind the previous one, which already waits for the requests that were made before it. */
    private void addRead(Request read) {
        NavigableSet<Place> listings = queue(read.channel(), Kind.LISTINGS);
        boolean isListing = read.operation().equals("getLock");
        boolean followsListing = isListing && !listings.isEmpty();
        Stream<LockRef> candidates = read.locks().stream();
        if (isListing) {
            Set<Place> earlier = followsListing
                    ? queue(read.channel(), Kind.ALL).tailSet(listings.last(), false)
                    : queue(read.channel(), Kind.FREEING);
            candidates = earlier.stream().flatMap(place -> place.locks.stream()).distinct();
        }
        List<LockRef> toBeFreed = candidates.filter(this::isToBeFreed).toList();
        if (followsListing || !toBeFreed.isEmpty()) {
            join(new Place(read, toBeFreed));
        }
    }

    /** Whether a request that frees the lock has not left yet. */
    private boolean isToBeFreed(LockRef lock) {
        return queue(lock, Kind.FREEING).stream().anyMatch(place -> place.isPostponed && !place.wasRefused);
    }

    /** A {@code getLock} behind another one is not in the queues of all its locks, so it joins them when a later request has to find it. */
    private void putLatestListingBefore(Place place) {
        NavigableSet<Place> listings = queue(place.channel, Kind.LISTINGS);
        if (!listings.isEmpty()) {
            place.locks.stream().filter(this::isToBeFreed).forEach(lock -> enqueue(listings.last(), lock, Kind.ALL));
        }
    }

    private void join(Place place) {
        Request request = place.request;
        places.put(request, place);
        putLatestListingBefore(place);
        Stream.concat(Stream.of(place.channel), place.locks.stream()).forEach(subject -> {
            enqueue(place, subject, Kind.ALL);
            if (FREEING.contains(request.operation())) {
                enqueue(place, subject, Kind.FREEING);
            }
        });
        NavigableSet<Place> removals = queue(place.channel, Kind.REMOVALS);
        if (place.isRelease() && !removals.isEmpty() && !removals.last().request.wasSent()) {
            place.unsentRemoval = removals.last().request;
        }
        if (place.isAcquire()) {
            place.locks.forEach(lock -> enqueue(place, lock, Kind.ACQUIRES));
        }
        if (place.concernsOwnership()) {
            place.locks.forEach(lock -> enqueue(place, lock, Kind.OWNERSHIP));
        }
        if (place.isStorageCall()) {
            enqueue(place, place.channel, Kind.STORAGE_CALLS);
        }
        sharedKindOf(request).ifPresent(kind -> enqueue(place, place.channel, kind));
    }

    /** The queue of its channel in which a request takes turns with its like, whichever locks they name. */
    private static Optional<Kind> sharedKindOf(Request request) {
        if (request.removesChannel()) {
            return Optional.of(Kind.REMOVALS);
        }
        return request.operation().equals("getLock")
                ? Optional.of(Kind.LISTINGS)
                : request.storageChannel().map(_ -> Kind.STORAGE);
    }

    private void enqueue(Place place, LockRef subject, Kind kind) {
        Key key = new Key(subject, kind);
        if (queues.computeIfAbsent(key, _ -> new TreeSet<>(BY_AGE)).add(place)) {
            place.keys.add(key);
        }
    }

    void remove(Request request) {
        Place place = places.remove(request);
        if (place == null) {
            return;
        }
        place.isPostponed = false;
        place.isHeldBack = false;
        place.awaited.clear();
        for (Key key : place.keys) {
            queues.computeIfPresent(key, (_, queue) -> queue.remove(place) && queue.isEmpty() ? null : queue);
        }
        resumeAfter(place);
    }

    /**
     * Decides whether a request that is due has to wait for earlier ones, and if so, makes it follow them. If not, the caller sends it. The
     * search stops at a request that is held back itself, because it is repeated when that one has moved on.
     */
    boolean holdsBack(Request request) {
        Place place = places.get(request);
        if (place == null) {
            return false;
        }
        List<Place> awaited = new ArrayList<>();
        for (NavigableSet<Place> queue : queuesToWaitIn(place)) {
            for (Place earlier : queue.headSet(place, false).descendingSet()) {
                if (place.waitsFor(earlier)) {
                    awaited.add(earlier);
                    if (earlier.isHeldBack) {
                        break;
                    }
                }
            }
        }
        awaited.forEach(earlier -> onAwaited.accept(earlier.request));
        if (request.removesOnlyIfFree()) {
            awaited.stream()
                    .filter(earlier -> earlier.request.mayBeQueued() && !earlier.needsPing)
                    .forEach(this::pingBehind);
        }
        awaitedStorageCall(place).ifPresent(awaited::add);
        if (place.isAcquire() && (place.wasRefused || request.wasSent())) {
            awaited.addAll(removalsThatOvertook(place));
        }
        place.awaited.clear();
        place.awaited.addAll(awaited);
        awaited.forEach(earlier -> earlier.followers.add(place));
        place.isHeldBack = !awaited.isEmpty();
        place.isPostponed |= place.isHeldBack;
        return place.isHeldBack;
    }

    /** The later removals of this acquire's locks that are on their way, or whose reply was lost. */
    private List<Place> removalsThatOvertook(Place acquire) {
        return Stream.concat(
                        acquire.locks.stream().map(lock -> queue(lock, Kind.FREEING)),
                        Stream.of(queue(acquire.channel, Kind.REMOVALS)))
                .flatMap(queue -> queue.tailSet(acquire, false).stream())
                .filter(later -> later.isReplyLost || (later.request.removesLocks() && later.request.isInFlight()))
                .toList();
    }

    /** Keeps the earlier acquires from bringing back the locks that this request has removed. */
    void onRemoved(Request removal) {
        Place place = places.get(removal);
        if (place != null) {
            acquiresBefore(place).forEach(acquire -> acquire.request.stopCreating());
        }
    }

    /**
     * The connection has ended while this request was on its way. A removal may have overtaken an acquire, so it is resent first, unless
     * that would get it past its guard.
     */
    void onReplyLost(Request request) {
        Place place = places.get(request);
        if (place != null && request.removesLocks() && !request.isGuardedRemoval()) {
            place.isReplyLost = true;
            acquiresBefore(place).forEach(place.overtaken::add);
        }
    }

    private Stream<Place> acquiresBefore(Place removal) {
        List<LockRef> subjects = removal.request.removesChannel() ? List.of(removal.channel) : removal.locks;
        return subjects.stream()
                .flatMap(subject -> queue(subject, Kind.ALL).headSet(removal, false).stream())
                .filter(Place::isAcquire);
    }

    /** The queues that have all the requests for which this one may have to wait. */
    private List<NavigableSet<Place>> queuesToWaitIn(Place place) {
        if (place.request.removesChannel()) {
            return List.of(queue(place.channel, Kind.ALL));
        }
        List<NavigableSet<Place>> found = new ArrayList<>();
        place.locks.forEach(lock -> found.add(queue(lock, place.onlyWaitsForOwnership() ? Kind.OWNERSHIP : Kind.ALL)));
        sharedKindOf(place.request).ifPresent(kind -> found.add(queue(place.channel, kind)));
        found.add(queue(place.channel, Kind.REMOVALS));
        return List.copyOf(found);
    }

    /** The latest of the reads and writes for which a request has to wait because it frees a lock. Gives them all priority. */
    private Optional<Place> awaitedStorageCall(Place place) {
        Request request = place.request;
        if (!FREEING.contains(request.operation()) || request.storageChannel().isPresent()) {
            return Optional.empty();
        }
        NavigableSet<Place> earlier = queue(place.channel, Kind.STORAGE_CALLS).headSet(waitLimitOf(place), false);
        for (Place call : earlier.descendingSet()) {
            if (call.isFollowed) {
                break;
            }
            call.isFollowed = true;
            onAwaited.accept(call.request);
        }
        return earlier.isEmpty() ? Optional.empty() : Optional.of(earlier.last());
    }

    /**
     * A request waits only for the removals and storage calls before this place. Usually that is its own. For a release, it is the oldest
     * unsent acquire of its lock, because that acquire may be waiting for the release, and later requests for the acquire. A renewal or the
     * acquire of another lock never waits for the release.
     */
    private Place waitLimitOf(Place place) {
        if (!place.isRelease()) {
            return place;
        }
        return place.locks.stream()
                .flatMap(lock -> queue(lock, Kind.ACQUIRES).headSet(place, false).stream())
                .filter(acquire -> acquire.request.purpose() == Purpose.WORK && !acquire.request.wasSent())
                .min(BY_AGE)
                .orElse(place);
    }

    int storageCallCount(Request request) {
        return queue(request.channel(), Kind.STORAGE_CALLS).size();
    }

    private void pingBehind(Place acquire) {
        acquire.needsPing = true;
        acquire.ping = acquire.request.isInFlight() ? ping.get() : null;
        if (acquire.ping != null) {
            var _ = acquire.ping.whenComplete((_, _) -> resumeAfter(acquire));
        }
    }

    /**
     * Whether a logout would cut this request short: it is irreversible, a release waits for it, or it waits for its turn and outlasts the
     * session.
     */
    boolean delaysLogout(Request request) {
        Place place = places.get(request);
        if (place == null) {
            return false;
        }
        boolean outlastsSession = place.isStorageCall() || request.operation().equals("setLock");
        return place.isIrreversible()
                || place.isFollowed
                || (place.isPostponed && !place.wasRefused && outlastsSession);
    }

    void onSent(Request request) {
        if (readsLocks(request)) {
            remove(request);
        }
        Place place = places.get(request);
        if (place == null) {
            return;
        }
        enqueue(place, place.channel, Kind.SENT);
        if (place.needsPing) {
            pingBehind(place);
        }
        if (place.isPostponed) {
            place.isPostponed = place.wasRefused && !request.mayBeQueued();
            resumeAfter(place);
        }
    }

    /** The request waits in the queue of a {@link RequestPace}, or is only reserved. */
    void onDelayed(Request request) {
        Place place = places.get(request);
        if (place != null) {
            place.isPostponed = true;
            place.isHeldBack = false;
        }
    }

    /** The service has answered a request that will be sent again. */
    void postpone(Request request) {
        Place place = places.get(request);
        if (place == null) {
            return;
        }
        if (place.isStorageCall()) {
            place.isRetriedWrite = request.isWrite();
        } else {
            place.isPostponed = true;
            place.wasRefused = true;
        }
        if (!request.wasSent()) {
            place.overtaken.clear();
            place.isReplyLost = false;
        }
        queue(place.channel, Kind.SENT).tailSet(place, false).stream()
                .filter(later -> later.request.wasSent() && later.dependsOn(place))
                .forEach(later -> later.overtaken.add(place));
        if (request.removesLocks()) {
            resumeAfter(place);
        }
    }

    /** Whether this final reply came out of turn, so that the request has to be repeated. */
    boolean needsRepeat(Request request, Frame reply) {
        Place place = places.get(request);
        if (place == null) {
            return false;
        }
        findOvertakingByTime(place, reply);
        if (request.purpose() != Purpose.WORK) {
            return false;
        }
        long code = reply.number("errorCode");
        boolean isEndOfWait =
                request.mayBeQueued() && (reply.number("waitedMs") > 0 || code == LocksException.NOT_ACQUIRED);
        List<Place> undoers = place.overtaken.stream()
                .filter(earlier ->
                        request.isWrite() || earlier.request.operation().equals(request.operation()))
                .toList();
        boolean isUndone = (request.isWrite() || OVERWRITING.contains(request.operation())) && !undoers.isEmpty();
        boolean needsRepeat = code == 0 ? isUndone : !place.overtaken.isEmpty() && !isEndOfWait;
        if (code == 0 && (request.isWrite() || request.operation().equals("setLock"))) {
            place.undoers = undoers;
        }
        place.endedWithoutEffect = code != 0 && !needsRepeat;
        place.overtaken.clear();
        return needsRepeat;
    }

    private void findOvertakingByTime(Place place, Frame reply) {
        long executedMillis = reply.number("timestamp") - reply.number("waitedMs");
        place.resentEarlier.stream()
                .filter(earlier -> earlier.effectMillis > executedMillis)
                .forEach(place.overtaken::add);
        place.resentEarlier.clear();
        if (reply.number("errorCode") != 0) {
            return;
        }
        place.effectMillis = executedMillis;
        if (place.request.wasResent()) {
            Stream<NavigableSet<Place>> ownQueues = place.isStorageCall()
                    ? Stream.of(queue(place.channel, Kind.STORAGE_CALLS))
                    : place.locks.stream().map(lock -> queue(lock, Kind.ALL));
            ownQueues
                    .flatMap(queue -> queue.tailSet(place, false).stream().takeWhile(later -> later.request.wasSent()))
                    .filter(later -> later.request.wasResent() && later.dependsOn(place))
                    .forEach(later -> later.resentEarlier.add(place));
        }
    }

    /**
     * Decides whether to drop a repeat that is due. If nothing has undone the request after all, its repeat could only undo the changes of
     * others.
     */
    boolean dropsRepeat(Request request) {
        Place place = places.get(request);
        if (place == null || place.undoers.isEmpty() || request.wasSent()) {
            return false;
        }
        place.endedWithoutEffect = place.undoers.stream().allMatch(earlier -> earlier.hasNotUndone(place));
        return place.endedWithoutEffect;
    }

    /**
     * Whether this is a release whose grant has ended with its channel meanwhile. A removal behind a batch of acquires holds back all their
     * releases, and the service would count so many needless ones as a flood. A hand-over is still sent, because it has to fail.
     */
    boolean isNeedlessRelease(Request request) {
        Place place = places.get(request);
        Request removal = place == null ? null : place.unsentRemoval;
        return removal != null && removal.state() == Future.State.SUCCESS && !request.isCommitOrHandOver();
    }

    /** Lets the requests that have only waited for this one try again, once the reply at hand has been handled. */
    private void resumeAfter(Place place) {
        for (Place later : place.followers) {
            if (later.awaited.remove(place) && later.awaited.isEmpty()) {
                due.add(later);
            }
        }
        place.followers.clear();
        if (!due.isEmpty()) {
            loop.execute(this::transmitDue);
        }
    }

    /** Follows each chain within one task, so that neither a release nor the logout gets between its requests. */
    private void transmitDue() {
        for (Place place = due.pollFirst(); place != null; place = due.pollFirst()) {
            if (place.isHeldBack) {
                transmit.accept(place.request);
            }
        }
    }

    /** Oldest first. */
    private NavigableSet<Place> queue(LockRef subject, Kind kind) {
        NavigableSet<Place> queue = queues.get(new Key(subject, kind));
        return queue == null ? new TreeSet<>(BY_AGE) : queue;
    }
}
