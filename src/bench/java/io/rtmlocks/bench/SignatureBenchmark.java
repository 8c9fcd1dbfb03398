// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Locale;

/** Measures how long this JVM needs to verify the signature of a login token, which a node does at every login. */
public final class SignatureBenchmark {

    private static final int TOKEN_BYTES = 500;
    private static final int WARM_UP_TOKENS = 3_000;
    private static final int MEASURED_TOKENS = 500;

    private SignatureBenchmark() {}

    public static void main(String[] args) throws GeneralSecurityException {
        report("RS256", "SHA256withRSA", newKeys("RSA", 2_048));
        report("ES256", "SHA256withECDSAinP1363Format", newKeys("EC", 256));
    }

    private static KeyPair newKeys(String type, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private static void report(String name, String algorithm, KeyPair keys) throws GeneralSecurityException {
        double coldMillis = millisPerToken(algorithm, keys, MEASURED_TOKENS);
        millisPerToken(algorithm, keys, WARM_UP_TOKENS);
        double warmMillis = millisPerToken(algorithm, keys, MEASURED_TOKENS);
        System.out.printf(
                Locale.ROOT, "%s: %.2f ms in a new JVM, %.2f ms in a warm one%n", name, coldMillis, warmMillis);
    }

    private static double millisPerToken(String algorithm, KeyPair keys, int tokens) throws GeneralSecurityException {
        byte[] content = new byte[TOKEN_BYTES];
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(keys.getPrivate());
        signer.update(content);
        byte[] signature = signer.sign();

        long startNanos = System.nanoTime();
        for (int i = 0; i < tokens; i++) {
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(keys.getPublic());
            verifier.update(content);
            if (!verifier.verify(signature)) {
                throw new IllegalStateException(algorithm + " refused a valid signature");
            }
        }
        return (System.nanoTime() - startNanos) / 1e6 / tokens;
    }
}
