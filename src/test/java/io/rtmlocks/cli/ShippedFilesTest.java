// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.ops.Scrape;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The programs that read the files in {@code conf} find nothing wrong with them. {@code .ci/install} installs these programs. */
@Tag(Tags.EXTERNAL)
class ShippedFilesTest {
    private static final String CHECK_RULES = "promtool check rules --lint=all --lint-fatal \"$1\" > /dev/null";

    /** With a program that exists on this machine. */
    private static final String CHECK_UNIT = "sed s,/opt/rtm-locks/bin,$PWD/src/main/sh, \"$1\" > \"$2/unit.service\""
            + " && systemd-analyze verify --recursive-errors=no \"$2/unit.service\"";

    @TempDir
    private Path directory;

    /** @param command reads the file {@code $1}, may write to the folder {@code $2}, and prints only what is wrong */
    private String findings(String command, Path file) throws IOException, InterruptedException {
        Process tool = new ProcessBuilder("sh", "-c", command, "sh", file.toString(), directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
        return tool.waitFor() == 0 ? output : output + "exit status " + tool.exitValue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prometheus-alerts.yml | rate( | rat( | " + CHECK_RULES,
                "systemd/rtm-locks.service | ProtectHome= | ProtectHouse= | " + CHECK_UNIT,
                "docker/compose.yaml | mem_limit | memory_limit | docker-compose -f \"$1\" --project-directory . config --quiet",
                "rtm-locks.1 | .SH | .SHH | groff -man -ww -z \"$1\""
            })
    void file_passesItsTool_butNotWithATypo(String name, String word, String typo, String command) throws Exception {
        Path file = Path.of("conf", name);
        Path misspelt = Files.writeString(
                directory.resolve(file.getFileName()), Files.readString(file).replace(word, typo));

        assertThat(findings(command, file)).isEmpty();
        assertThat(findings(command, misspelt)).isNotEmpty();
    }

    @Test
    void monitoringFile_opensEachManagementPortToThisMachineOnly_withAToken() throws Exception {
        String command =
                "docker-compose -f conf/docker/compose.yaml -f \"$1\" --project-directory . config --format json";
        JsonObject services =
                new JsonObject(findings(command, Path.of("conf/docker/monitoring.yaml"))).getJsonObject("services");

        assertThat(services.fieldNames()).hasSize(3).allSatisfy(name -> {
            JsonObject service = services.getJsonObject(name);
            assertThat(service.getJsonObject("environment").getMap())
                    .containsEntry("RTM_NODE_NAME", name)
                    .containsEntry("RTM_MANAGEMENT_HOST", "0.0.0.0")
                    .containsEntry("RTM_MANAGEMENT_TOKEN_FILE", "/run/secrets/management");
            assertThat(service.getJsonArray("secrets"))
                    .map(secret -> ((JsonObject) secret).getString("source"))
                    .containsExactlyInAnyOrder("cluster", "hmac", "management");
            assertThat(service.getJsonArray("ports"))
                    .map(JsonObject.class::cast)
                    .map(port -> port.getString("host_ip") + " to " + port.getInteger("target"))
                    .containsExactlyInAnyOrder("127.0.0.1 to 8080", "127.0.0.1 to 9080");
        });
    }

    @Test
    void secretsOfTheComposeFile_areIgnoredByGit() throws Exception {
        String command = """
                files=$(docker-compose -f "$1" --project-directory "$2" config --format json | jq -er '.secrets[].file') &&
                cp .gitignore "$2" && cd "$2" && git init --quiet &&
                for file in $files; do git check-ignore --quiet "$file" || echo "$file"; done""";

        assertThat(findings(command, Path.of("conf/docker/compose.yaml"))).isEmpty();
    }

    @Test
    void queriesOfTheDashboard_areValidPromQl() throws Exception {
        JsonArray rules = new JsonArray();
        for (Object panel :
                new JsonObject(Files.readString(Path.of("conf/grafana-dashboard.json"))).getJsonArray("panels")) {
            for (Object target : ((JsonObject) panel).getJsonArray("targets", new JsonArray())) {
                String query = ((JsonObject) target).getString("expr").replace("$__rate_interval", "1m");
                rules.add(JsonObject.of("record", "query_" + rules.size(), "expr", query));
            }
        }
        JsonObject groups = JsonObject.of("groups", List.of(JsonObject.of("name", "dashboard", "rules", rules)));

        assertThat(rules).isNotEmpty();
        assertThat(findings(CHECK_RULES, Files.writeString(directory.resolve("rules.yml"), groups.encode())))
                .isEmpty();
    }

    @Test
    void metricsOfANode_passPromtool() throws Exception {
        try (RunningNode node = RunningNode.with()) {
            Path scrape = Files.writeString(
                    directory.resolve("metrics"),
                    Scrape.of(node.node().managementPort()).text());

            assertThat(findings("promtool check metrics < \"$1\"", scrape).lines())
                    .as("findings, other than about the standard names of Micrometer")
                    .allMatch(line -> line.matches("(process_cpu_time_ns_total|system_cpu_count) .*|exit status 3"));
        }
    }
}
