// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.LockView.OwnerView;
import io.rtmlocks.lock.model.Profile;
import io.rtmlocks.lock.model.QueueView;
import io.rtmlocks.lock.model.QueueView.WaiterPosition;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Copies the mutable state of a lock into the immutable records that leave the table. */
final class Views {

    private Views() {}

    /**
     * @param viewer the session that sees the view, null for an operator
     * @param nowMillis the monotonic time, null to leave out countdowns
     */
    static LockView lock(
            Lock lock, @Nullable Session viewer, @Nullable List<LockView.WaiterView> queue, @Nullable Long nowMillis) {
        Owner owner = lock.owner();
        boolean isShared = lock.isShared();
        return new LockView(
                lock.name(),
                owner == null ? OwnerView.NONE : owner(owner, true, nowMillis),
                lock.ttlSeconds,
                lock.queue.size(),
                queue,
                lock.limits,
                owner == null || nowMillis == null ? 0 : owner.leftMillis(nowMillis),
                isShared ? lock.owners.size() : 0,
                isShared ? ownersSeenBy(lock, viewer, nowMillis) : List.of());
    }

    /** @param nowMillis the monotonic time, null to leave out countdowns */
    private static OwnerView owner(Owner owner, boolean withProfile, @Nullable Long nowMillis) {
        return new OwnerView(
                owner.session.userId,
                owner.sinceUtcMillis,
                owner.isOnline(),
                owner.fencingToken,
                nowMillis == null ? 0 : owner.expiresInMillis(nowMillis),
                owner.note(),
                nowMillis == null ? 0 : owner.leftMillis(nowMillis),
                withProfile ? owner.terms.profile() : null);
    }

    private static List<OwnerView> ownersSeenBy(Lock lock, @Nullable Session viewer, @Nullable Long nowMillis) {
        List<Owner> holders = lock.owners.firstOnes();
        Owner own = viewer == null ? null : lock.grantOf(viewer);
        if (own != null && !own.isShown) {
            holders.add(own);
        }
        return owners(holders, nowMillis);
    }

    static List<OwnerView> owners(List<Owner> holders, @Nullable Long nowMillis) {
        return IntStream.range(0, holders.size())
                .mapToObj(i -> owner(holders.get(i), i < Profile.LISTED_MAX, nowMillis))
                .toList();
    }

    /** @param nowMillis the monotonic time, null to leave out the owners */
    static QueueView queue(Lock lock, int waitersMax, @Nullable Long nowMillis) {
        List<Owner> owners = nowMillis == null ? List.of() : lock.owners.firstOnes();
        return new QueueView(
                lock.channelKey(),
                lock.name(),
                lock.queue.size(),
                lock.queue.views(waitersMax, waiter -> false),
                owners(owners.subList(0, Math.min(owners.size(), QueueView.WAITERS_MAX)), nowMillis));
    }

    static WaiterPosition position(Waiter waiter, Lock lock, int position) {
        Session session = waiter.session;
        return new WaiterPosition(
                session.gateway,
                session.id,
                session.epoch,
                waiter.requestId,
                lock.channelKey(),
                lock.name(),
                position,
                lock.queue.size(),
                0);
    }

    /**
     * The event for a lock that is in its new state already, under the present event number of its channel.
     *
     * @param changed the owner that came or left, null for none
     */
    static LockEvent event(
            LockEvent.Type type,
            Lock lock,
            @Nullable Owner changed,
            String publisher,
            Lock.FormerOwner former,
            ApplyContext context) {
        Owner owner = lock.owner();
        Owner described = changed == null ? owner : changed;
        boolean changesList = changed != null && changed.terms.isShared() && changed.isShown;
        long nowMillis = context.moment.monotonicMillis();
        return new LockEvent(
                type,
                lock.channelKey(),
                lock.name(),
                owner == null ? "" : owner.session.userId,
                lock.ttlSeconds,
                changed == null ? 0 : changed.fencingToken,
                publisher,
                former.userId(),
                former.cause(),
                lock.channel().seq,
                context.moment.utcMillis(),
                described != null && described.terms.isShared(),
                lock.owners.size(),
                changesList ? owners(lock.owners.firstOnes(), nowMillis) : List.of(),
                type == LockEvent.Type.RELEASED ? context.revocation : null,
                type == LockEvent.Type.SET ? lock.limits : null,
                owner != null && owner.isKept() ? owner.expiresInMillis(nowMillis) : 0,
                type == LockEvent.Type.ACQUIRED && changed != null ? changed.note() : "",
                owner == null ? null : owner.terms.profile());
    }

    static Hold hold(Owner owner, Hold.@Nullable End end) {
        return new Hold(
                owner.lock.channelKey(),
                owner.lock.name(),
                owner.session.userId,
                holdStart(owner),
                owner.fencingToken,
                owner.terms.isShared(),
                owner.note(),
                owner.terms.lease(),
                end);
    }

    static Hold.Start holdStart(Owner owner) {
        return owner.holdStart == null ? new Hold.Start(owner.fencingToken, owner.sinceUtcMillis) : owner.holdStart;
    }
}
