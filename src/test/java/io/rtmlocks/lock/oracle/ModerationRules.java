// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a host does with a queue: {@code admitWaiter}, {@code moveWaiter} and {@code dropWaiter}. */
final class ModerationRules {

    private final Oracle oracle;
    private final Model model;

    ModerationRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    static boolean takesAllSeats(ModelLock lock, boolean isShared) {
        return lock.isModerated && lock.maxHolders > 1 && !isShared;
    }

    void endExclusiveWaits(ModelLock lock) {
        model.queue(lock).stream()
                .filter(waiter -> takesAllSeats(lock, waiter.isShared()))
                .forEach(waiter -> oracle.waiting.rejectWaiter(waiter, Rejection.Cause.MODERATED));
    }

    void admit(Request.AdmitWaiter command) {
        oracle.requests.withLock(command, (host, lock) -> {
            ModelWaiter waiter = waitsOf(command.userId(), lock).stream()
                    .filter(each -> each.session().online)
                    .findFirst()
                    .orElse(null);
            boolean isSeated = seatOf(command.userId(), lock) != null;
            if (!lock.isModerated) {
                refuse(lock, host, command, Rejection.Cause.NOT_MODERATED);
            } else if (!isSeated && waiter == null) {
                refuse(lock, host, command, Rejection.Cause.NOT_WAITING);
            } else if (!isSeated && !oracle.acquiring.hasRoom(lock, waiter.isShared())) {
                refuse(lock, host, command, Rejection.Cause.BUSY);
            } else {
                if (!isSeated) {
                    oracle.settlement.grantTo(waiter, lock);
                }
                long token = seatOf(command.userId(), lock).fencingToken;
                oracle.replies.reply(
                        host, command, new Reply.Admitted(lock.channel, lock.name, command.userId(), token));
            }
        });
    }

    void move(Request.MoveWaiter command) {
        oracle.requests.withLock(command, (host, lock) -> {
            List<String> others = raisedHands(lock);
            if (!lock.isModerated) {
                refuse(lock, host, command, Rejection.Cause.NOT_MODERATED);
            } else if (!others.remove(command.userId())) {
                refuse(lock, host, command, Rejection.Cause.NOT_WAITING);
            } else {
                List<WaiterKey> moved = waitsOf(command.userId(), lock).stream()
                        .filter(waiter -> waiter.takeOverSerial() == 0)
                        .map(ModelWaiter::key)
                        .toList();
                lock.order.removeAll(moved);
                int index = model.queue(lock).stream()
                        .filter(waiter -> others.indexOf(waiter.session().userId) + 1 >= command.position())
                        .mapToInt(waiter -> lock.order.indexOf(waiter.key()))
                        .min()
                        .orElse(lock.order.size());
                lock.order.addAll(index, moved);
                int position = raisedHands(lock).indexOf(command.userId()) + 1;
                oracle.replies.reply(host, command, new Reply.Moved(lock.channel, lock.name, position));
                oracle.events.queueChanged(lock);
            }
        });
    }

    void drop(Request.DropWaiter command) {
        oracle.requests.withLock(command, (host, lock) -> {
            List<ModelWaiter> dropped =
                    command.userId().isEmpty() ? model.queue(lock) : waitsOf(command.userId(), lock);
            Revocation drop = new Revocation(host.userId, command.reason());
            Rejection rejection = new Rejection(
                    Rejection.Kind.NOT_ACQUIRED,
                    "",
                    new Rejection.Detail(Rejection.Cause.DROPPED, null, null, "", 0, false, drop));
            for (ModelWaiter waiter : dropped) {
                oracle.waiting.removeWaiter(waiter);
                oracle.replies.reply(
                        waiter, new Reply.Rejected(Operation.ACQUIRE_LOCK, lock.channel, lock.name, rejection));
                waiter.locks().forEach(oracle.events::queueChanged);
                waiter.locks().forEach(oracle.settlement::touch);
            }
            oracle.replies.reply(host, command, new Reply.Dropped(lock.channel, lock.name, dropped.size()));
        });
    }

    private List<ModelWaiter> waitsOf(String userId, ModelLock lock) {
        return model.queue(lock).stream()
                .filter(waiter -> waiter.session().userId.equals(userId))
                .toList();
    }

    private @Nullable ModelHolder seatOf(String userId, ModelLock lock) {
        return model.holdersOf(lock).stream()
                .filter(holder -> holder.session.userId.equals(userId) && (!holder.isLeft || holder.isForUser))
                .findFirst()
                .orElse(null);
    }

    private List<String> raisedHands(ModelLock lock) {
        List<String> users = new ArrayList<>();
        for (ModelWaiter waiter : model.queue(lock)) {
            String userId = waiter.session().userId;
            if (!users.contains(userId) && seatOf(userId, lock) == null) {
                users.add(userId);
            }
        }
        return users;
    }

    private void refuse(ModelLock lock, ModelSession host, Request command, Rejection.Cause cause) {
        oracle.replies.rejectFor(lock, host, command, Rejection.Kind.NOT_ACQUIRED, cause);
    }
}
