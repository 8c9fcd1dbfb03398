// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import java.util.List;

/**
 * Removes a channel in one step: its owners lose their locks, its waiters are rejected, and its locks and storage are deleted.
 *
 * <p>Subscribers get one new snapshot instead of an event for each lock, so the work does not grow with their number. The channel's
 * numbers stay, as for any {@linkplain Channels empty channel}.
 */
final class ChannelRemoval {

    private ChannelRemoval() {}

    static void execute(Request.RemoveChannel request, Session session, ApplyContext context) {
        Channel channel = context.channels.getNonEmpty(request.channel());
        if (channel == null) {
            context.reply(session, new Reply.ChannelRemoved(request.channel(), 0, 0));
        } else if (request.unusedSinceUtcMillis() != 0
                && context.uses.wasUsedAfter(request.unusedSinceUtcMillis(), channel)) {
            context.reject(
                    session,
                    Rejection.of(Rejection.Kind.NOT_ACQUIRED, Rejection.Cause.BUSY, "the channel has been used since"));
        } else {
            Reply reply = new Reply.ChannelRemoved(
                    channel.key, channel.locks.size(), channel.metadata.items().size());
            remove(channel, session.userId, context);
            context.reply(session, reply);
        }
    }

    /** @param publisher the user who removes the channel, empty for an expiry */
    static void remove(Channel channel, String publisher, ApplyContext context) {
        List<Lock> locks = List.copyOf(channel.locks.values());
        for (Lock lock : locks) {
            lock.leaveChannel(context);
            lock.endAllGrants(LockEvent.Cause.CHANNEL_REMOVED, context);
        }

        Rejection removed = Rejection.of(
                Rejection.Kind.NOT_ACQUIRED,
                Rejection.Cause.CHANNEL_REMOVED,
                "the channel was removed by '" + publisher + "'");
        List<Lock> awaited =
                locks.stream().filter(lock -> !lock.queue.isEmpty()).toList();
        for (Lock lock : awaited) {
            lock.queue.toList().forEach(waiter -> waiter.rejectWithChannel(removed, context));
            lock.queueChanged(context);
        }

        channel.metadata.clear();
        channel.seq = context.rules.nextSeq(channel.seq);
        context.effects.add(new Effect.ChannelRemoved(channel.key, channel.seq, channel.storageSnapshot(context)));
        context.channels.update(channel, context.limits);
    }
}
