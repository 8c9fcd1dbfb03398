// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;

/**
 * The supported signature algorithms, with their names in RFC 7518 and RFC 8037. Each accepts only its own type of key, so a public key
 * cannot be used as a secret.
 */
public enum TokenAlgorithm {
    HS256(Family.HMAC, 256),
    RS256(Family.RSA, 256),
    RS384(Family.RSA, 384),
    RS512(Family.RSA, 512),
    PS256(Family.RSA_PSS, 256),
    PS384(Family.RSA_PSS, 384),
    PS512(Family.RSA_PSS, 512),
    ES256(Family.ECDSA, 256),
    ES384(Family.ECDSA, 384),
    ES512(Family.ECDSA, 512),
    /** EdDSA, which is supported only with the curve Ed25519. */
    EDDSA(Family.ED25519, 512);

    /** The algorithms that can be used with any RSA key. */
    static final List<TokenAlgorithm> OF_RSA = List.of(RS256, RS384, RS512, PS256, PS384, PS512);

    private enum Family {
        HMAC,
        RSA,
        RSA_PSS,
        ECDSA,
        ED25519
    }

    private final Family family;
    private final int hashBits;

    TokenAlgorithm(Family family, int hashBits) {
        this.family = family;
        this.hashBits = hashBits;
    }

    /**
     * Finds an algorithm by its name in {@code alg}. Also accepts "Ed25519", which is the name that RFC 9864 gives to EdDSA on that curve.
     */
    static Optional<TokenAlgorithm> ofName(String name) {
        return name.equals("Ed25519")
                ? Optional.of(EDDSA)
                : Arrays.stream(values())
                        .filter(each -> each.toString().equals(name))
                        .findFirst();
    }

    /** The name in tokens and settings. */
    @Override
    public String toString() {
        return this == EDDSA ? "EdDSA" : name();
    }

    /** Whether the same key signs and verifies. */
    public boolean isSymmetric() {
        return family == Family.HMAC;
    }

    /** @throws GeneralSecurityException if the type of the key does not suit this algorithm */
    byte[] sign(Key key, byte[] content) throws GeneralSecurityException {
        if (isSymmetric()) {
            Mac mac = Mac.getInstance("HmacSHA" + hashBits);
            mac.init(key);
            return mac.doFinal(content);
        }
        Signature signature = newSignature();
        signature.initSign((PrivateKey) key);
        signature.update(content);
        return signature.sign();
    }

    /** Verifies a signature. An HMAC is compared in constant time, to prevent timing attacks. */
    boolean isSignedBy(Key key, byte[] content, byte[] signatureBytes) throws GeneralSecurityException {
        if (isSymmetric()) {
            return MessageDigest.isEqual(sign(key, content), signatureBytes);
        }
        if (family == Family.ECDSA && hasZero(signatureBytes)) {
            return false;
        }
        Signature signature = newSignature();
        signature.initVerify((PublicKey) key);
        signature.update(content);
        return signature.verify(signatureBytes);
    }

    private Signature newSignature() throws GeneralSecurityException {
        return switch (family) {
            case RSA -> Signature.getInstance("SHA" + hashBits + "withRSA");
            case ECDSA -> Signature.getInstance("SHA" + hashBits + "withECDSAinP1363Format");
            case ED25519 -> Signature.getInstance("Ed25519");
            case RSA_PSS -> {
                String hash = "SHA-" + hashBits;
                Signature signature = Signature.getInstance("RSASSA-PSS");
                signature.setParameter(new PSSParameterSpec(
                        hash,
                        "MGF1",
                        new MGF1ParameterSpec(hash),
                        hashBits / Byte.SIZE,
                        PSSParameterSpec.TRAILER_FIELD_BC));
                yield signature;
            }
            case HMAC -> throw new IllegalStateException(this + " has no public key");
        };
    }

    /**
     * Whether either half of an ECDSA signature is zero. Java before 17.0.3 accepts an all-zero signature for any content (CVE-2022-21449).
     */
    private static boolean hasZero(byte[] signature) {
        int half = signature.length / 2;
        return new BigInteger(1, signature, 0, half).signum() == 0
                || new BigInteger(1, signature, half, signature.length - half).signum() == 0;
    }
}
