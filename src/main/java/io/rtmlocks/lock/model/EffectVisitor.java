// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** One method for each effect; the events of one kind have one together. */
public interface EffectVisitor {
    void replied(Effect.Replied effect);

    void requestForbidden(Effect.RequestForbidden effect);

    void notAccepted(Effect.NotAccepted effect);

    void lockLost(Effect.LockLost effect);

    void grantChanged(Effect.GrantChanged effect);

    void sessionEvent(Effect.SessionEvent effect);

    void subscriptionStarted(Effect.SubscriptionStarted effect);

    void channelRead(Effect.ChannelRead effect);

    void sessionsFound(Effect.SessionsFound effect);

    void resumed(Effect.Resumed effect);

    void sessionLoggedOut(Effect.SessionLoggedOut effect);

    void offlineApplied(Effect.OfflineApplied effect);

    void sessionNotOnline(Effect.SessionNotOnline effect);

    void sessionTakenOver(Effect.SessionTakenOver effect);

    void eventPublished(Effect.ChannelEvent effect);

    void positionReported(Effect.PositionReported effect);

    void queueChanged(Effect.QueueChanged effect);

    /** No client or gateway is told. */
    default void holdEnded(Effect.HoldEnded effect) {}
}
