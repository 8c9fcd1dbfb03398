// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Derives credentials from a shared secret. All nodes with the same secret derive the same key and certificate, so a node that trusts only
 * this certificate accepts only peers with the secret.
 *
 * <p>The key is an Ed25519 key whose seed comes from the secret. The certificate is self-signed (RFC 8410) and does not expire. It is the
 * same on all nodes because Ed25519 signatures are deterministic.
 */
public final class DerivedCredentials {

    static final int SEED_BYTES = 32;

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTF8 = 0x0c;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final byte[] VERSION_3 = {(byte) 0xa0, 3, INTEGER, 1, 2};
    private static final byte[] SERIAL = {INTEGER, 1, 1};
    private static final byte[] ED25519 = {SEQUENCE, 5, 6, 3, 0x2b, 0x65, 0x70};
    private static final byte[] COMMON_NAME = {6, 3, 0x55, 4, 3};
    private static final int SHORT_LENGTH_MAX = 127;
    private static final int BYTE_MAX = 255;

    private DerivedCredentials() {}

    /** @param seed {@value #SEED_BYTES} secret bytes */
    public static Credentials of(byte[] seed) {
        try {
            KeyPair keyPair = keyPair(seed);
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(certificate(keyPair)));
            return new Credentials(keyPair.getPrivate(), List.of(certificate));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support Ed25519", e);
        }
    }

    /**
     * Derives the key pair by giving the generator the seed in place of random bytes. This works because an Ed25519 private key is simply
     * those 32 bytes (RFC 8032 §5.1.5).
     */
    static KeyPair keyPair(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        generator.initialize(255, new FixedRandom(seed));
        return generator.generateKeyPair();
    }

    private static byte[] certificate(KeyPair keyPair) throws GeneralSecurityException {
        byte[] name =
                derNode(SEQUENCE, derNode(SET, derNode(SEQUENCE, COMMON_NAME, derText(UTF8, "rtm-locks cluster"))));
        byte[] validity = derNode(
                SEQUENCE, derText(GENERALIZED_TIME, "20200101000000Z"), derText(GENERALIZED_TIME, "99991231235959Z"));
        byte[] body = derNode(
                SEQUENCE,
                VERSION_3,
                SERIAL,
                ED25519,
                name,
                validity,
                name,
                keyPair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(keyPair.getPrivate());
        signature.update(body);
        return derNode(SEQUENCE, body, ED25519, derNode(BIT_STRING, new byte[1], signature.sign()));
    }

    private static byte[] derText(int tag, String text) {
        return derNode(tag, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes a DER element: tag, length and content. */
    private static byte[] derNode(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream node = new ByteArrayOutputStream();
        node.write(tag);
        int length = content.size();
        if (length > BYTE_MAX) {
            node.write(0x82);
            node.write(length >> Byte.SIZE);
        } else if (length > SHORT_LENGTH_MAX) {
            node.write(0x81);
        }
        node.write(length);
        node.writeBytes(content.toByteArray());
        return node.toByteArray();
    }

    private static final class FixedRandom extends SecureRandom {

        private final byte[] bytes;

        FixedRandom(byte[] bytes) {
            this.bytes = bytes.clone();
        }

        @Override
        public void nextBytes(byte[] target) {
            if (target.length != bytes.length) {
                throw new IllegalStateException("Ed25519 asked for " + target.length + " bytes");
            }
            System.arraycopy(bytes, 0, target, 0, bytes.length);
        }
    }
}
