// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.version.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the gateway that had a session to hand it over, because the client is resuming the session at another gateway.
 *
 * @param loginCount the number of logins of the session, the one at the new gateway included
 * @param gateway the new gateway
 * @param attempt the login's attempt number, or 0 if it has none
 * @param hopsLeft how many gateways may still be asked, this one included
 */
public record SessionTransfer(String sessionId, long loginCount, String gateway, int attempt, int hopsLeft)
        implements GatewayMessage {

    /** A copy to forward if the session has already moved to yet another gateway. */
    public SessionTransfer forwarded() {
        return new SessionTransfer(sessionId, loginCount, gateway, attempt, hopsLeft - 1);
    }

    /**
     * The answer of a gateway that does not hand the session over.
     *
     * @param laterGateway the address of the refusing gateway if it keeps the session because it has had a later attempt of the same login;
     *     otherwise empty
     */
    public Confirmed refused(String laterGateway) {
        return new Confirmed(sessionId, loginCount, false, List.of(), List.of(), null, laterGateway, List.of());
    }

    /**
     * The shards that have state of a session.
     *
     * @param epoch the session's last epoch at the former gateway
     * @param shards the shards that the session uses
     * @param uncertainShards the shards that it may use, as far as the former gateway knows
     * @param pinnedMillis how much longer the shards must remember the session's epoch, because of an earlier move
     */
    public record Location(
            long epoch,
            List<Integer> shards,
            List<Integer> uncertainShards,
            @Since(22) long pinnedMillis) {}

    /** How much longer the owner of a grant gets tickets, and may write storage under it, without a token that allows that. */
    @Since(22)
    public record GracePeriod(GrantRef grant, long ticketsMillis, long writesMillis) {}

    /**
     * The former gateway's answer to a transfer. If that gateway hands the session over, it has closed the session by now.
     *
     * @param wasKnown whether the former gateway had the session and has handed it over
     * @param acknowledgedLosses the lost locks of which the client is known to have been notified
     * @param queuedFrames the frames that arrived for the client before the shards learned that its connection had ended
     * @param location the shards that the session uses; null if the former gateway has no up-to-date knowledge of them
     * @param laterGateway the gateway that keeps the session because it has had a later attempt of the same login; else empty
     * @param gracePeriods what the session keeps of its former rights, if the new gateway's token lacks them
     */
    public record Confirmed(
            String sessionId,
            long loginCount,
            boolean wasKnown,
            List<Effect.Loss> acknowledgedLosses,
            List<String> queuedFrames,
            @Nullable Location location,
            String laterGateway,
            @Since(22) List<GracePeriod> gracePeriods)
            implements GatewayMessage {}
}
