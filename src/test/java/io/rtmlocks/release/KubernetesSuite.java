// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.support.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real API server accepts the manifest without a warning, under the strictest standard for pod security. It has no kubelet, so no pod
 * runs. {@code .ci/install-containers} installs the programs.
 */
@Tag(Tags.EXTERNAL)
class KubernetesSuite {

    private static final String PROGRAMS = System.getProperty("rtm.tools") + "/kubernetes/bin/";

    @TempDir
    private Path directory;

    private final List<Process> servers = new ArrayList<>();
    private final String token = UUID.randomUUID().toString();
    private final int port = FreePorts.one();
    private TestCertificate certificate;

    @BeforeEach
    void startApiServer() throws Exception {
        certificate = new TestCertificate(directory, "localhost");
        String etcd = "http://127.0.0.1:" + FreePorts.one();
        start(
                PROGRAMS + "etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + FreePorts.one());
        start(
                PROGRAMS + "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + certificate.certificate(),
                "--tls-private-key-file=" + certificate.privateKey(),
                "--service-account-issuer=https://localhost",
                "--service-account-key-file=" + certificate.certificate(),
                "--service-account-signing-key-file=" + certificate.privateKey(),
                "--token-auth-file=" + Files.writeString(directory.resolve("tokens"), token + ",operator,1"));
        await().atMost(Duration.ofMinutes(3))
                .failFast("A server has exited. See target/etcd.log and target/kube-apiserver.log.", this::hasExited)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    kubectl("get", "--raw=/readyz");
                    // The server creates this namespace in the background.
                    kubectl("label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted");
                });
    }

    private boolean hasExited() {
        return !servers.stream().allMatch(Process::isAlive);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void manifest_isAccepted_alsoForOneMachine_butNotWithAMistake() throws Exception {
        String manifest = Files.readString(Path.of("conf/kubernetes/rtm-locks.yaml"));

        assertThat(apply(manifest)).contains("statefulset.apps/rtm-locks created");
        assertThat(apply(KubernetesManifestTest.forOneMachine())).contains("statefulset.apps/rtm-locks configured");
        assertThatThrownBy(() -> apply(manifest.replace("preStop:", "beforeStop:")))
                .hasMessageContaining("unknown field");
        assertThatThrownBy(() -> apply(manifest.replace("drop: [ALL]", "drop: []")))
                .hasMessageContaining("PodSecurity");
    }

    @Test
    void commandsOfTheComment_canBeRepeated_andKeepTheSecretsAndTheSize() throws Exception {
        String manifest = Files.readString(Path.of("conf/kubernetes/rtm-locks.yaml"));
        runCommented(manifest, "kubectl create secret");
        String secrets = kubectl("get", "secret", "rtm-locks", "--output=jsonpath={.data}");
        assertThat(secrets).contains("cluster", "hmac", "management");
        assertThat(manifest).as("a size that apply would undo").doesNotContainPattern("--replicas=[1-9]");

        for (String size : List.of("3", "5", "4")) {
            List<String> results = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                runCommented(manifest, "kubectl create configmap");
                apply(manifest.replace("replicas: 3", "replicas: " + size));
                results.add(kubectl(
                        "get",
                        "statefulset",
                        "rtm-locks",
                        "--output=jsonpath={.spec.replicas} {.metadata.generation}"));
            }
            assertThat(results.get(1)).startsWith(size + " ").isEqualTo(results.get(0));
        }
        assertThat(kubectl("get", "secret", "rtm-locks", "--output=jsonpath={.data}"))
                .isEqualTo(secrets);
        assertThat(kubectl("get", "configmap", "rtm-locks-settings", "--output=jsonpath={.data}"))
                .contains("production.yaml", "allowedOrigins");
    }

    private void runCommented(String manifest, String start) throws IOException, InterruptedException {
        String line = manifest.lines()
                .filter(each -> each.contains(start))
                .findFirst()
                .orElseThrow();
        Programs.run(
                "sh",
                "-c",
                line.substring(1)
                        .replace("kubectl", String.join(" ", kubectlCommand().command())));
    }

    private String apply(String manifest) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("manifest.yaml"), manifest);
        return kubectl("apply", "--validate=strict", "--warnings-as-errors", "--filename=" + file);
    }

    private String kubectl(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder kubectl = kubectlCommand();
        kubectl.command().addAll(List.of(arguments));
        return Programs.run(kubectl);
    }

    private ProcessBuilder kubectlCommand() {
        return new ProcessBuilder(
                PROGRAMS + "kubectl",
                "--kubeconfig=/dev/null",
                "--cache-dir=" + directory.resolve("cache"),
                "--server=https://localhost:" + port,
                "--certificate-authority=" + certificate.certificate(),
                "--token=" + token);
    }

    private void start(String... command) throws IOException {
        servers.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", Path.of(command[0]).getFileName() + ".log")
                        .toFile())
                .start());
    }
}
