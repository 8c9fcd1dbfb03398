// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which gateway of this node has the session of a resume token, and which sessions have moved to other nodes. The gateways of a node share
 * this object, so that a resume has the same result whichever of them the client reaches. Thread-safe.
 */
public final class NodeSessions {

    private static final int MOVED_SESSIONS_MAX = 10_000;

    /**
     * The gateways that have each resume token, in the order of the logins. Two gateways can have the same token until they have agreed on
     * which login is the later attempt.
     */
    private final Map<String, List<String>> gatewaysByToken = new HashMap<>();

    /**
     * Where each session has moved. This is needed if the login reply of the other node was lost, because the client may then come back
     * with a resume token that this node has issued.
     */
    private final Map<String, String> nextGatewaysBySession = new LinkedHashMap<>();

    synchronized void onTokenValid(String token, String sessionId, String gateway) {
        gatewaysByToken.computeIfAbsent(token, none -> new ArrayList<>(1)).add(gateway);
        nextGatewaysBySession.remove(sessionId);
    }

    /** Records that this gateway no longer accepts the token. It stays valid if another gateway has taken the session over with it. */
    synchronized void onTokenEnded(String token, String gateway) {
        List<String> gateways = gatewaysByToken.get(token);
        if (gateways != null && gateways.remove(gateway) && gateways.isEmpty()) {
            gatewaysByToken.remove(token);
        }
    }

    /**
     * Another gateway has resumed a session that had these tokens.
     *
     * @param nextGateway empty unless it is known to be on another node
     */
    synchronized void onMovedAway(String sessionId, String token, String previousToken, String nextGateway) {
        String local = gatewayOf(gatewaysByToken.containsKey(token) ? token : previousToken);
        nextGatewaysBySession.put(sessionId, local == null ? nextGateway : local);
        if (nextGatewaysBySession.size() > MOVED_SESSIONS_MAX) {
            nextGatewaysBySession.remove(
                    nextGatewaysBySession.keySet().iterator().next());
        }
    }

    /** @return null if no gateway of this node has the session, or the token is outdated */
    synchronized @Nullable String gatewayOf(String token) {
        List<String> gateways = gatewaysByToken.get(token);
        return gateways == null ? null : gateways.get(gateways.size() - 1);
    }

    /**
     * @return the gateway to which the session has moved; an empty string if the session is on another node but its gateway is unknown;
     *     null if the session has not moved
     */
    synchronized @Nullable String nextGatewayOf(String sessionId) {
        return nextGatewaysBySession.get(sessionId);
    }
}
