// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Measures how long this JVM needs to verify the signature of a login token, which a node does at every login. */
public final class SignatureBenchmark {

    private static final int TOKEN_BYTES = 500;
    private static final int WARM_UP_SECONDS = 3;
    private static final int MEASURED_SECONDS = 2;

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
        millisPerToken(algorithm, keys, WARM_UP_SECONDS);
        double millis = millisPerToken(algorithm, keys, MEASURED_SECONDS);
        System.out.printf(
                Locale.ROOT, "%s on Java %d: %.2f ms%n", name, Runtime.version().feature(), millis);
    }

    private static double millisPerToken(String algorithm, KeyPair keys, int seconds) throws GeneralSecurityException {
        byte[] content = new byte[TOKEN_BYTES];
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(keys.getPrivate());
        signer.update(content);
        byte[] signature = signer.sign();

        long startNanos = System.nanoTime();
        int tokens = 0;
        while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(seconds)) {
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(keys.getPublic());
            verifier.update(content);
            if (!verifier.verify(signature)) {
                throw new IllegalStateException(algorithm + " refused a valid signature");
            }
            tokens++;
        }
        return (System.nanoTime() - startNanos) / 1e6 / tokens;
    }
}
