// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/**
 * Forwards a client's HTTP request from the gateway that received it to the gateway that has the client's connection.
 *
 * @param gateway the gateway that received the request
 * @param number identifies the request at that gateway
 * @param body as the client sent it
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record ForwardedRequest(String gateway, long number, byte[] body) implements GatewayMessage {

    /**
     * A part of the response.
     *
     * @param part counts the parts of a response from 0, so that the receiver notices a lost one
     * @param isLast whether the response ends with it
     */
    public record Response(long number, int part, String lines, boolean isLast) implements GatewayMessage {}
}
