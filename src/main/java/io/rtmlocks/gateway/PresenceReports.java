// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.PendingLogin;
import io.rtmlocks.gateway.session.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.wire.CloseCode;

/** Handles what the shards report about the presence of this gateway's sessions: in which epoch they know them, and where. */
record PresenceReports(Gateway gateway) {

    void onResumed(int shard, Effect.Resumed effect) {
        ClientSession session = gateway.sessions().byId(effect.sessionId());
        if (session == null) {
            return;
        }
        boolean isNewsToClient = session.shards().onResumed(shard, effect, session.epoch());
        String bootstrapId = gateway.shardSender().stream(shard).bootstrapId();
        if (session.grants().areLostIn(shard, bootstrapId, effect)) {
            session.shards().onStateLost();
        }
        session.grants().onResumed(shard, bootstrapId, effect);
        gateway.heartbeats().onGrantsChanged(session);
        ClientSocket socket = session.delivery().socket();
        if (session.pendingLogin() != null) {
            session.pendingLogin().onShardResumed(session, shard, effect);
        } else if (!session.shards().isAwaiting() && session.shards().hasLostState()) {
            gateway.presence().disconnect(session, CloseCode.OVERLOADED);
        } else if (!session.shards().isAwaiting() && isNewsToClient && socket != null) {
            // Only the reply to a login can tell a client of locks and waits that it has given up.
            socket.close(CloseCode.OVERLOADED);
        }
        gateway.subscriptions().proceed(session);
    }

    void onLoggedOut(int shard, Effect.SessionLoggedOut effect) {
        ClientSession session = gateway.sessions().byId(effect.sessionId());
        if (session != null && session.epoch() == effect.epoch()) {
            session.shards().onReply(shard);
        }
    }

    /** The session may be online here: the end of a connection to another gateway was applied. */
    void onOfflineApplied(int shard, Effect.OfflineApplied effect) {
        gateway.shardSender().stream(shard).onDepartureConfirmed(effect.sessionId(), effect.epoch());
        ClientSession session = gateway.sessions().byId(effect.sessionId());
        if (session != null && session.epoch() == effect.epoch()) {
            gateway.presence().onOfflineApplied(session, shard);
        } else if (session != null && session.epoch() < effect.epoch()) {
            onNotOnline(shard, session.caller(0), effect.epoch(), effect.gateway());
        }
    }

    /**
     * The shard does not know the session in the epoch of the caller.
     *
     * @param knownEpoch the epoch that it knows, 0 for none
     * @param knownGateway where it knows the session; empty for nowhere, or for another gateway that it does not name
     */
    void onNotOnline(int shard, Caller caller, long knownEpoch, String knownGateway) {
        ClientSession session = gateway.sessions().byId(caller.sessionId());
        if (session == null) {
            return;
        }
        PendingLogin login = session.pendingLogin();
        boolean isAtOtherGateway = !knownGateway.equals(gateway.bus().address());
        String otherGateway = isAtOtherGateway ? knownGateway : "";
        if (session.epoch() != caller.epoch()) {
            resend(session, caller.requestId());
        } else if (isAtOtherGateway && knownEpoch >= session.epoch() && login == null) {
            gateway.presence().onTakenOverElsewhere(session, otherGateway);
        } else if (login != null && session.logins().isOutdatedBy(knownEpoch)) {
            login.onOutdated(session, otherGateway);
        } else if (!session.logins().isSupersededBy(knownEpoch)) {
            gateway.presence().onSessionNotOnline(session, shard, knownEpoch);
        } else if (login != null) {
            login.onSuperseded(session);
        }
    }

    /** @param requestId 0 for what the gateway asked by itself: the snapshot of a channel */
    private void resend(ClientSession session, long requestId) {
        PendingRequest pending = session.requests().get(requestId);
        if (requestId == 0) {
            gateway.subscriptions().renewSnapshots(session);
        } else if (session.isOnline() && pending != null) {
            gateway.shardSender().send(session, pending);
        }
    }
}
