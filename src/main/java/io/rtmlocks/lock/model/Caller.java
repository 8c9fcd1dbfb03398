// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The sender of a request.
 *
 * @param epoch grows with each login, and each time the session comes back online. Requests from an earlier epoch are rejected
 * @param requestId the client's {@code id}. The same session and id mean the same request, however often it is sent. For a read-only
 *     request of a logged-in session, the gateway replaces the client's id with a negative number of its own
 */
public record Caller(String sessionId, long epoch, long requestId) {}
