// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.support.text.Sha256;
import java.util.Arrays;
import java.util.Base64;

/**
 * The secret by which a login claims a session. A gateway keeps credentials for as long as their sessions, so none contains text that a
 * client has chosen freely.
 */
public sealed interface Credential {

    String sessionId();

    /**
     * A resume token that the cluster has signed for the user who presents it.
     *
     * @param loginCount the number of the session's logins, including the one that issued the token
     * @param gatewayAddress the gateway that issued the token
     */
    record ResumeToken(String text, String sessionId, long loginCount, String gatewayAddress) implements Credential {}

    /** The key with which a client begins a session. Only the id of that session is kept, which does not reveal the key. */
    record SessionKey(String sessionId) implements Credential {

        private static final int ID_BYTES = 24;

        /** All nodes derive the same id, whatever their release. */
        public static SessionKey of(String key, String userId) {
            byte[] hash = Arrays.copyOf(Sha256.of(userId + '\n' + key), ID_BYTES);
            return new SessionKey(Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
        }
    }
}
