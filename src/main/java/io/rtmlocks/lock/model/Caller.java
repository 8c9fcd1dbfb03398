// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The sender of a request.
 *
 * @param epoch grows with each login and each return from offline; requests of an earlier epoch are rejected
 * @param requestId the client's {@code id}: the same session and id name the same request, however often it is sent. A read of a session
 *     has a negative number of its gateway instead
 */
public record Caller(String sessionId, long epoch, long requestId) {}
