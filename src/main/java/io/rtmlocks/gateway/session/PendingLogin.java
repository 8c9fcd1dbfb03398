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

    /** The gateway that had the session has let go of it, if it knew it. */
    void onTransferConfirmed(ClientSession session, SessionTransfer.Confirmed confirmed);

    /**
     * The session goes on at another gateway, by a later attempt with the same token.
     *
     * @param laterGateway empty if it is not known
     */
    void onOutdated(ClientSession session, String laterGateway);

    /** The session goes on at another node, with a later token than this login has: a new session begins. */
    void onSuperseded(ClientSession session);

    /** The shards have not reported in time, or before the connection counts as idle. They report only sessions that are online. */
    void onTimeout(ClientSession session);

    /** This is no longer the pending login of its session, whether it has finished, has failed or has been replaced. */
    void onEnded();
}
