// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** What a kubelet and a scheduler would make of the manifest. {@link KubernetesSuite} has neither. */
@Tag(Tags.EXTERNAL)
class KubernetesManifestTest {
    private static final Path MANIFEST = Path.of("conf/kubernetes/rtm-locks.yaml");

    /** The output of the command in the manifest's comment. */
    static String forOneMachine() throws IOException, InterruptedException {
        return Programs.run("sh", "-c", Files.readString(MANIFEST).replaceFirst("(?s).*# +(sed [^|]+)\\|.*", "$1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"startupProbe", "livenessProbe"})
    void probeThatRestartsANode_doesNotWaitForThePreStopHook(String probe) throws IOException {
        JsonObject container =
                podOf(Files.readString(MANIFEST)).getJsonArray("containers").getJsonObject(0);

        assertThat(container.getJsonObject(probe).getInteger("terminationGracePeriodSeconds"))
                .isBetween(1, 15);
    }

    /** Without a request, Kubernetes would request the limit. */
    @Test
    void variantForOneMachine_sharesItAndRequestsLittleMemory() throws Exception {
        JsonObject pod = podOf(forOneMachine());

        assertThat(pod.fieldNames()).doesNotContain("affinity");
        assertThat(pod.getJsonArray("containers")
                        .getJsonObject(0)
                        .getJsonObject("resources")
                        .getJsonObject("requests"))
                .isEqualTo(JsonObject.of("memory", "256Mi"));
    }

    @SuppressWarnings("unchecked")
    private static JsonObject podOf(String manifest) {
        return StreamSupport.stream(
                        new Yaml(new SafeConstructor(new LoaderOptions()))
                                .loadAll(manifest)
                                .spliterator(),
                        false)
                .map(document -> new JsonObject((Map<String, Object>) document))
                .filter(document -> document.getString("kind").equals("StatefulSet"))
                .findFirst()
                .orElseThrow()
                .getJsonObject("spec")
                .getJsonObject("template")
                .getJsonObject("spec");
    }
}
