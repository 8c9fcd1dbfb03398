// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import static java.math.BigInteger.ONE;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates key pairs for tests, and encodes them as PEM and JSON Web Keys. */
public final class KeyPairs {
    /** Each gives a prime when it is added to 3 × 2¹⁰²². A search for primes takes seconds without the optimizing compiler. */
    private static final List<Integer> PRIME_OFFSETS =
            List.of(1037, 1697, 1937, 2087, 2197, 3031, 3727, 5111, 5209, 8329, 8401, 9661);

    private static final AtomicInteger primesUsed = new AtomicInteger();

    private KeyPairs() {}

    /** Another pair for RS256, ES256, EdDSA or Ed448. Those for RS256 repeat after six calls. */
    public static KeyPair of(String algorithm) {
        if (algorithm.startsWith("Ed")) {
            try {
                return KeyPairGenerator.getInstance(algorithm.equals("EdDSA") ? "Ed25519" : algorithm)
                        .generateKeyPair();
            } catch (GeneralSecurityException e) {
                throw new AssertionError(e);
            }
        }
        return algorithm.equals("RS256") ? rsa(nextPrime(), nextPrime()) : ec("secp256r1");
    }

    private static BigInteger nextPrime() {
        int offset = PRIME_OFFSETS.get(primesUsed.getAndIncrement() % PRIME_OFFSETS.size());
        return BigInteger.valueOf(3).shiftLeft(1_022).add(BigInteger.valueOf(offset));
    }

    private static KeyPair rsa(BigInteger p, BigInteger q) {
        BigInteger n = p.multiply(q);
        BigInteger e = RSAKeyGenParameterSpec.F4;
        BigInteger d = e.modInverse(p.subtract(ONE).multiply(q.subtract(ONE)));
        try {
            KeyFactory factory = KeyFactory.getInstance("RSA");
            return new KeyPair(
                    factory.generatePublic(new RSAPublicKeySpec(n, e)),
                    factory.generatePrivate(new RSAPrivateCrtKeySpec(
                            n, e, d, p, q, d.mod(p.subtract(ONE)), d.mod(q.subtract(ONE)), q.modInverse(p))));
        } catch (GeneralSecurityException failure) {
            throw new AssertionError(failure);
        }
    }

    /** Has 1,024 bits. */
    static KeyPair shortRsa() {
        BigInteger p = BigInteger.valueOf(3).shiftLeft(510).nextProbablePrime();
        return rsa(p, p.nextProbablePrime());
    }

    static KeyPair ec(String curve) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(curve));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    public static String pem(Key key) {
        String kind = key instanceof PrivateKey ? "PRIVATE KEY" : "PUBLIC KEY";
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key.getEncoded());
        return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
    }

    public static JsonObject jwk(String id, PublicKey key) {
        JsonObject jwk = new JsonObject().put("kid", id).put("use", "sig");
        if (key instanceof RSAPublicKey rsa) {
            return jwk.put("kty", "RSA")
                    .put("alg", "RS256")
                    .put("n", number(rsa.getModulus(), 256))
                    .put("e", number(rsa.getPublicExponent(), 3));
        }
        if (key instanceof EdECPublicKey) {
            byte[] encoded = key.getEncoded();
            return jwk.put("kty", "OKP").put("crv", "Ed25519").put("x", number(new BigInteger(1, encoded), 32));
        }
        ECPublicKey ec = (ECPublicKey) key;
        return jwk.put("kty", "EC")
                .put("crv", "P-256")
                .put("x", number(ec.getW().getAffineX(), 32))
                .put("y", number(ec.getW().getAffineY(), 32));
    }

    public static String keySet(JsonObject... keys) {
        return new JsonObject().put("keys", new JsonArray(List.of(keys))).encode();
    }

    private static String number(BigInteger value, int bytes) {
        byte[] full = value.toByteArray();
        byte[] fixed = new byte[bytes];
        int length = Math.min(full.length, bytes);
        System.arraycopy(full, full.length - length, fixed, bytes - length, length);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(fixed);
    }
}
