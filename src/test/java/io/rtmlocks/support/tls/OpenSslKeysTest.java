// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.auth.KeyFile;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Private keys as OpenSSL writes them, for TLS and for signing tokens. */
@Tag(Tags.EXTERNAL)
class OpenSslKeysTest {
    @TempDir
    private Path directory;

    private Path openssl(String arguments, String output) throws Exception {
        Programs.run(new ProcessBuilder(("openssl " + arguments + " -out " + output).split(" ", -1))
                .directory(directory.toFile()));
        return directory.resolve(output);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "genrsa -traditional",
                "ecparam -genkey -name prime256v1",
                "ecparam -genkey -name secp384r1 -noout",
                "ecparam -genkey -name secp521r1",
                "genpkey -algorithm ed25519"
            })
    void key_isRead_alsoFromOneFileWithItsCertificate(String command) throws Exception {
        String key = Files.readString(openssl(command, "key"));
        Path certificate = openssl("req -x509 -key key -subj /CN=node", "certificate");
        String chain = Files.readString(certificate);

        for (String text : List.of(key, key + chain, chain + key, '\uFEFF' + (key + chain).replace("\n", "\r\n"))) {
            Path file = Files.writeString(directory.resolve("variant"), text);
            Credentials credentials = Credentials.read(text.equals(key) ? certificate : file, file);

            assertThat(KeyFile.privateKey(file).key()).isEqualTo(credentials.privateKey());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pkey", "pkey -traditional"})
    void encryptedKey_isRefusedWithTheRemedy(String command) throws Exception {
        TestCertificate node = new TestCertificate(directory, "valid");
        Path key = openssl(command + " -in valid.key -aes256 -passout pass:secret", "encrypted");

        assertThatThrownBy(() -> Credentials.read(node.certificate(), key))
                .hasMessageContainingAll("is encrypted", "openssl pkey");
        assertThatThrownBy(() -> KeyFile.privateKey(key)).hasMessageContainingAll("is encrypted", "openssl pkey");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "OPENSSH"})
    void keyUnderAWrongLabel_isRefused(String form) throws Exception {
        TestCertificate node = new TestCertificate(directory, "valid");
        Files.writeString(node.privateKey(), Files.readString(node.privateKey()).replace("PRIVATE", form + " PRIVATE"));

        assertThatThrownBy(node::credentials)
                .isInstanceOf(UnusablePemException.class)
                .hasMessageContaining(form + " PRIVATE KEY");
    }
}
