// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.support.tls.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All commands find and trust a node by the same settings. */
@Tag(Tags.PROCESS)
class NodeAccessTest {
    private static final String LOCKED = " --user alice --create jobs/a -- true";

    @TempDir
    private Path directory;

    private final StringWriter err = new StringWriter();

    @Test
    void ports_comeFromVariablesOrAFile_evenWithoutTheNodesSecrets() throws IOException {
        try (RunningNode node = RunningNode.with()) {
            int management = node.node().managementPort();
            Map<String, String> variables =
                    Map.of("RTM_HTTP_PORT", "" + node.port(), "RTM_MANAGEMENT_PORT", "" + management);
            Path file = Files.writeString(
                    directory.resolve("node.yaml"),
                    "http:\n  port: " + node.port() + "\nmanagement:\n  port: " + management
                            + "\nauth:\n  mode: jwt\n");
            for (String command : List.of("health%s", "nodes list%s", "locks list%s", "exec%s" + LOCKED)) {
                assertThat(run(variables, command.formatted(""))).as("%s", err).isZero();
                assertThat(run(Map.of(), command.formatted(" -c " + file)))
                        .as("%s", err)
                        .isZero();
            }
        }
    }

    @Test
    void exec_trustsTheConfiguredAuthority_andFailsAtOnceWithoutIt() throws Exception {
        TestCertificate certificate = new TestCertificate(directory, "localhost");
        String authority = certificate.certificate().toString();
        try (RunningNode node = RunningNode.with(
                "http.tlsCertificate",
                authority,
                "http.tlsKey",
                certificate.privateKey().toString())) {
            String url = "wss://localhost:" + node.port() + "/rtm";

            assertThat(run(Map.of("RTM_OUTBOUND_TLS_AUTHORITY", authority), "exec --url " + url + LOCKED))
                    .isZero();
            assertThat(run(Map.of(), "exec --url " + url + "," + url.replace("localhost", "127.0.0.1") + LOCKED))
                    .isEqualTo(ExitStatus.SERVICE_UNAVAILABLE);
            assertThat(err.toString()).contains("RTM_OUTBOUND_TLS_AUTHORITY").doesNotContain("PKIX");
        }
    }

    @Test
    void authorityThatOnlyTheNodeCanRead_isLeftOut_andNamedIfTheServerIsNotTrusted() throws Exception {
        TestCertificate certificate = new TestCertificate(directory, "localhost");
        Path unreadable = directory.resolve("private/authority.pem");
        Path file =
                Files.writeString(directory.resolve("node.yaml"), "outbound:\n  tlsAuthority: " + unreadable + "\n");
        try (RunningNode node = RunningNode.with(
                "http.tlsCertificate",
                certificate.certificate().toString(),
                "http.tlsKey",
                certificate.privateKey().toString())) {
            String options = " -c " + file + " --url %s://localhost:" + node.port();
            for (String command : List.of(
                    "exec" + options.formatted("wss") + "/rtm" + LOCKED,
                    "health" + options.formatted("https"),
                    "nodes list" + options.formatted("https"))) {
                err.getBuffer().setLength(0);

                assertThat(run(Map.of(), command)).isNotZero();

                assertThat(err.toString())
                        .as("the command has got as far as the server's certificate")
                        .contains("This user cannot read outbound.tlsAuthority, which is " + unreadable)
                        .doesNotContain("cannot be used");
            }
        }
    }

    @Test
    void mistypedAuthority_inTheEnvironment_isAnError() {
        String mistyped = directory.resolve("autority.pem").toString();
        try (RunningNode node = RunningNode.with()) {
            String url = " --url %s://localhost:" + node.port();
            for (String command :
                    List.of("exec" + url.formatted("wss") + "/rtm" + LOCKED, "health" + url.formatted("https"))) {
                err.getBuffer().setLength(0);

                assertThat(run(Map.of("RTM_OUTBOUND_TLS_AUTHORITY", mistyped), command))
                        .isNotZero();

                assertThat(err.toString()).contains(mistyped, "cannot be used");
            }
        }
    }

    @Test
    void brokenFile_isAnError() throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), "management:\n  prot: 9181\n");

        assertThat(run(Map.of("RTM_MANAGEMENT_PORT", "0"), "nodes list -c " + file))
                .isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("management.prot");
    }

    private int run(Map<String, String> environment, String arguments) {
        return Commands.run(environment, InputStream.nullInputStream(), new StringWriter(), err, arguments.split(" "));
    }
}
