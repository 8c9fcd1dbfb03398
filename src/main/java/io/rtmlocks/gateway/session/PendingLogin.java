// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.bus.SessionTransfer;
import io.rtmlocks.lock.model.Effect;

/** A login that is resuming a session, and waits for reports of shards and other gateways. Called on the gateway's context. */
public interface PendingLogin {

    /** Whether the session comes from another gateway. */
    boolean isTransfer();

    /** A shard reports what the session holds and waits for. */
    void onShardResumed(ClientSession session, int shard, Effect.Resumed resumed);

    /** The session's former gateway has answered the request to hand the session over. */
    void onTransferConfirmed(ClientSession session, SessionTransfer.Confirmed confirmed);

    /**
     * A later login attempt with the same resume token has resumed the session at another gateway, so this login must fail.
     *
     * @param laterGateway empty if it is not known
     */
    void onOutdated(ClientSession session, String laterGateway);

    /** A login with a newer resume token has resumed the session at another node, so this login begins a new session. */
    void onSuperseded(ClientSession session);

    /**
     * The login's timeout has passed, or its connection has become idle, before all shards have reported. An idle connection ends the login
     * too, because shards report only sessions that are online.
     */
    void onTimeout(ClientSession session);

    /** This is no longer the pending login of its session, whether it has finished, has failed or has been replaced. */
    void onEnded();
}
