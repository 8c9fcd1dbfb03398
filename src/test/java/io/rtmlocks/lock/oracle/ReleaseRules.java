// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code releaseLock}, {@code commitLock} and {@code revokeLock}. */
final class ReleaseRules {

    private final Oracle oracle;
    private final Model model;

    ReleaseRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    void releaseLock(Request.ReleaseLock command) {
        if (!command.lockNames().isEmpty()) {
            oracle.requests.executeOnce(command, session -> releaseList(session, command));
            return;
        }
        oracle.requests.withLock(command, (session, lock) -> {
            ModelHolder own = releasedBy(lock, session, command);
            boolean isTokenValid =
                    command.fencingToken() == 0 || (own != null && command.fencingToken() == own.fencingToken);
            if (own != null && isTokenValid && !command.to().isEmpty() && lock.isModerated) {
                oracle.replies.rejectFor(
                        lock, session, command, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.MODERATED);
            } else if (own != null && isTokenValid && !command.to().isEmpty()) {
                handOver(session, own, command);
            } else if (own != null && isTokenValid) {
                oracle.replies.reply(session, command, new Reply.Released(lock.channel, lock.name));
                oracle.grants.endOwnership(own, LockEvent.Type.RELEASED, causeOf(own, command), session.userId);
            } else {
                oracle.replies.reject(
                        session, command, Rejection.Kind.NOT_OWNER, null, oracle.replies.currentOwner(lock));
            }
        });
    }

    /** Somebody who waits for this lock alone, and can have it in the place of the owner, gets it before all others. */
    private void handOver(ModelSession session, ModelHolder own, Request.ReleaseLock command) {
        ModelLock lock = own.lock;
        int place = model.holders.indexOf(own);
        model.holders.remove(own);
        model.heir = model.queue(lock).stream()
                .filter(waiter ->
                        waiter.session().online && waiter.session().userId.equals(command.to()))
                .filter(waiter -> waiter.list().isEmpty() && oracle.acquiring.hasRoom(lock, waiter.isShared()))
                .findFirst()
                .orElse(null);
        model.holders.add(place, own);
        if (model.heir == null) {
            oracle.replies.reject(
                    session,
                    command,
                    Rejection.Kind.NOT_ACQUIRED,
                    Rejection.Cause.NOT_WAITING,
                    oracle.replies.currentOwner(lock));
            return;
        }
        oracle.replies.reply(session, command, new Reply.Released(lock.channel, lock.name));
        oracle.grants.endOwnership(own, LockEvent.Type.RELEASED, LockEvent.Cause.RELEASED, session.userId);
    }

    private void releaseList(ModelSession session, Request.ReleaseLock command) {
        for (String name : command.lockNames()) {
            ModelLock lock = model.findLock(command.channel(), name);
            if (lock == null) {
                ModelLock missing = new ModelLock(command.channel(), name, 0);
                oracle.replies.rejectFor(missing, session, command, Rejection.Kind.NO_SUCH_LOCK, null);
                return;
            }
            if (releasedBy(lock, session, command) == null) {
                oracle.replies.rejectFor(lock, session, command, Rejection.Kind.NOT_OWNER, null);
                return;
            }
        }
        oracle.replies.reply(session, command, new Reply.LocksReleased(command.channel()));
        for (String name : command.lockNames()) {
            ModelHolder own = releasedBy(model.findLock(command.channel(), name), session, command);
            oracle.grants.endOwnership(own, LockEvent.Type.RELEASED, causeOf(own, command), session.userId);
        }
    }

    private @Nullable ModelHolder releasedBy(ModelLock lock, ModelSession session, Request.ReleaseLock command) {
        ModelHolder own = model.findHolder(lock, session);
        ModelHolder meant = own == null && !command.keep() ? oracle.grants.keptFor(lock, session, false) : own;
        boolean isLater = meant != null
                && meant.session == session
                && command.acquireId() > 0
                && meant.acquireId > command.acquireId();
        return isLater ? null : meant;
    }

    private LockEvent.Cause causeOf(ModelHolder own, Request.ReleaseLock command) {
        return command.keep() && oracle.grants.isOutlasted(own, LockEvent.Cause.LOGOUT)
                ? LockEvent.Cause.LOGOUT
                : LockEvent.Cause.RELEASED;
    }

    void release(ModelHolder own) {
        oracle.grants.endOwnership(own, LockEvent.Type.RELEASED, LockEvent.Cause.RELEASED, own.session.userId);
    }

    void commitLock(ModelSession session, Request.CommitLock request) {
        List<ModelHolder> grants = new ArrayList<>();
        for (String name : request.hasList() ? request.lockNames() : List.of(request.lockName())) {
            ModelLock lock = model.findLock(request.channel(), name);
            ModelHolder own = model.findHolder(lock, session);
            if (lock == null) {
                oracle.replies.rejectFor(
                        new ModelLock(request.channel(), name, 0), session, request, Rejection.Kind.NO_SUCH_LOCK, null);
                return;
            } else if (own == null || (request.fencingToken() != 0 && request.fencingToken() != own.fencingToken)) {
                oracle.replies.rejectFor(lock, session, request, Rejection.Kind.NOT_OWNER, null);
                return;
            }
            grants.add(own);
        }
        commit(session, request, grants);
    }

    void commit(ModelSession session, Request request, List<ModelHolder> grants) {
        ModelLock shared =
                Model.first(grants.stream().map(own -> own.lock).toList(), lock -> model.owner(lock).isShared);
        if (shared != null) {
            oracle.replies.rejectFor(shared, session, request, Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.OTHER_MODE);
            return;
        }
        ChannelKey channel = request.channel();
        String author = grants.get(0).session.userId;
        Reply reply =
                model.storage.write(request.commit().toWrite(channel), true, true, author, model.moment.utcMillis());
        if (reply.rejection() != null) {
            oracle.replies.reply(session, request, Reply.Rejected.of(request, reply.rejection()));
            return;
        }
        oracle.replies.reply(session, request, reply);
        if (model.storage.wasChanged()) {
            model.effects.add(new Effect.StorageEventPublished(
                    model.storage.event(channel, false, author, model.moment.utcMillis())));
        }
        grants.forEach(
                request.commit().removes()
                        ? own -> oracle.lifecycle.removeWithGrants(own.lock, author, () -> {})
                        : this::release);
    }

    void revokeLock(Request.RevokeLock command) {
        oracle.requests.withLock(command, (session, lock) -> {
            List<ModelHolder> revoked = model.holdersOf(lock).stream()
                    .filter(holder -> command.owner() == null || command.owner().equals(holder.session.userId))
                    .filter(holder -> command.fencingToken() == 0 || command.fencingToken() == holder.fencingToken)
                    .toList();
            if (revoked.isEmpty()) {
                oracle.replies.reject(
                        session, command, Rejection.Kind.NOT_OWNER, null, oracle.replies.currentOwner(lock));
                return;
            }
            revoked.forEach(holder -> oracle.events.sendLoss(holder, LockEvent.Cause.REVOKED));
            String firstOwner = revoked.get(0).session.userId;
            oracle.replies.reply(
                    session, command, new Reply.Revoked(lock.channel, lock.name, firstOwner, revoked.size()));
            revoked.forEach(holder -> oracle.grants.endOwnership(
                    holder, LockEvent.Type.RELEASED, LockEvent.Cause.REVOKED, session.userId));
        });
    }
}
