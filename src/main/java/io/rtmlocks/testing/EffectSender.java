// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.EffectVisitor;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.QueueView;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.wire.FrameWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Writes the effects of the {@link LockTable} as frames for the sessions that they concern. */
record EffectSender(TestClock clock, LockTable table, Map<String, MemorySession> sessions) implements EffectVisitor {
    private static final long QUEUE_NOTICE_MILLIS = 250;
    private static final long TICKET_MILLIS = 58_000;

    private void deliver(String sessionId, String frame) {
        MemorySession session = sessions.get(sessionId);
        if (session != null) {
            session.deliver(frame);
        }
    }

    @Override
    public void replied(Effect.Replied effect) {
        MemorySession session = sessions.get(effect.sessionId());
        if (session == null) {
            return;
        }
        Request request = session.pending.remove(effect.requestId());
        boolean isRefused = effect.stampedReply().reply().rejection() != null;
        if (request instanceof Request.Subscribe subscribe && !isRefused) {
            session.subscriptions.put(subscribe.channel(), subscribe);
        } else if (request instanceof Request.Unsubscribe) {
            session.subscriptions.remove(request.channel());
        }
        if (request != null && request.operation() == Operation.GET_TICKET && !isRefused) {
            session.deliver(ticketFrame(session, effect.requestId(), request.channel(), (Reply.LockList)
                    effect.stampedReply().reply()));
        } else {
            session.deliver(FrameWriter.reply(effect.requestId(), effect.stampedReply()));
        }
    }

    /** The ticket has all claims, but no backend can verify its signature. */
    private String ticketFrame(MemorySession session, long requestId, ChannelKey channel, Reply.LockList reply) {
        LockView lock = reply.locks().get(0);
        String claims = FrameWriter.event(out -> out.text("sub", session.userId)
                .text("iss", "rtm-locks")
                .channel(channel)
                .text("lockName", lock.lockName())
                .number("fencingToken", lock.owner().fencingToken())
                .number("exp", TimeUnit.MILLISECONDS.toSeconds(clock.utcMillis() + TICKET_MILLIS)));
        String ticket = base64("{\"alg\":\"ES256\",\"typ\":\"JWT\"}") + '.' + base64(claims) + '.' + base64("unsigned");
        return FrameWriter.success(
                requestId,
                clock.utcMillis(),
                out -> out.channel(channel)
                        .text("lockName", lock.lockName())
                        .text("ticket", ticket)
                        .optionalNumber("endsInMs", lock.endsInMillis()));
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void lockLost(Effect.LockLost effect) {
        deliver(effect.sessionId(), FrameWriter.event(effect.loss()));
    }

    @Override
    public void grantChanged(Effect.GrantChanged effect) {
        MemorySession session = sessions.get(effect.sessionId());
        if (session != null && effect.isHeld()) {
            session.grants.add(effect.grant());
        } else if (session != null) {
            session.grants.remove(effect.grant());
        }
    }

    @Override
    public void resumed(Effect.Resumed effect) {
        MemorySession session = sessions.get(effect.sessionId());
        if (session != null) {
            session.grants.clear();
            effect.heldLocks().forEach(held -> session.grants.add(held.grant()));
        }
    }

    @Override
    public void sessionEvent(Effect.SessionEvent effect) {
        deliver(effect.sessionId(), FrameWriter.event(effect));
    }

    @Override
    public void positionReported(Effect.PositionReported effect) {
        deliver(effect.sessionId(), FrameWriter.event(effect.position()));
    }

    @Override
    public void subscriptionStarted(Effect.SubscriptionStarted effect) {
        FrameWriter.snapshots(effect).forEach(frame -> deliver(effect.sessionId(), frame));
    }

    @Override
    public void eventPublished(Effect.ChannelEvent effect) {
        Effect.Published event = effect.event();
        String frame = FrameWriter.event(event);
        for (MemorySession session : sessions.values()) {
            if (session.isSubscribedTo(event.channel(), event.kind())) {
                session.deliver(frame);
            }
        }
    }

    @Override
    public void queueChanged(Effect.QueueChanged effect) {
        clock.schedule(QUEUE_NOTICE_MILLIS, () -> {
            QueueView queue =
                    table.queue(effect.channel(), effect.lockName(), QueueView.WAITERS_MAX, clock.nowMillis());
            if (queue != null) {
                eventPublished(new Effect.QueuePublished(queue));
            }
            if (effect.isOwnerNotified()) {
                table.lockWanted(effect.channel(), effect.lockName()).forEach(this::sessionEvent);
            }
            table.waiterPositions(effect.channel(), effect.lockName())
                    .forEach(position -> positionReported(new Effect.PositionReported(position)));
        });
    }

    // The service in memory has one gateway, no rights and no disk.

    @Override
    public void requestForbidden(Effect.RequestForbidden effect) {}

    @Override
    public void notAccepted(Effect.NotAccepted effect) {}

    @Override
    public void channelRead(Effect.ChannelRead effect) {}

    @Override
    public void sessionsFound(Effect.SessionsFound effect) {}

    @Override
    public void sessionLoggedOut(Effect.SessionLoggedOut effect) {}

    @Override
    public void offlineApplied(Effect.OfflineApplied effect) {}

    @Override
    public void sessionNotOnline(Effect.SessionNotOnline effect) {}

    @Override
    public void sessionTakenOver(Effect.SessionTakenOver effect) {}
}
