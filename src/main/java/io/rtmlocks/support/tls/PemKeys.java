// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import io.rtmlocks.support.text.PemBlock;
import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/** Decodes private keys in the forms that OpenSSL and ACME clients write: PKCS #8, PKCS #1 for RSA, and SEC 1 for elliptic curves. */
public final class PemKeys {
    private static final String PKCS8 = "PRIVATE KEY";
    private static final String PKCS1 = "RSA PRIVATE KEY";
    private static final String SEC1 = "EC PRIVATE KEY";
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private PemKeys() {}

    public static boolean isPrivateKey(PemBlock block) {
        return block.label().endsWith(PKCS8);
    }

    /** @throws IllegalArgumentException with the reason, if the key is encrypted, damaged or of another kind */
    public static PrivateKey privateKey(PemBlock block) {
        if (block.isEncrypted()) {
            throw new IllegalArgumentException(
                    "the private key is encrypted: remove its passphrase with openssl pkey -in FILE -out NEW_FILE");
        }
        if (!List.of(PKCS8, PKCS1, SEC1).contains(block.label())) {
            throw new IllegalArgumentException("the form " + block.label() + " is not supported: the key must be a "
                    + PKCS8 + ", an " + PKCS1 + " or an " + SEC1);
        }
        KeySpec key = specOf(block.label(), block.bytes());
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(key);
            } catch (GeneralSecurityException e) {
                // try the next algorithm
            }
        }
        throw new IllegalArgumentException("the private key is damaged, or is neither RSA nor EC nor EdDSA");
    }

    /** Decodes a key according to its PEM label. The JDK reads only PKCS #8, so the other two formats use the parser of Vert.x. */
    private static KeySpec specOf(String label, byte[] bytes) {
        try {
            return switch (label) {
                case PKCS1 -> PrivateKeyParser.getRSAKeySpec(bytes);
                case SEC1 -> PrivateKeyParser.getECKeySpec(bytes);
                default -> new PKCS8EncodedKeySpec(bytes);
            };
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("the " + label + " cannot be read: " + e.getMessage(), e);
        }
    }
}
