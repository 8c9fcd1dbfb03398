// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import io.rtmlocks.client.Requests.Purpose;
import io.rtmlocks.client.Requests.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests that change a lock in the order in which they were made, although some are paced, or refused and retried. Requests
 * leave without waiting for each other as long as none is delayed, and a wrong order could be repaired by repeating one.
 *
 * <p>A request is <i>postponed</i> until it is sent if it is delayed inside the client, and until its reply once it has been refused. An
 * acquire that waits may be queued for hours, so it is never postponed beyond being sent.
 *
 * <pre>
 * a later request for the same lock | what happens to it
 * ----------------------------------+--------------------------------------------------------------------
 * has not been sent yet             | it is held back by a postponed request, and so is postponed too
 * is irreversible, or follows one   | it also waits for the earlier reply, except that of a waiting acquire
 * keeps the lock                    | it only waits until an earlier request that keeps the lock is sent
 * releases the lock                 | it only waits for a hand-over, an irreversible request or the storage;
 *                                   |   AcquireCall and Renewal undo an acquire that it overtakes
 * is a write that the lock guards   | it waits for an irreversible request, or a postponed acquire or release
 * has overtaken, and failed         | it is repeated in its turn, and its caller gets the second reply
 * has overtaken, and succeeded      | it is repeated in its turn if the postponed request may undo it
 * is a setLock that waits for that  | it is dropped if the postponed request ends without effect
 * </pre>
 *
 * A channel's storage is shared by its locks, so its reads, writes and commits also wait for a postponed commit, and for a read or write
 * that is held back. A request that frees a lock waits for the replies to the channel's earlier reads and writes, so that the next owner
 * finds what was written. A commit to the storage only waits for those that are postponed, refused or guarded by its lock, because commits
 * and writes could otherwise never be on their way together. Reads and writes are never repeated here. A channel's removal counts as a
 * request for each of its locks and for its storage.
 *
 * <p>A {@code getLock} or {@code getTicket} of the application must not find an owner whose release has not left yet. Until it is sent, it
 * counts as a request for each lock that it reads and that such a request frees.
 *
 * <p>A removal can still overtake a waiting acquire whose refusal is on its way; {@link SessionLocks#start} then ends that acquire. A
 * removal with {@code onlyIfFree} must not cost the client a lock, so it waits for a ping behind the acquire: a node refuses a request
 * before it answers a later ping.
 * Confined to the event loop.
 */
final class LockOrder {
    /** These must not happen twice, because somebody else may have the lock by then. So they cannot be repeated to repair the order. */
    private static final Set<String> IRREVERSIBLE = Set.of(
            "removeLock", "revokeLock", "commitLock", "removeChannel", "admitWaiter", "moveWaiter", "dropWaiter");

    /** The operations whose success is undone by an earlier request of the same kind that takes effect afterwards. */
    private static final Set<String> OVERWRITING = Set.of("setLock", "askForLock");

    private static final Set<String> OTHER_CHANGES = Set.of("acquireLock", "changeWait", "releaseLock");

    private static final Set<String> FREEING = Set.of("releaseLock", "commitLock", "removeLock", "revokeLock");

    /** The place of a request in the queues of its locks. */
    private final class Place {
        private final Request request;
        private final Set<LockRef> locks = new LinkedHashSet<>();
        private final long number = ++lastNumber;

        /** The earlier requests that may take effect after the attempts under the request's current id. */
        private final Set<Place> overtaken = new HashSet<>();

        /** For a {@code setLock} that has succeeded: the earlier requests because of which it is repeated. */
        private List<Place> undoers = List.of();

        /** For a read or write: the requests that free a lock, and have waited for its reply. */
        private final Set<Place> followers = new LinkedHashSet<>();

        /** For a read or write: whether a request that frees a lock has waited for it or for a later one. */
        private boolean isFollowed;

        /** For a waiting acquire that a removal with {@code onlyIfFree} waits for: the ping behind its latest attempt. */
        private @Nullable CompletableFuture<?> ping;

        private boolean needsPing;
        private boolean endedWithoutEffect;
        private boolean isPostponed;
        private boolean isHeldBack;
        private boolean wasRefused;

        Place(Request request) {
            this.request = request;
        }

        boolean waitsFor(Place earlier) {
            if (isRelease()) {
                return earlier.request.needsGrantOf(request)
                        || (earlier.isRemovalOrRevocation() && !earlier.followsUnsentAcquire());
            }
            if (request.purpose() == Purpose.KEEPS_LOCK) {
                return earlier.isPostponed
                        && earlier.request.purpose() == Purpose.KEEPS_LOCK
                        && !earlier.request.isInFlight();
            }
            boolean isRemovalInvolved = request.removesChannel() || earlier.request.removesChannel();
            if (request.operation().equals("commitLock") && earlier.isStorageCall()) {
                return earlier.isPostponed || earlier.request.wasRefused() || sharesLockWith(earlier);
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

        void setHeldBack(boolean isNow) {
            if (isNow != isHeldBack) {
                isHeldBack = isNow;
                queuesOf(this).forEach(queue -> queue.setHeldBack(this));
            }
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

        private boolean sharesLockWith(Place other) {
            return locks.stream().anyMatch(lock -> !lock.equals(lock.ofChannel()) && other.locks.contains(lock));
        }

        /** Such an acquire may be waiting for a later release, which therefore must not wait for this request. */
        private boolean followsUnsentAcquire() {
            return before(this).anyMatch(earlier -> earlier.isAcquire() && !earlier.request.wasSent());
        }
    }

    /** The pending requests of a lock, or of a channel's storage, oldest first. */
    private static final class Queue {
        private static final Comparator<Place> BY_AGE = Comparator.comparingLong(place -> place.number);

        private final NavigableSet<Place> all = new TreeSet<>(BY_AGE);

        /** An index, so that a reply need not visit the requests of a batch that are only waiting to be paced. */
        private final NavigableSet<Place> heldBack = new TreeSet<>(BY_AGE);

        /** For a channel's storage: an index of its reads and writes. */
        private final NavigableSet<Place> storageCalls = new TreeSet<>(BY_AGE);

        void setHeldBack(Place place) {
            if (place.isHeldBack) {
                heldBack.add(place);
            } else {
                heldBack.remove(place);
            }
        }
    }

    private final EventLoop loop;
    private final Consumer<Request> transmit;
    private final Consumer<Request> onAwaited;
    private final Supplier<CompletableFuture<?>> ping;
    private final Map<Request, Place> places = new HashMap<>();
    private final Map<LockRef, Queue> queues = new HashMap<>();

    /** The pending removals of each channel. */
    private final Map<LockRef, List<Place>> removals = new HashMap<>();

    /** The pending requests of each channel that free a lock. */
    private final Map<LockRef, Set<Place>> freeing = new HashMap<>();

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
            Place place = new Place(request);
            places.put(request, place);
            request.locks().forEach(lock -> join(place, lock));
            request.storageChannel().ifPresent(channel -> join(place, channel));
            if (request.removesChannel()) {
                LockRef channel = request.storageChannel().orElseThrow();
                queues.keySet().stream()
                        .filter(lock -> lock.ofChannel().equals(channel))
                        .toList()
                        .forEach(lock -> join(place, lock));
                removals.computeIfAbsent(channel, key -> new ArrayList<>()).add(place);
            }
            if (FREEING.contains(request.operation())) {
                freeing.computeIfAbsent(request.channel(), key -> new LinkedHashSet<>())
                        .add(place);
            }
        } else if (readsLocks(request)) {
            locksToBeFreed(request).forEach(lock -> join(places.computeIfAbsent(request, Place::new), lock));
        }
    }

    private static boolean readsLocks(Request request) {
        boolean isRead =
                request.operation().equals("getLock") || request.operation().equals("getTicket");
        return isRead && request.purpose() == Purpose.WORK && !request.mayBeHeld();
    }

    /** The locks that this request reads, and that an unsent request frees. */
    private List<LockRef> locksToBeFreed(Request read) {
        return freeing.getOrDefault(read.channel(), Set.of()).stream()
                .filter(place -> place.isPostponed && !place.wasRefused)
                .flatMap(place -> place.request.locks().stream())
                .filter(lock ->
                        read.operation().equals("getLock") || read.locks().contains(lock))
                .toList();
    }

    /** Adds the request to a lock's queue, where it also finds the pending removals of the channel. */
    private void join(Place place, LockRef lock) {
        Queue queue = queues.computeIfAbsent(lock, key -> new Queue());
        for (Place each : Stream.concat(removals.getOrDefault(lock.ofChannel(), List.of()).stream(), Stream.of(place))
                .toList()) {
            if (each.locks.add(lock)) {
                queue.all.add(each);
                queue.setHeldBack(each);
                if (each.isStorageCall() && lock.equals(lock.ofChannel())) {
                    queue.storageCalls.add(each);
                }
            }
        }
    }

    void remove(Request request) {
        Place place = places.remove(request);
        if (place == null) {
            return;
        }
        place.isPostponed = false;
        place.setHeldBack(false);
        resumeAfter(place);
        resume(List.copyOf(place.followers));
        queuesOf(place).forEach(queue -> queue.storageCalls.remove(place));
        request.storageChannel()
                .ifPresent(channel -> removals.computeIfPresent(
                        channel, (key, all) -> all.remove(place) && all.isEmpty() ? null : all));
        freeing.computeIfPresent(request.channel(), (key, all) -> all.remove(place) && all.isEmpty() ? null : all);
        for (LockRef lock : place.locks) {
            queues.computeIfPresent(
                    lock, (key, queue) -> queue.all.remove(place) && queue.all.isEmpty() ? null : queue);
        }
    }

    /** Decides whether a request that is due has to wait for an earlier one. If not, the caller sends it. */
    boolean holdsBack(Request request) {
        Place place = places.get(request);
        if (place == null) {
            return false;
        }
        List<Place> awaited = before(place).filter(place::waitsFor).toList();
        awaited.forEach(earlier -> onAwaited.accept(earlier.request));
        if (request.removesOnlyIfFree()) {
            awaited.stream()
                    .filter(earlier -> earlier.request.mayBeQueued() && !earlier.needsPing)
                    .forEach(this::pingBehind);
        }
        boolean followsStorage = followsStorage(place);
        place.setHeldBack(followsStorage || !awaited.isEmpty());
        place.isPostponed |= place.isHeldBack;
        return place.isHeldBack;
    }

    /** Decides whether a request has to wait for reads or writes because it frees a lock. If so, it follows the latest of them. */
    private boolean followsStorage(Place place) {
        Request request = place.request;
        if (!FREEING.contains(request.operation()) || request.storageChannel().isPresent()) {
            return false;
        }
        NavigableSet<Place> calls = storageCallsOf(request);
        if (calls.isEmpty()) {
            return false;
        }
        NavigableSet<Place> earlier = calls.headSet(unsentAcquireBefore(place).orElse(place), false);
        if (earlier.isEmpty()) {
            return false;
        }
        earlier.last().followers.add(place);
        for (Place call : earlier.descendingSet()) {
            if (call.isFollowed) {
                break;
            }
            call.isFollowed = true;
            onAwaited.accept(call.request);
        }
        return true;
    }

    /** Such an acquire may be waiting for this release, and later writes for the acquire. */
    private Optional<Place> unsentAcquireBefore(Place place) {
        return before(place)
                .filter(earlier -> place.isRelease() && earlier.isAcquire())
                .filter(acquire -> acquire.request.purpose() == Purpose.WORK && !acquire.request.wasSent())
                .min(Queue.BY_AGE);
    }

    /** The pending reads and writes in the channel of this request, oldest first. */
    private NavigableSet<Place> storageCallsOf(Request request) {
        Queue queue = queues.get(request.channel());
        return queue == null ? new TreeSet<>(Queue.BY_AGE) : queue.storageCalls;
    }

    int storageCallCount(Request request) {
        return storageCallsOf(request).size();
    }

    private void pingBehind(Place acquire) {
        acquire.needsPing = true;
        acquire.ping = acquire.request.isInFlight() ? ping.get() : null;
        if (acquire.ping != null) {
            var unused = acquire.ping.whenComplete((reply, failure) -> resumeAfter(acquire));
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
        if (place != null && place.needsPing) {
            pingBehind(place);
        }
        if (place != null && place.isPostponed) {
            place.isPostponed = place.wasRefused && !request.mayBeQueued();
            resumeAfter(place);
        }
    }

    /** The request waits in the queue of a {@link RequestPace}, or is only reserved. */
    void onDelayed(Request request) {
        Place place = places.get(request);
        if (place != null) {
            place.isPostponed = true;
            place.setHeldBack(false);
        }
    }

    /** The service has answered a request that will be sent again. */
    void postpone(Request request) {
        Place place = places.get(request);
        if (place == null || place.isStorageCall()) {
            return;
        }
        place.isPostponed = true;
        place.wasRefused = true;
        if (!request.wasSent()) {
            place.overtaken.clear();
        }
        after(place)
                .filter(later -> later.request.wasSent() && !later.isStorageCall() && later.sharesLockWith(place))
                .forEach(later -> later.overtaken.add(place));
    }

    /** Whether this final reply came out of turn, so that the request has to be repeated. */
    boolean needsRepeat(Request request, Frame reply) {
        Place place = places.get(request);
        if (place == null || request.purpose() != Purpose.WORK) {
            return false;
        }
        long code = reply.number("errorCode");
        boolean isEndOfWait =
                request.mayBeQueued() && (reply.number("waitedMs") > 0 || code == LocksException.NOT_ACQUIRED);
        List<Place> undoers = place.overtaken.stream()
                .filter(earlier -> earlier.request.operation().equals(request.operation()))
                .toList();
        boolean isUndone = OVERWRITING.contains(request.operation()) && !undoers.isEmpty();
        boolean needsRepeat = code == 0 ? isUndone : !place.overtaken.isEmpty() && !isEndOfWait;
        if (code == 0 && request.operation().equals("setLock")) {
            place.undoers = undoers;
        }
        place.endedWithoutEffect = code != 0 && !needsRepeat;
        place.overtaken.clear();
        return needsRepeat;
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
        place.endedWithoutEffect = place.undoers.stream().allMatch(earlier -> earlier.endedWithoutEffect);
        return place.endedWithoutEffect;
    }

    /** Lets the later requests that were held back try again, once the reply at hand has been handled. */
    private void resumeAfter(Place place) {
        resume(queuesOf(place)
                .flatMap(queue -> queue.heldBack.tailSet(place, false).stream())
                .toList());
    }

    private void resume(List<Place> heldBack) {
        if (!heldBack.isEmpty()) {
            loop.execute(() -> heldBack.stream()
                    .filter(later -> later.isHeldBack && before(later).noneMatch(later::waitsFor))
                    .forEach(later -> transmit.accept(later.request)));
        }
    }

    private Stream<Place> before(Place place) {
        return queuesOf(place).flatMap(queue -> queue.all.headSet(place, false).stream());
    }

    private Stream<Place> after(Place place) {
        return queuesOf(place).flatMap(queue -> queue.all.tailSet(place, false).stream());
    }

    private Stream<Queue> queuesOf(Place place) {
        return place.locks.stream().map(queues::get).filter(Objects::nonNull);
    }
}
