// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * Builds and signs JSON Web Tokens: tickets, and login tokens for scripts, tests and trials. In production the server of the application
 * signs login tokens. The builder rejects invalid {@code allow} and {@code atMost} rules, because {@link TokenVerifier} would refuse the
 * token.
 */
public final class TokenBuilder {
    private final JsonObject claims = new JsonObject();

    /** Starts a token for this user. Unless {@link #allow} is called, a login with the token gets the default rights. */
    public TokenBuilder(String userId, Instant expiresAt) {
        claims.put("sub", userId).put("exp", expiresAt.getEpochSecond());
    }

    /** @param issuer empty for none */
    public TokenBuilder issuer(String issuer) {
        return issuer.isEmpty() ? this : claim("iss", issuer);
    }

    /** @param value a text, a number or a boolean */
    public TokenBuilder claim(String name, Object value) {
        claims.put(name, value);
        return this;
    }

    /**
     * Restricts the token to the rights of these rules.
     *
     * @throws IllegalArgumentException with the invalid rule and the reason
     */
    public TokenBuilder allow(List<String> lines) {
        Rights.of(lines);
        claims.put(ClaimRules.ALLOW, new JsonArray(lines));
        return this;
    }

    /**
     * Limits the locks of a channel that the user may own or wait for.
     *
     * @throws IllegalArgumentException with the invalid line and the reason
     */
    public TokenBuilder atMost(List<String> lines) {
        Rights.ALL.atMost(lines);
        claims.put(ClaimRules.AT_MOST, new JsonArray(lines));
        return this;
    }

    /** @throws IllegalArgumentException if the key cannot sign */
    public String sign(TokenKey key) {
        JsonObject header =
                new JsonObject().put("typ", "JWT").put("alg", key.algorithm().toString());
        if (key.id() != null) {
            header.put("kid", key.id());
        }
        String signed = encodedPart(header) + '.' + encodedPart(claims);
        return signed + '.' + base64(signature(key, signed.getBytes(StandardCharsets.US_ASCII)));
    }

    private static byte[] signature(TokenKey key, byte[] signed) {
        try {
            return key.algorithm().sign(key.key(), signed);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot sign with this key: " + e.getMessage(), e);
        }
    }

    private static String encodedPart(JsonObject json) {
        return base64(json.encode().getBytes(StandardCharsets.UTF_8));
    }

    /** Encodes bytes as base64url without padding, the encoding of all parts of a token (RFC 7515). */
    static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
