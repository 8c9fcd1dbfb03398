// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.version.Since;

/**
 * An HTTP request of a client that reached another gateway than the one that has its connection. Sent to the latter.
 *
 * @param gateway where the request is
 * @param number of the request there
 * @param body as the client sent it
 */
@Since(13)
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record ForwardedRequest(String gateway, long number, byte[] body) implements GatewayMessage {

    @Override
    public void deliverTo(GatewayEndpoint endpoint) {
        endpoint.onForwardedRequest(this);
    }

    /**
     * A part of the response.
     *
     * @param part counts the parts of a response from 0, so that a lost one is missed
     * @param isLast whether the response ends with it
     */
    @Since(13)
    public record Response(long number, int part, String lines, boolean isLast) implements GatewayMessage {

        @Override
        public void deliverTo(GatewayEndpoint endpoint) {
            endpoint.onForwardedResponse(this);
        }
    }
}
