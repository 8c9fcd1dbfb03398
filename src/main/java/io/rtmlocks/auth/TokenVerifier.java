// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static io.rtmlocks.auth.LoginRefusedException.invalid;

import io.rtmlocks.wire.ErrorCode;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies login tokens: JSON Web Tokens in compact form (RFC 7519, RFC 8725). It checks, in this order:
 *
 * <ol>
 *   <li>the encoding;
 *   <li>the algorithm: the header selects one of the configured algorithms; a key in the header is ignored;
 *   <li>the signature: it must come from a configured key for that algorithm. If both the token and the key have a {@code kid}, they must
 *       match. The key must also be valid for the token's issuer;
 *   <li>the claims: they meet the {@link ClaimRules}.
 * </ol>
 *
 * A refusal names the failed check. Thread-safe.
 *
 * <p>This class uses the JDK's cryptography instead of nimbus-jose-jwt. That library would not replace the rules for claims and issuers.
 * Nor could it replace {@link ProviderKeys}, because its key cache blocks the calling thread. It would also bring a second JSON parser,
 * need another library for EdDSA, and be slower on a cold JVM, which is when all clients of a restarted node log in.
 */
public final class TokenVerifier {

    /** The accepted difference between the clocks of the signer and of this node. */
    static final long LEEWAY_MS = 5_000;

    private final Set<TokenAlgorithm> algorithms;
    private final ClaimRules claimRules;
    private final Supplier<List<TokenKey>> keys;
    private final long leewayMillis;

    /**
     * @param algorithms the accepted signature algorithms
     * @param keys supplies the current keys of all algorithms; called for each token
     */
    public TokenVerifier(Set<TokenAlgorithm> algorithms, ClaimRules claimRules, Supplier<List<TokenKey>> keys) {
        this(algorithms, claimRules, keys, LEEWAY_MS);
    }

    /** @param leewayMillis for how long a token is accepted before its {@code nbf}, and after it has expired */
    TokenVerifier(
            Set<TokenAlgorithm> algorithms, ClaimRules claimRules, Supplier<List<TokenKey>> keys, long leewayMillis) {
        this.algorithms = EnumSet.copyOf(algorithms);
        this.claimRules = claimRules;
        this.keys = keys;
        this.leewayMillis = leewayMillis;
    }

    /**
     * The contents of a valid token.
     *
     * @param keyId the name of the key in the token; empty for none
     * @param user the value of the user claim
     * @param userId the user's id in this service, which is {@code user}, possibly prefixed with the issuer; see
     *     {@link ProviderRules#userId}
     * @param issuedAtUtcMillis the token's {@code iat}; {@link Authenticator.Access#UNKNOWN} if it is missing or in the future
     * @param expiresAtUtcMillis the expiry, plus the leeway for clock differences
     * @param claims all claims of the token
     */
    public record VerifiedToken(
            TokenAlgorithm algorithm,
            String keyId,
            String user,
            String userId,
            long issuedAtUtcMillis,
            long expiresAtUtcMillis,
            Rights rights,
            JsonObject claims) {

        /**
         * Whether the token belongs to this user. The id without the issuer's prefix matches too, because a client may know only the
         * claim's value.
         */
        public boolean isFor(String claimedUser) {
            return claimedUser.equals(userId) || claimedUser.equals(user);
        }
    }

    /**
     * @param token may have white space around it, such as the line break of the file that it was read from
     * @throws LoginRefusedException with the reason if the token is invalid
     */
    public VerifiedToken verify(@Nullable String token, long nowUtcMillis) {
        if (token == null || token.isBlank()) {
            throw invalid("this server requires a token");
        }
        String[] parts = token.strip().split("\\.", -1);
        if (parts.length != 3) {
            throw invalid("the token does not have three parts, separated by dots: it must be a signed JSON Web Token,"
                    + " not an opaque or encrypted one");
        }
        JsonObject header = json("header", bytes("header", parts[0]));
        byte[] content = bytes("content", parts[1]);
        byte[] signature = bytes("signature", parts[2]);
        TokenAlgorithm algorithm = algorithm(header);
        String keyId = keyId(header);
        byte[] signed = (parts[0] + '.' + parts[1]).getBytes(StandardCharsets.US_ASCII);
        List<TokenKey> signers = signers(algorithm, keyId, signed, signature);
        JsonObject claims = json("content", content);
        ClaimRules rules = algorithm.isSymmetric() ? claimRules.forSecret() : claimRules;
        String user = rules.user(claims);
        rules.checkNotBefore(claims, nowUtcMillis, leewayMillis);
        rules.checkIssuerAndAudience(claims);
        if (signers.stream().noneMatch(key -> key.isForIssuerOf(claims))) {
            throw invalid("the token's key does not count for its issuer (iss), but for "
                    + signers.get(0).issuer());
        }
        rules.checkPurpose(header, claims);
        return new VerifiedToken(
                algorithm,
                keyId,
                user,
                rules.userId(claims, user),
                rules.issuedAtUtcMillis(claims, nowUtcMillis, leewayMillis),
                rules.expiresAtUtcMillis(claims, nowUtcMillis, leewayMillis),
                rules.rights(claims),
                claims);
    }

    /** Whether there is a key for at least one accepted algorithm. Without one, every token is refused. */
    public boolean hasUsableKey() {
        return keys.get().stream().anyMatch(key -> key.isForAnyOf(algorithms));
    }

    String userClaim() {
        return claimRules.userClaim();
    }

    private static byte[] bytes(String name, String part) {
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(part);
            if (TokenBuilder.base64(bytes).equals(part)) {
                return bytes;
            }
        } catch (IllegalArgumentException e) {
            throw invalid("the token's " + name + " is not base64url");
        }
        throw invalid("the token's " + name + " is not canonical base64url");
    }

    private static JsonObject json(String name, byte[] bytes) {
        try {
            if (Json.decodeValue(new String(bytes, StandardCharsets.UTF_8)) instanceof JsonObject json) {
                return json;
            }
        } catch (DecodeException e) {
            throw invalid("the token's " + name + " is not JSON");
        }
        throw invalid("the token's " + name + " is not a JSON object");
    }

    private TokenAlgorithm algorithm(JsonObject header) {
        if (!(header.getValue("alg") instanceof String name)) {
            throw invalid("the token has no algorithm (alg)");
        }
        return TokenAlgorithm.ofName(name)
                .filter(algorithms::contains)
                .orElseThrow(() ->
                        invalid("this server does not accept the token's algorithm (alg); it accepts " + algorithms));
    }

    private static String keyId(JsonObject header) {
        if (header.containsKey("crit")) {
            throw invalid("the token requires an unknown extension (crit)");
        }
        if (!(header.getValue("kid", "") instanceof String keyId)) {
            throw invalid("the token's key id is not a string (kid)");
        }
        return keyId;
    }

    /** @return all entries for the key that has signed the token. The same key can be listed several times, for different issuers */
    private List<TokenKey> signers(TokenAlgorithm algorithm, String keyId, byte[] signed, byte[] signature) {
        List<TokenKey> candidates = keys.get().stream()
                .filter(key -> key.algorithms().contains(algorithm))
                .filter(key -> keyId.isEmpty() || key.id() == null || key.id().equals(keyId))
                .toList();
        for (TokenKey candidate : candidates) {
            if (isSignedBy(algorithm, candidate, signed, signature)) {
                return candidates.stream()
                        .filter(key -> key.key().equals(candidate.key()))
                        .toList();
            }
        }
        String reason = "the token's signature does not match any of this server's keys";
        if (candidates.isEmpty()) {
            reason = keyId.isEmpty()
                    ? "this server has no key for " + algorithm
                    : "this server does not have the token's key (kid)";
        } else if (algorithm.isSymmetric()) {
            reason += ": sign it with auth.hmacSecret, without the line break at the end of its file";
        }
        boolean isKeyKnown = algorithm.isSymmetric() || candidates.stream().anyMatch(key -> keyId.equals(key.id()));
        throw new LoginRefusedException(ErrorCode.TOKEN_INVALID, reason, isKeyKnown ? null : keyId);
    }

    private static boolean isSignedBy(TokenAlgorithm algorithm, TokenKey key, byte[] signed, byte[] signature) {
        try {
            return algorithm.isSignedBy(key.key(), signed, signature);
        } catch (SignatureException e) {
            return false; // the signature has a wrong length
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a validated key cannot be used", e);
        }
    }
}
