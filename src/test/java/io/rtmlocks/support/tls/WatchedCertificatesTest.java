// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.support.reload.WatchedFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node does not take a certificate that would cut it off. Java checks purpose and expiry only if an authority has signed it. */
@Tag(Tags.EXTERNAL)
class WatchedCertificatesTest {
    private static final String NEW_KEY = " -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    private static final String BOTH_PURPOSES = "serverAuth,clientAuth";
    private static final DateTimeFormatter END_DATE =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String AUTHORITY_SETTINGS = """
            [ca]
            default_ca = own
            [own]
            database = index
            serial = serial
            new_certs_dir = .
            default_md = sha256
            unique_subject = no
            policy = names
            [names]
            commonName = supplied
            """;

    @TempDir
    private Path directory;

    @BeforeEach
    void createAuthority() throws Exception {
        Files.writeString(directory.resolve("ca.cnf"), AUTHORITY_SETTINGS);
        Files.writeString(directory.resolve("index"), "");
        Files.writeString(directory.resolve("serial"), "01\n");
        openssl("req -x509 -subj /CN=authority -keyout ca.key -out ca.pem" + NEW_KEY);
        openssl("req -new -subj /CN=node -keyout node.key -out node.csr" + NEW_KEY);
    }

    private void openssl(String arguments) throws Exception {
        Programs.run(new ProcessBuilder(("openssl " + arguments).split(" ")).directory(directory.toFile()));
    }

    private void issue(String purposes, Instant end) throws Exception {
        Files.writeString(directory.resolve("extensions"), "extendedKeyUsage = " + purposes + "\n");
        openssl("ca -batch -notext -config ca.cnf -cert ca.pem -keyfile ca.key -extfile extensions"
                + " -in node.csr -out node.pem -enddate " + END_DATE.format(end));
    }

    private WatchedFile<?> watch() throws UnusablePemException {
        return WatchedCertificates.ofCluster(
                directory.resolve("node.pem"), directory.resolve("node.key"), directory.resolve("ca.pem"));
    }

    @ParameterizedTest
    @CsvSource({"'serverAuth,clientAuth', true", "serverAuth, false", "clientAuth, false"})
    void renewedCertificate_isUsedOnlyIfItServesBothEndsOfAConnection(String purposes, boolean isUsed)
            throws Exception {
        Instant end = Instant.now().plusSeconds(3_600);
        issue(BOTH_PURPOSES, end);
        WatchedFile<?> files = watch();

        issue(purposes, end);

        assertThat(files.reload()).isEqualTo(isUsed);
    }

    @Test
    @Tag(Tags.SLOW)
    void expiredCertificate_isNotReplacedByOneOfAnotherAuthority() throws Exception {
        Instant end = Instant.now().plusSeconds(4);
        issue(BOTH_PURPOSES, end);
        WatchedFile<?> files = watch();
        openssl("req -x509 -subj /CN=node -key node.key -out node.pem");

        await().until(() -> Instant.now().isAfter(end));

        assertThat(files.reload()).isFalse();
    }
}
