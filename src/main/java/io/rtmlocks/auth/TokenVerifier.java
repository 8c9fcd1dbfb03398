// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.wire.ErrorCode;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies login tokens: JSON Web Tokens in compact form (RFC 7519, RFC 8725). It checks, in this order:
 *
 * <ol>
 *   <li>the size and the encoding;
 *   <li>the algorithm: the header selects one of the configured algorithms; a key in the header is ignored;
 *   <li>the signature: by a configured key for the algorithm, and by the one that {@code kid} names, if any;
 *   <li>the claims: {@code sub} is a string, {@code exp} is in the future, {@code nbf} is not, {@code iss} and {@code aud} meet the
 *       {@link Requirements}, and {@code allow}, if present, contains the rules of {@link Rights}.
 * </ol>
 *
 * A refusal names the failed check. Thread-safe.
 */
public final class TokenVerifier {
    /**
     * The configured requirements for login tokens.
     *
     * @param algorithms the accepted signature algorithms
     * @param issuer the required {@code iss}; empty for any
     * @param audience the value that {@code aud} must be or contain; if it is empty, a token must have no {@code aud}
     */
    public record Requirements(Set<TokenAlgorithm> algorithms, String issuer, String audience) {
        public Requirements {
            algorithms = Collections.unmodifiableSet(EnumSet.copyOf(algorithms));
        }
    }

    static final int CHARACTERS_MAX = 8_192;
    static final String ALLOW = "allow";
    static final String AT_MOST = "atMost";

    /** The accepted difference between the clocks of the signer and of this node. */
    static final long LEEWAY_MS = 5_000;

    private static final String IF_NEW = "If it was just issued, check the clocks of the issuer and this server";

    private final Requirements requirements;
    private final Supplier<List<TokenKey>> keys;
    private final long leewayMillis;

    /** @param keys supplies the current keys of all algorithms; called for each token */
    public TokenVerifier(Requirements requirements, Supplier<List<TokenKey>> keys) {
        this(requirements, keys, LEEWAY_MS);
    }

    /** @param leewayMillis for how long a token is accepted before it begins and after it has expired */
    TokenVerifier(Requirements requirements, Supplier<List<TokenKey>> keys, long leewayMillis) {
        this.requirements = requirements;
        this.keys = keys;
        this.leewayMillis = leewayMillis;
    }

    /**
     * The contents of a valid token.
     *
     * @param keyId the name of the key in the token; empty for none
     * @param expiresAtUtcMillis the expiry, including the leeway
     * @param claims all claims of the token
     */
    public record VerifiedToken(
            TokenAlgorithm algorithm,
            String keyId,
            String userId,
            long expiresAtUtcMillis,
            Rights rights,
            JsonObject claims) {}

    /** @throws LoginRefusedException with the reason if the token is invalid */
    public VerifiedToken verify(@Nullable String token, long nowUtcMillis) {
        if (token == null || token.isEmpty()) {
            throw refusal("this server requires a token");
        }
        if (token.length() > CHARACTERS_MAX) {
            throw refusal("the token is longer than " + CHARACTERS_MAX + " characters");
        }
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw refusal("the token does not have three parts, separated by dots");
        }
        JsonObject header = json("header", bytes("header", parts[0]));
        byte[] content = bytes("content", parts[1]);
        byte[] signature = bytes("signature", parts[2]);
        TokenAlgorithm algorithm = algorithm(header);
        String keyId = keyId(header);
        byte[] signed = (parts[0] + '.' + parts[1]).getBytes(StandardCharsets.US_ASCII);
        if (candidates(algorithm, keyId).stream().noneMatch(key -> isSignedBy(key, signed, signature))) {
            throw refusal("the token's signature does not match any of this server's keys");
        }
        JsonObject claims = json("content", content);
        String userId = checkClaims(claims, nowUtcMillis);
        long expiresAtUtcMillis = expiresAtUtcMillis(claims, nowUtcMillis);
        return new VerifiedToken(algorithm, keyId, userId, expiresAtUtcMillis, rights(claims), claims);
    }

    private static byte[] bytes(String name, String part) {
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(part);
            if (TokenBuilder.base64(bytes).equals(part)) {
                return bytes;
            }
        } catch (IllegalArgumentException e) {
            throw refusal("the token's " + name + " is not base64url");
        }
        throw refusal("the token's " + name + " is not canonical base64url");
    }

    private static JsonObject json(String name, byte[] bytes) {
        try {
            if (Json.decodeValue(new String(bytes, StandardCharsets.UTF_8)) instanceof JsonObject json) {
                return json;
            }
        } catch (DecodeException e) {
            throw refusal("the token's " + name + " is not JSON");
        }
        throw refusal("the token's " + name + " is not a JSON object");
    }

    private TokenAlgorithm algorithm(JsonObject header) {
        if (!(header.getValue("alg") instanceof String name)) {
            throw refusal("the token has no algorithm (alg)");
        }
        return TokenAlgorithm.ofName(name)
                .filter(requirements.algorithms()::contains)
                .orElseThrow(() -> refusal("this server does not accept the token's algorithm (alg); it accepts "
                        + requirements.algorithms()));
    }

    private static String keyId(JsonObject header) {
        if (header.containsKey("crit")) {
            throw refusal("the token requires an unknown extension (crit)");
        }
        if (!(header.getValue("kid", "") instanceof String keyId)) {
            throw refusal("the token's key id is not a string (kid)");
        }
        return keyId;
    }

    private List<TokenKey> candidates(TokenAlgorithm algorithm, String keyId) {
        List<TokenKey> candidates = keys.get().stream()
                .filter(key -> key.algorithm() == algorithm)
                .filter(key -> keyId.isEmpty() || key.id() == null || key.id().equals(keyId))
                .toList();
        if (candidates.isEmpty()) {
            throw refusal(
                    keyId.isEmpty()
                            ? "this server has no key for " + algorithm
                            : "this server does not have the token's key (kid)");
        }
        return candidates;
    }

    private static boolean isSignedBy(TokenKey key, byte[] signed, byte[] signature) {
        try {
            return key.algorithm().isSignedBy(key.key(), signed, signature);
        } catch (SignatureException e) {
            return false; // the signature has a wrong length
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a validated key cannot be used", e);
        }
    }

    /** @return the user of the token */
    private String checkClaims(JsonObject claims, long nowUtcMillis) {
        if (!(claims.getValue("sub") instanceof String userId)) {
            throw refusal("the token has no user (sub)");
        }
        checkNotBefore(claims, nowUtcMillis);
        if (!requirements.issuer().isEmpty() && !requirements.issuer().equals(claims.getValue("iss"))) {
            throw refusal("the token has the wrong issuer (iss)");
        }
        checkAudience(claims);
        return userId;
    }

    private void checkNotBefore(JsonObject claims, long nowUtcMillis) {
        if (!claims.containsKey("nbf")) {
            return;
        }
        if (!(claims.getValue("nbf") instanceof Number notBefore)) {
            throw refusal("the token's start time is not a number (nbf)");
        }
        if (nowUtcMillis < utcMillis(notBefore) - leewayMillis) {
            throw refusal("the token is not valid yet (nbf). " + IF_NEW);
        }
    }

    private long expiresAtUtcMillis(JsonObject claims, long nowUtcMillis) {
        if (!(claims.getValue("exp") instanceof Number expiresAtSeconds)) {
            throw refusal("the token has no expiry time (exp)");
        }
        long expiresAtUtcMillis = utcMillis(expiresAtSeconds) + leewayMillis;
        if (nowUtcMillis >= expiresAtUtcMillis) {
            throw new LoginRefusedException(ErrorCode.TOKEN_EXPIRED, "the token has expired: get a new one. " + IF_NEW);
        }
        return expiresAtUtcMillis;
    }

    /** A token with an audience is valid only for that audience (RFC 7519 §4.1.3). */
    private void checkAudience(JsonObject claims) {
        Object audience = claims.getValue("aud");
        boolean isOurs = audience instanceof JsonArray audiences
                ? audiences.contains(requirements.audience())
                : requirements.audience().equals(audience);
        if (requirements.audience().isEmpty() ? claims.containsKey("aud") : !isOurs) {
            throw refusal("the token is for another service (aud)");
        }
    }

    private static Rights rights(JsonObject claims) {
        Rights allowed = claims.containsKey(ALLOW) ? parseClaim(claims, ALLOW, Rights::of) : Rights.ALL;
        return claims.containsKey(AT_MOST) ? parseClaim(claims, AT_MOST, allowed::atMost) : allowed;
    }

    private static Rights parseClaim(JsonObject claims, String name, Function<List<String>, Rights> parser) {
        try {
            return parser.apply(lines(claims.getValue(name)));
        } catch (IllegalArgumentException e) {
            throw refusal("the token's claim \"" + name + "\" is invalid: " + e.getMessage());
        }
    }

    private static List<String> lines(@Nullable Object claim) {
        if (!(claim instanceof JsonArray list)) {
            throw new IllegalArgumentException("it is not a list");
        }
        if (!list.stream().allMatch(String.class::isInstance)) {
            throw new IllegalArgumentException("it is not a list of strings");
        }
        return list.stream().map(String.class::cast).toList();
    }

    /** Converts seconds, which can have a fraction, and limits huge values to avoid an overflow. */
    private static long utcMillis(Number seconds) {
        double millis = seconds.doubleValue() * 1_000;
        return (long) Math.max(-1e15, Math.min(1e15, millis));
    }

    private static LoginRefusedException refusal(String reason) {
        return new LoginRefusedException(ErrorCode.TOKEN_INVALID, reason);
    }
}
