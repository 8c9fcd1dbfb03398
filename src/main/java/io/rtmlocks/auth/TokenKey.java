// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A key that signs or verifies login tokens.
 *
 * @param id the name that a token can refer to ({@code kid}); null for a key without a name
 * @param algorithms the algorithms with which the key may be used. The first is used for signing
 * @param issuer the only issuer whose tokens the key may verify, according to its key set; null for any
 */
public record TokenKey(
        @Nullable String id,
        List<TokenAlgorithm> algorithms,
        Key key,
        @Nullable String issuer) {
    /** The minimum length of every secret, whether it is for login tokens, for operators or for the cluster. */
    public static final int SECRET_BYTES_MIN = 32;

    private static final int RSA_BITS_MIN = 2_048;

    /** A key for one algorithm and any issuer. */
    public TokenKey(@Nullable String id, TokenAlgorithm algorithm, Key key) {
        this(id, List.of(algorithm), key, null);
    }

    /** @throws IllegalArgumentException if the secret is too short */
    public static TokenKey ofSecret(String secret) {
        if (!isLongSecret(secret)) {
            throw new IllegalArgumentException("a secret of at least " + SECRET_BYTES_MIN + " bytes is needed");
        }
        byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
        return new TokenKey(null, TokenAlgorithm.HS256, new SecretKeySpec(bytes, "HmacSHA256"));
    }

    public static boolean isLongSecret(String secret) {
        return secret.getBytes(StandardCharsets.UTF_8).length >= SECRET_BYTES_MIN;
    }

    /**
     * A private or public key, for all algorithms that fit its type.
     *
     * @throws IllegalArgumentException if the key is too short, or if no algorithm fits
     */
    public static TokenKey of(@Nullable String id, Key key) {
        if (key instanceof RSAKey rsa) {
            if (rsa.getModulus().bitLength() < RSA_BITS_MIN) {
                throw new IllegalArgumentException("an RSA key needs at least " + RSA_BITS_MIN + " bits");
            }
            return new TokenKey(id, TokenAlgorithm.OF_RSA, key, null);
        }
        for (Curve curve : Curve.values()) {
            if (key instanceof ECKey ec
                    && ec.getParams().getCurve().equals(curve.parameters().getCurve())) {
                return new TokenKey(id, curve.algorithm(), key);
            }
        }
        if (key instanceof EdECKey ed && ed.getParams().getName().equals("Ed25519")) {
            if (key instanceof PublicKey publicKey) {
                requireOnCurve(publicKey);
            }
            return new TokenKey(id, TokenAlgorithm.EDDSA, key);
        }
        throw new IllegalArgumentException(
                "the key must be an RSA key, an Ed25519 key, or an EC key on one of the curves "
                        + List.of(Curve.values()));
    }

    /** Rejects an Ed25519 key that is not a point on the curve. Java checks this only when the key is used, so start a verification. */
    private static void requireOnCurve(PublicKey key) {
        try {
            Signature.getInstance("Ed25519").initVerify(key);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the Ed25519 key is invalid: " + e.getMessage(), e);
        }
    }

    /** The algorithm with which this key signs. */
    public TokenAlgorithm algorithm() {
        return algorithms.get(0);
    }

    /** Returns the key's algorithms that are also in {@code wanted}. If there are none, returns all of the key's algorithms. */
    public List<TokenAlgorithm> algorithmsAmong(Collection<TokenAlgorithm> wanted) {
        return isForAnyOf(wanted) ? algorithms.stream().filter(wanted::contains).toList() : algorithms;
    }

    boolean isForAnyOf(Collection<TokenAlgorithm> wanted) {
        return !Collections.disjoint(algorithms, wanted);
    }

    /**
     * Whether this key may verify tokens of the issuer in these claims. Microsoft Entra names an issuer for each key, in which
     * {@code {tenantid}} stands for the token's {@code tid}. Entra's version 1 tokens use a different URL for the same issuer, which is
     * accepted too.
     */
    boolean isForIssuerOf(JsonObject claims) {
        if (issuer == null) {
            return true;
        }
        String named = claims.getValue("tid") instanceof String tenant ? issuer.replace("{tenantid}", tenant) : issuer;
        String inVersion1 = named.replaceFirst(
                "^https://login\\.microsoftonline\\.com/([^/]+)/v2\\.0$", "https://sts.windows.net/$1/");
        return named.equals(claims.getValue("iss")) || inVersion1.equals(claims.getValue("iss"));
    }

    /** Leaves out the key material, which may be secret. */
    @Override
    public String toString() {
        return "TokenKey[id=" + id + ", algorithms=" + algorithms + ']';
    }
}
