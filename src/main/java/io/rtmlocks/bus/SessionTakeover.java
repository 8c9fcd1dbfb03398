// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.version.Since;
import java.util.List;

/**
 * A client resumed its session at another gateway. Sent to the gateway that had the session.
 *
 * @param loginCount the number of logins of the session, the one at the new gateway included
 * @param gateway the new gateway
 */
public record SessionTakeover(String sessionId, long loginCount, String gateway) implements GatewayMessage {

    @Override
    public void deliverTo(GatewayEndpoint endpoint) {
        endpoint.onSessionTakeover(this);
    }

    /**
     * The former gateway has closed the session.
     *
     * @param wasKnown whether it had the session
     * @param acknowledgedLosses the lost locks of which the client is known to have been notified
     * @param queuedFrames what came for the client after its connection had ended, and before the shards knew that
     */
    public record Confirmed(
            String sessionId,
            long loginCount,
            boolean wasKnown,
            List<Effect.Loss> acknowledgedLosses,
            @Since(13) List<String> queuedFrames)
            implements GatewayMessage {

        @Override
        public void deliverTo(GatewayEndpoint endpoint) {
            endpoint.onTakeoverConfirmed(this);
        }
    }
}
