// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.outbound;

import io.rtmlocks.support.reload.WatchedFile;
import io.rtmlocks.support.text.TextFile;
import io.rtmlocks.support.text.UnreadableFileException;
import io.rtmlocks.support.tls.CurrentTrustManager;
import io.rtmlocks.support.tls.TrustedAuthorities;
import io.rtmlocks.support.tls.WatchedCertificates;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyStoreOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Which servers an {@link OutboundClient} trusts, and the certificate that it shows them. */
final class OutboundTls {
    private static final String USE_SETTING = "name a PEM file in outbound.tlsAuthority instead";

    /** The number of this kind of subject alternative name in RFC 5280. */
    private static final int DNS_NAME = 2;

    /**
     * Matches host names without a dot. For these, sending the name in the TLS handshake (SNI) must be forced, because Java leaves it out
     * by default. Names with an underscore deliberately do not match, because servers written in Java refuse them in SNI.
     */
    private static final Pattern SINGLE_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** The watched authority files, by file name. All clients in a process share them, as they share their event loop. */
    private static final Map<String, WatchedFile<List<X509Certificate>>> AUTHORITY_FILES = new ConcurrentHashMap<>();

    private OutboundTls() {}

    /**
     * Returns the authorities in the file. The first call for a file blocks while it is read.
     *
     * @throws IllegalArgumentException if the file cannot be used
     */
    static WatchedFile<List<X509Certificate>> authoritiesIn(String file) {
        return AUTHORITY_FILES.computeIfAbsent(file, name -> WatchedCertificates.ofOutboundAuthorities(Path.of(name)));
    }

    /**
     * Sets up TLS in the options: the trusted authorities, the check of the host name, and any client certificate. Blocks while it reads
     * the certificate files.
     *
     * @throws IOException with the reason for the operator
     */
    static void configure(HttpClientOptions options, HttpUrl url, String authorityFile) throws IOException {
        try {
            options.setTrustOptions(TrustOptions.wrap(trustManager(authorityFile)))
                    .setForceSni(SINGLE_LABEL.matcher(url.host()).matches())
                    .setVerifyHost(!hasNameThatJavaRefuses(url));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new IOException("outbound.tlsAuthority cannot be used: " + e.getMessage(), e);
        }
        String keyStore = System.getProperty("javax.net.ssl.keyStore", "");
        if (!keyStore.isEmpty()) {
            options.setKeyCertOptions(keyStoreOptions(keyStore));
        }
    }

    private static CurrentTrustManager trustManager(String authorityFile) throws IOException, GeneralSecurityException {
        List<X509Certificate> defaults = defaultAuthorities();
        if (!authorityFile.isEmpty()) {
            return new CurrentTrustManager(defaults, authoritiesIn(authorityFile));
        }
        if (defaults.isEmpty()) {
            throw new IOException(
                    "Java finds no certificate in its trust store: set javax.net.ssl.trustStorePassword, or "
                            + USE_SETTING);
        }
        return new CurrentTrustManager(() -> defaults);
    }

    private static List<X509Certificate> defaultAuthorities() throws IOException, GeneralSecurityException {
        try {
            return TrustedAuthorities.read();
        } catch (KeyStoreException e) {
            throw new IOException("javax.net.ssl.trustStore is not a key store that Java can open: " + USE_SETTING, e);
        }
    }

    private static KeyStoreOptions keyStoreOptions(String file) throws IOException {
        try {
            return new KeyStoreOptions()
                    .setType(System.getProperty("javax.net.ssl.keyStoreType", KeyStore.getDefaultType()))
                    .setPassword(System.getProperty("javax.net.ssl.keyStorePassword", ""))
                    .setValue(Buffer.buffer(TextFile.read(Path.of(file)).bytes()));
        } catch (UnreadableFileException e) {
            throw new IOException("javax.net.ssl.keyStore cannot be read: " + e.reason(), e);
        }
    }

    /** Java's check of the host fails for every name with an underscore, so {@link #verifyHost} takes its place. */
    private static boolean hasNameThatJavaRefuses(HttpUrl url) {
        return url.isTls() && url.host().contains("_");
    }

    /**
     * Verifies a host name that Java cannot check: the certificate must list exactly this name, without a wildcard. Call it before anything
     * is sent.
     */
    static void verifyHost(HttpUrl url, SSLSession session) throws SSLPeerUnverifiedException, CertificateException {
        if (!hasNameThatJavaRefuses(url)) {
            return;
        }
        Collection<List<?>> names = ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
        if (names == null
                || names.stream()
                        .noneMatch(name -> name.get(0).equals(DNS_NAME)
                                && url.host().equalsIgnoreCase(String.valueOf(name.get(1))))) {
            throw new SSLPeerUnverifiedException("the certificate has no subject alternative name " + url.host());
        }
    }
}
