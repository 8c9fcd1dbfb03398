// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.support.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of this gateway, by id and by resume token. The tokens are signed, so that a client can resume its session on any node.
 *
 * <p>Each login reply contains a new resume token. The token with which the client logged in stays valid as well, because the reply may be
 * lost. A session therefore has up to two valid tokens. The client's session key serves as the token of a session's first login.
 */
public final class SessionRegistry {

    private static final int SECRET_BYTES = 24;
    private static final String SEPARATOR = "\n";
    private static final int FIELD_COUNT = 5;
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final Signatures signatures;
    private final NodeSessions nodeSessions;
    private final String gatewayAddress;
    private final Random random;
    private final Map<String, ClientSession> byId = new HashMap<>();
    private final Map<String, ClientSession> byResumeToken = new HashMap<>();
    private final Leftovers leftovers = new Leftovers();

    /**
     * What a resume token says of a session.
     *
     * @param loginCount the number of the session's logins, including the one that issued the token
     * @param gatewayAddress the gateway that issued the token, or the one to which the session is known to have moved since. Empty for a
     *     session key that this node has not seen
     * @param hasMovedOn whether this node issued the token, and the session has since moved to {@code gatewayAddress}
     */
    public record Claims(String sessionId, String userId, long loginCount, String gatewayAddress, boolean hasMovedOn) {}

    /**
     * @param secrets the same on all nodes. New tokens are signed with the first secret, and a token signed with any of them is accepted
     * @param gatewayAddress the address of this gateway; each token contains it, so that other gateways can find the session
     * @param random cryptographically secure
     */
    public SessionRegistry(List<String> secrets, NodeSessions nodeSessions, String gatewayAddress, Random random) {
        this.signatures = new Signatures(secrets);
        this.nodeSessions = nodeSessions;
        this.gatewayAddress = gatewayAddress;
        this.random = random;
    }

    public Leftovers leftovers() {
        return leftovers;
    }

    /** Recounts the session's {@link Leftovers}. Call this when the session connects or disconnects, and when its leftovers grow. */
    public void countLeftovers(ClientSession session) {
        if (byId.get(session.id()) == session) {
            leftovers.count(session);
        }
    }

    /** A copy: sessions may come and go while the caller iterates. */
    public List<ClientSession> all() {
        return List.copyOf(byId.values());
    }

    public List<ClientSession> ofUser(String userId) {
        return byId.values().stream()
                .filter(session -> session.userId().equals(userId))
                .toList();
    }

    public @Nullable ClientSession byId(String id) {
        return byId.get(id);
    }

    public @Nullable ClientSession byResumeToken(String resumeToken, String userId) {
        ClientSession session = byResumeToken.get(resumeToken);
        return session != null && session.userId().equals(userId) ? session : null;
    }

    /** A new id that nobody can guess. */
    public String newRandomId() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return BASE64.encodeToString(bytes);
    }

    /** Turns a session key into a resume token, which only this user can use and which no issued token equals. */
    public static String tokenOfKey(String sessionKey, String userId) {
        return userId + SEPARATOR + sessionKey;
    }

    /** All nodes derive the same session id from a key. The id does not reveal the key. */
    private static Claims claimsOfKey(String token, String userId) {
        return new Claims(BASE64.encodeToString(Arrays.copyOf(Sha256.of(token), SECRET_BYTES)), userId, 0, "", false);
    }

    /** Adds a session, and issues its resume token. */
    public void add(ClientSession session) {
        byId.put(session.id(), session);
        issueResumeToken(session);
    }

    /** Adds a session that comes from another gateway, or begins, with this token, which stays valid. */
    public void addTransferred(ClientSession session, Claims claims, String usedToken, int attempt) {
        session.logins().onTransferred(claims.loginCount + 1, usedToken, attempt);
        addToken(usedToken, session);
        add(session);
        session.logins().offsetEpoch();
    }

    private void issueResumeToken(ClientSession session) {
        String token = sign(session);
        session.logins().onTokenIssued(token);
        addToken(token, session);
    }

    private void addToken(String token, ClientSession session) {
        byResumeToken.put(token, session);
        nodeSessions.onTokenValid(token, session.id(), gatewayAddress);
    }

    private void removeToken(String token) {
        byResumeToken.remove(token);
        nodeSessions.onTokenEnded(token, gatewayAddress);
    }

    /**
     * Looks for a session that this gateway does not have, or not in its latest state.
     *
     * @return where the session of the token was; null when the token is not valid for this user, or the session is over
     */
    public @Nullable Claims findElsewhere(String resumeToken, String userId) {
        boolean isKey = resumeToken.startsWith(tokenOfKey("", userId));
        Claims claims = isKey ? claimsOfKey(resumeToken, userId) : verify(resumeToken, userId);
        if (claims == null) {
            return null;
        }
        ClientSession localSession = byId.get(claims.sessionId());
        String currentGateway = nodeSessions.gatewayOf(resumeToken);
        String nextGateway = nodeSessions.nextGatewayOf(claims.sessionId());
        boolean isAtOtherNode = nextGateway != null && !isOwnNode(nextGateway);
        boolean isEnded =
                localSession == null && currentGateway == null && isOwnNode(claims.gatewayAddress()) && !isAtOtherNode;
        boolean isSuperseded = localSession != null && localSession.logins().count() > claims.loginCount();
        if (isEnded || isSuperseded) {
            return null;
        }
        boolean hasMovedOn = currentGateway == null && isOwnNode(claims.gatewayAddress());
        String gateway = hasMovedOn ? movedTo(claims.sessionId()) : currentGateway;
        return gateway == null ? claims : new Claims(claims.sessionId, userId, claims.loginCount, gateway, hasMovedOn);
    }

    /** @return the session for which the cluster has signed this resume token of this user, else null. The session may be over */
    public @Nullable String sessionIdOf(String resumeToken, String userId) {
        Claims claims = verify(resumeToken, userId);
        return claims == null ? null : claims.sessionId();
    }

    private boolean isOwnNode(String gateway) {
        return NodeBus.nodeOf(gateway).equals(NodeBus.nodeOf(gatewayAddress));
    }

    /** @return the gateway that took the session over from this node, null if none is known */
    public @Nullable String movedTo(String sessionId) {
        String next = nodeSessions.nextGatewayOf(sessionId);
        return next == null || next.isEmpty() || next.equals(gatewayAddress) ? null : next;
    }

    /** Whether this gateway has already had a later login attempt with this resume token. */
    public boolean isOutdated(String resumeToken, int attempt) {
        ClientSession session = byResumeToken.get(resumeToken);
        return session != null && session.logins().isOutdated(resumeToken, attempt);
    }

    /**
     * Finds the session of a token, and issues its next token.
     *
     * @return null when no session of this user has the token at this node
     */
    public @Nullable ClientSession resume(String resumeToken, String userId, int attempt) {
        ClientSession session = byResumeToken(resumeToken, userId);
        if (session == null) {
            return null;
        }
        removeToken(session.logins().onResumed(resumeToken, attempt));
        issueResumeToken(session);
        return session;
    }

    /** @param nextGateway the gateway that has resumed the session, empty if it is not known */
    public void moveAway(ClientSession session, String nextGateway) {
        remove(session);
        // Ignore a gateway of this node, because a shard may name one that the session has already left. NodeSessions
        // finds the right one by the resume tokens.
        String elsewhere = isOwnNode(nextGateway) ? "" : nextGateway;
        nodeSessions.onMovedAway(
                session.id(), session.logins().resumeToken(), session.logins().previousResumeToken(), elsewhere);
    }

    /**
     * Removes the session and its resume tokens. If the session has meanwhile returned from another gateway, a new object has its id. That
     * object stays in the registry.
     */
    public void remove(ClientSession session) {
        byId.remove(session.id(), session);
        leftovers.remove(session);
        removeToken(session.logins().resumeToken());
        removeToken(session.logins().previousResumeToken());
    }

    /** Creates a signed resume token. The last field is random, so that two tokens of one login differ. */
    private String sign(ClientSession session) {
        String loginCount = String.valueOf(session.logins().count());
        byte[] content = String.join(
                        SEPARATOR, session.id(), session.userId(), loginCount, gatewayAddress, newRandomId())
                .getBytes(StandardCharsets.UTF_8);
        return BASE64.encodeToString(content) + "." + signatures.sign(content);
    }

    /** @return null when the cluster has not signed the token for this user */
    private @Nullable Claims verify(String token, String userId) {
        int dot = token.indexOf('.');
        if (dot < 0) {
            return null;
        }
        try {
            byte[] content = Base64.getUrlDecoder().decode(token.substring(0, dot));
            if (!signatures.isValid(content, token.substring(dot + 1))) {
                return null;
            }
            String[] fields = new String(content, StandardCharsets.UTF_8).split(SEPARATOR, -1);
            return fields.length == FIELD_COUNT && fields[1].equals(userId)
                    ? new Claims(fields[0], fields[1], Long.parseLong(fields[2]), fields[3], false)
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
