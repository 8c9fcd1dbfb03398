// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The deployment examples in {@code conf} use settings, commands, ports and paths that the program has. */
class DeploymentExamplesTest {
    private static final Path CONF = Path.of("conf");

    @TempDir
    private Path directory;

    private DeploymentExamples examples;

    @BeforeEach
    void createExamples() throws IOException {
        examples = new DeploymentExamples(
                Files.writeString(directory.resolve("secret"), "0123456789012345678901234567890123456789\n"));
    }

    @Test
    void dockerfile_matchesProgram() throws IOException {
        assertThat(examples.checkDockerfile(read("docker/Dockerfile")).problems())
                .isEmpty();
    }

    @Test
    void composeFile_matchesProgram() throws IOException {
        assertThat(examples.checkCompose(read("docker/compose.yaml")).problems())
                .isEmpty();
    }

    @Test
    void kubernetesManifest_matchesProgram() throws IOException {
        assertThat(examples.checkKubernetes(read("kubernetes/rtm-locks.yaml")).problems())
                .isEmpty();
    }

    @Test
    void kubernetesManifestForOneMachine_needsNoSecondMachineAndNoRegistry() throws IOException {
        String shipped = read("kubernetes/rtm-locks.yaml");
        assertThat(shipped).contains("sed -e '/several machines/d' -e 's/cpu: 500m, memory: 1Gi/memory: 256Mi/'");
        String manifest = shipped.lines()
                .filter(line -> !line.contains("several machines"))
                .map(line -> line.replace("cpu: 500m, memory: 1Gi", "memory: 256Mi"))
                .collect(Collectors.joining("\n"));

        assertThat(examples.checkKubernetes(manifest).problems()).isEmpty();
        assertThat(manifest).contains("imagePullPolicy: IfNotPresent").doesNotContain("podAntiAffinity", "cpu:");
    }

    @Test
    void systemdUnit_matchesProgram() throws IOException {
        assertThat(examples.checkSystemd(read("systemd/rtm-locks.service"), read("systemd/rtm-locks.env"))
                        .problems())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "docker/Dockerfile, RTM_HTTP_HOST, RTM_HTPP_HOST, not a setting",
        "docker/Dockerfile, ENV RTM_HTTP, ENV RTM_DATA_DIR=/var/lib/rtm-locks RTM_HTTP, overrides the data.dir",
        "docker/Dockerfile, ^  dir:, ^  folder:, needs a folder",
        "docker/compose.yaml, RTM_DATA_DIR: /var/lib/rtm-locks, '', needs a folder",
        "docker/compose.yaml, 'RTM_CLUSTER_SIZE: \"3\"', 'RTM_CLUSTER_INIT_BEFORE: \"\"', begins a cluster",
        "docker/Dockerfile, EXPOSE 8080, EXPOSE 80, not exposed",
        "docker/Dockerfile, USER 10001, USER root, root",
        "docker/Dockerfile, '\"serve\"', '\"start\"', is not serve",
        "docker/Dockerfile, '\"health\",', '\"health\", \"--quiet\",', refuses the arguments",
        "docker/Dockerfile, COPY web-demo, COPY demo, missing file",
        "docker/Dockerfile, 'CMD [\"serve\"]', CMD serve, exec form",
        "docker/compose.yaml, RTM_NODE_NAME: node-b, RTM_NODE_NAME: node-a, same name",
        "docker/compose.yaml, '10.87.0.12:5701,', '', the number of members",
        "docker/compose.yaml, 8082:8080, 8082:8000, publishes",
        "docker/compose.yaml, /run/secrets/hmac, /run/secrets/hmac2, not given",
        "docker/compose.yaml, mem_limit, mem_reservation, no memory limit",
        "docker/compose.yaml, 'pull_policy: never', 'build: .', built 3 times",
        "docker/compose.yaml, target: /opt, target: /etc, production settings",
        "kubernetes/rtm-locks.yaml, mountPath: /opt, mountPath: /etc, production settings",
        "docker/compose.yaml, 25s, 10s, killed",
        "docker/compose.yaml, data-b:/var, data-b:/opt, on no volume",
        "kubernetes/rtm-locks.yaml, replicas: 3, replicas: 4, does not contain",
        "kubernetes/rtm-locks.yaml, containerPort: 9080, containerPort: 9081, the port management",
        "kubernetes/rtm-locks.yaml, /health/serving, /ready, readinessProbe",
        "kubernetes/rtm-locks.yaml, secrets/cluster, secrets/other, the secret does not contain",
        "kubernetes/rtm-locks.yaml, mountPath: /var/lib/rtm-locks, mountPath: /data, on no volume",
        "kubernetes/rtm-locks.yaml, Parallel, OrderedReady, waits",
        "systemd/rtm-locks.service, bin/rtm-locks serve, runtime/bin/java serve, the launcher",
        "kubernetes/rtm-locks.yaml, RTM_CLUSTER_SIZE, RTM_CLUSTER_SISE, RTM_CLUSTER_SIZE",
        "systemd/rtm-locks.service, RTM_CLUSTER_SECRET_FILE, RTM_CLUSTER_SECRET_FIEL, not a setting",
        "systemd/rtm-locks.service, StateDirectory=rtm-locks, StateDirectory=locks, may not write",
        "systemd/rtm-locks.service, serve -c, serve --conf, refuses the arguments",
        "systemd/rtm-locks.service, TimeoutStopSec=30, TimeoutStopSec=5, killed"
    })
    void brokenExample_isReported(String file, String original, String replacement, String expectedProblem)
            throws IOException {
        String text = read(file);
        assertThat(text).contains(original);
        String changed = text.replace(original, replacement == null ? "" : replacement);

        switch (file) {
            case "docker/Dockerfile" -> examples.checkDockerfile(changed);
            case "docker/compose.yaml" -> examples.checkCompose(changed);
            case "kubernetes/rtm-locks.yaml" -> examples.checkKubernetes(changed);
            default -> examples.checkSystemd(changed, read("systemd/rtm-locks.env"));
        }

        assertThat(examples.problems()).anyMatch(each -> each.contains(expectedProblem));
    }

    private static String read(String file) throws IOException {
        return Files.readString(CONF.resolve(file));
    }
}
