// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Effect;

/** One method for each effect; the events of one kind have one together. */
public interface EffectVisitor {

    default void visit(Effect effect) {
        if (effect instanceof Effect.Replied it) {
            replied(it);
        } else if (effect instanceof Effect.RequestForbidden it) {
            requestForbidden(it);
        } else if (effect instanceof Effect.NotAccepted it) {
            notAccepted(it);
        } else if (effect instanceof Effect.LockLost it) {
            lockLost(it);
        } else if (effect instanceof Effect.GrantChanged it) {
            grantChanged(it);
        } else if (effect instanceof Effect.SessionEvent it) {
            sessionEvent(it);
        } else if (effect instanceof Effect.SubscriptionStarted it) {
            subscriptionStarted(it);
        } else if (effect instanceof Effect.ChannelRead it) {
            channelRead(it);
        } else if (effect instanceof Effect.SessionsFound it) {
            sessionsFound(it);
        } else if (effect instanceof Effect.SessionForgotten it) {
            sessionForgotten(it);
        } else if (effect instanceof Effect.Resumed it) {
            resumed(it);
        } else if (effect instanceof Effect.SessionLoggedOut it) {
            sessionLoggedOut(it);
        } else if (effect instanceof Effect.OfflineApplied it) {
            offlineApplied(it);
        } else if (effect instanceof Effect.SessionNotOnline it) {
            sessionNotOnline(it);
        } else if (effect instanceof Effect.SessionTransferred it) {
            sessionTakenOver(it);
        } else if (effect instanceof Effect.ChannelEvent it) {
            eventPublished(it);
        } else if (effect instanceof Effect.ChannelRemoved it) {
            channelRemoved(it);
        } else if (effect instanceof Effect.PositionReported it) {
            positionReported(it);
        } else if (effect instanceof Effect.QueueChanged it) {
            queueChanged(it);
        } else if (effect instanceof Effect.HoldEnded it) {
            holdEnded(it);
        } else {
            throw new AssertionError("add a method for " + effect);
        }
    }

    void replied(Effect.Replied effect);

    void requestForbidden(Effect.RequestForbidden effect);

    void notAccepted(Effect.NotAccepted effect);

    void lockLost(Effect.LockLost effect);

    void grantChanged(Effect.GrantChanged effect);

    void sessionEvent(Effect.SessionEvent effect);

    void subscriptionStarted(Effect.SubscriptionStarted effect);

    void channelRead(Effect.ChannelRead effect);

    void sessionsFound(Effect.SessionsFound effect);

    void sessionForgotten(Effect.SessionForgotten effect);

    void resumed(Effect.Resumed effect);

    void sessionLoggedOut(Effect.SessionLoggedOut effect);

    void offlineApplied(Effect.OfflineApplied effect);

    void sessionNotOnline(Effect.SessionNotOnline effect);

    void sessionTakenOver(Effect.SessionTransferred effect);

    void eventPublished(Effect.ChannelEvent effect);

    void channelRemoved(Effect.ChannelRemoved effect);

    void positionReported(Effect.PositionReported effect);

    void queueChanged(Effect.QueueChanged effect);

    /** No client or gateway is told. */
    default void holdEnded(Effect.HoldEnded effect) {}
}
