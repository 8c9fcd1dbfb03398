// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import io.rtmlocks.support.text.PemBlock;
import io.rtmlocks.support.text.TextFile;
import io.rtmlocks.support.text.UnreadableFileException;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads certificates and private keys from PEM files. */
final class PemFiles {

    /** The first byte of a certificate in the binary format DER. */
    private static final byte DER_SEQUENCE = 0x30;

    private PemFiles() {}

    static TextFile read(Path file) throws UnusablePemException {
        try {
            return TextFile.read(file);
        } catch (UnreadableFileException e) {
            throw new UnusablePemException(file, "the file cannot be read: " + e.reason());
        }
    }

    /** @return at least one certificate, followed by its chain */
    static List<X509Certificate> parseCertificates(Path file, TextFile content) throws UnusablePemException {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            for (byte[] encoded : encodedCertificates(content)) {
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(encoded))
                        .forEach(each -> chain.add((X509Certificate) each));
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new UnusablePemException(file, "the certificate cannot be read: " + e.getMessage());
        }
        if (chain.isEmpty()) {
            throw new UnusablePemException(file, "the file contains no certificate");
        }
        return chain;
    }

    /** Skips the certificates that Java cannot parse, because one odd certificate in the machine's bundle must not stop the program. */
    static List<X509Certificate> usableCertificates(Path bundle) {
        try {
            return PemBlock.parse(read(bundle).lenientText()).stream()
                    .filter(block -> block.label().equals("CERTIFICATE"))
                    .flatMap(block -> certificateIn(block).stream())
                    .toList();
        } catch (UnusablePemException | IllegalArgumentException e) {
            return List.of();
        }
    }

    private static Optional<X509Certificate> certificateIn(PemBlock block) {
        try {
            return Optional.of((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(block.bytes())));
        } catch (CertificateException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static List<byte[]> encodedCertificates(TextFile content) {
        List<PemBlock> blocks = PemBlock.parse(content.lenientText());
        byte[] bytes = content.bytes();
        if (blocks.isEmpty() && bytes.length > 0 && bytes[0] == DER_SEQUENCE) {
            return List.of(bytes);
        }
        return blocks.stream()
                .filter(block ->
                        block.label().endsWith("CERTIFICATE") || block.label().equals("PKCS7"))
                .map(PemBlock::bytes)
                .toList();
    }

    static PrivateKey parsePrivateKey(Path file, TextFile content) throws UnusablePemException {
        try {
            return PemBlock.parse(content.lenientText()).stream()
                    .filter(PemKeys::isPrivateKey)
                    .findFirst()
                    .map(PemKeys::privateKey)
                    .orElseThrow(() -> new UnusablePemException(file, "the file contains no private key in PEM"));
        } catch (IllegalArgumentException e) {
            throw new UnusablePemException(file, String.valueOf(e.getMessage()));
        }
    }
}
