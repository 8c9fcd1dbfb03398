// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * What the API needs of its gateway. Called on the gateway's context, where the futures complete as well. Methods fail with a {@link
 * Problem} or a {@link io.rtmlocks.auth.LoginRefusedException}.
 */
public interface Backend extends SignOutService {

    /** The user id of the caller. On a node that runs without tokens, all callers share one id. */
    static String userOf(Access access) {
        return access.userId().isEmpty() ? "backend" : access.userId();
    }

    /** Verifies a request's token in the same way as a login token. The user id in the result is empty if the node runs without tokens. */
    Future<Access> authenticate(@Nullable String token, int bodyBytes);

    /** Charges the user for the size of a response. */
    void onResponse(Access access, int bodyBytes);

    /**
     * Checks the request against the user's rights, and against the ticket if there is one.
     *
     * @return the request, restricted to what they allow
     */
    Request authorize(Access access, Request request, @Nullable String ticket);

    /**
     * Sends a request to its shard, if the allowance admits it, and repeats it after a change of leader.
     *
     * @param access identifies the user whose allowance is charged
     * @param userId the user on whose behalf the request is made, see {@link io.rtmlocks.lock.model.Call}
     *
     * @return the reply of the shard, which may be a rejection
     */
    Future<Reply> call(Access access, CallId id, String userId, Request request);

    /** Gives up a pending call, because nobody waits for its reply any more. */
    void abandon(CallId id);
}
