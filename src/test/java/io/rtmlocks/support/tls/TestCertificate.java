// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import io.rtmlocks.harness.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate and its key in PEM files, created with the JDK's keytool. */
public final class TestCertificate {

    private static final String PASSWORD = "changeit";
    private static final Map<List<Object>, KeyStore> KEY_STORES = new HashMap<>();

    private final Path certificate;
    private final Path privateKey;

    /** @param name the subject and the host name of the certificate, and the name of the files */
    public TestCertificate(Path directory, String name) throws Exception {
        this(directory, name, "-1d", 30);
    }

    /**
     * @param validFrom the start of its validity, as an argument of keytool
     * @param validityDays the length of its validity
     */
    public TestCertificate(Path directory, String name, String validFrom, int validityDays) throws Exception {
        KeyStore keyStore = keyStore(directory, name, validFrom, validityDays);
        byte[] keyBytes = keyStore.getKey(name, PASSWORD.toCharArray()).getEncoded();
        certificate = writePem(
                directory.resolve(name + ".pem"),
                "CERTIFICATE",
                keyStore.getCertificate(name).getEncoded());
        privateKey = writePem(directory.resolve(name + ".key"), "PRIVATE KEY", keyBytes);
    }

    /** Starting keytool is slow, so the same arguments give the same certificate within a JVM. */
    private static synchronized KeyStore keyStore(Path directory, String name, String validFrom, int validityDays)
            throws Exception {
        List<Object> arguments = List.of(name, validFrom, validityDays);
        KeyStore keyStore = KEY_STORES.get(arguments);
        if (keyStore == null) {
            keyStore = runKeytool(directory, name, validFrom, validityDays);
            KEY_STORES.put(arguments, keyStore);
        }
        return keyStore;
    }

    private static KeyStore runKeytool(Path directory, String name, String validFrom, int validityDays)
            throws Exception {
        Path storeFile = directory.resolve(name + ".jks");
        Programs.run(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-genkeypair",
                "-alias",
                name,
                "-keyalg",
                "EC",
                "-dname",
                "CN=" + name,
                "-ext",
                alternativeName(name),
                "-startdate",
                validFrom,
                "-validity",
                String.valueOf(validityDays),
                "-storetype",
                "JKS",
                "-keystore",
                storeFile.toString(),
                "-keypass",
                PASSWORD,
                "-storepass",
                PASSWORD);
        KeyStore keyStore = KeyStore.getInstance("JKS");
        try (InputStream in = Files.newInputStream(storeFile)) {
            keyStore.load(in, PASSWORD.toCharArray());
        }
        return keyStore;
    }

    /** The extension in DER, because keytool refuses a name with an underscore. */
    private static String alternativeName(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        return "2.5.29.17=30%02x82%02x%s"
                .formatted(bytes.length + 2, bytes.length, HexFormat.of().formatHex(bytes));
    }

    private static Path writePem(Path file, String label, byte[] bytes) throws IOException {
        return Files.writeString(
                file,
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END "
                        + label + "-----\n");
    }

    public Path certificate() {
        return certificate;
    }

    public Path privateKey() {
        return privateKey;
    }

    public Credentials credentials() throws UnusablePemException {
        return Credentials.read(certificate, privateKey);
    }

    /** For a client that trusts only this certificate. */
    public SSLContext trustingContext() {
        try {
            KeyStore trusted = KeyStore.getInstance("JKS");
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "server", Credentials.readTrustAnchors(certificate).get(0));
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException | UnusablePemException e) {
            throw new IllegalStateException(e);
        }
    }
}
