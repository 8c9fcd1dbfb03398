// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import java.util.List;

/** The requests for storage and their lock guards. {@link ModelStorage} has the items. */
final class StorageRules {

    private final Oracle oracle;
    private final Model model;

    StorageRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    void writeMetadata(Request.WriteMetadata command) {
        oracle.requests.executeOnce(command, session -> {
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
            boolean isNewChannel = !model.nonEmptyChannels.contains(command.channel());
            boolean hasRoom = !isNewChannel || oracle.room.hasRoomForChannel();
            Reply reply = model.storage.write(command, isGuardSatisfied, hasRoom, author, model.moment.utcMillis());
            oracle.replies.reply(session, command, reply);
            if (model.storage.wasChanged()) {
                oracle.channels.markNonEmpty(command.channel());
                model.effects.add(new Effect.StorageEventPublished(
                        model.storage.event(command.channel(), false, author, model.moment.utcMillis())));
            }
        });
    }

    void getMetadata(Request.GetMetadata command) {
        oracle.requests.executeOnce(
                command, session -> oracle.replies.reply(session, command, model.storage.read(command.channel())));
    }

    boolean ownsGuard(ModelSession session, ChannelKey channel, String lockName, long fencingToken, boolean isShared) {
        ModelHolder own = model.findHolder(model.findLock(channel, lockName), session);
        return own != null && (isShared || !own.isShared) && (fencingToken == 0 || fencingToken == own.fencingToken);
    }

    private boolean isTicketValid(Request.WriteMetadata command) {
        ModelLock lock = model.findLock(command.channel(), command.lockName());
        List<ModelHolder> owners = lock == null ? List.of() : model.holdersOf(lock);
        return owners.stream()
                .anyMatch(owner -> owner.fencingToken == command.guard().fencingToken()
                        && owner.session.userId.equals(command.guard().ticketUserId()));
    }
}
