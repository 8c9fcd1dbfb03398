// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.config.ResolvedSettings.Value;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values keep their text as written. Everything that cannot be read is reported as a problem. */
class ConfigFileTest {
    private static final Path SHIPPED_FILE = Path.of("conf/rtm-locks.yaml");

    @TempDir
    private Path directory;

    private final List<String> problems = new ArrayList<>();

    @Test
    void shippedFile_hasSettingsInOrder() throws IOException {
        List<String> settingNames = Files.readAllLines(SHIPPED_FILE).stream()
                .filter(line -> line.matches("  [a-zA-Z]+:.*"))
                .map(line -> line.strip().replaceAll(":.*", ""))
                .toList();

        assertThat(settingNames)
                .containsExactlyElementsOf(Arrays.stream(ConfigKey.values())
                        .map(ConfigKey::settingName)
                        .toList());
    }

    @Test
    void scalar_isReadAsWritten() throws IOException {
        assertThat(read("auth:\n  hmacSecret: 0123\ncluster:\n  secret: no\nnode:\n  name: '1_000'\n"))
                .containsEntry("auth.hmacSecret", "0123")
                .containsEntry("cluster.secret", "no")
                .containsEntry("node.name", "1_000");
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[a:1, 'b:2']", "\n  - a:1\n  - b:2", "a:1,b:2"})
    void listInAnyYamlForm_isRead(String list) throws IOException {
        Map<String, String> values = read("cluster:\n  members: " + list + "\n");

        assertThat(ValueRule.splitList(values.get("cluster.members"))).containsExactly("a:1", "b:2");
    }

    @Test
    void settingWithFullPath_isRead() throws IOException {
        assertThat(read("http.port: 1\n")).containsOnly(Map.entry("http.port", "1"));
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# nothing but a comment\n", "---\n", "http:\nauth:\n  # mode: jwt\n"})
    void fileWithoutSettings_isEmpty(String content) throws IOException {
        assertThat(read(content)).isEmpty();
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http: 1\n",
                "- http\n",
                "just text\n",
                "http:\n  port: 1\n  port: 2\n",
                "http:\n  port: {a: 1}\n",
                "http:\n  port: [[1]]\n",
                "http:\n  http:\n    port: 1\n",
                "port: 1\n",
                "http.port: 1\nhttp:\n  port: 1\n",
                "? [a]\n: 1\n",
                "a: &a\n  b: *a\n",
                "http: &h\n  http: *h\n",
                "http:\n\tport: 1\n",
                "http: {port: 1\n",
                "http:\n  port: 1\n---\nnode:\n  name: a\n",
                "http: !!javax.script.ScriptEngineManager [a]\n"
            })
    void invalidFile_isOneProblem(String content) throws IOException {
        read(content);

        assertThat(problems).singleElement().asString().startsWith(directory.toString());
    }

    /** Secrets that need quotes in YAML. An error message must not contain them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "@hunter2",
                "*hunter2",
                "!hunter2!x",
                "!!hunter2",
                "hunter: 2",
                "\"hunter2",
                "\"\\hunter2\"",
                "%hunter2",
                "[hunter2"
            })
    void malformedYaml_isReportedByLineWithoutItsText(String secret) throws IOException {
        read("auth:\n  hmacSecret: " + secret + "\n");

        assertThat(problems)
                .singleElement()
                .asString()
                .containsPattern("yaml line [234] is not valid YAML: \\w+")
                .doesNotContain("hunter", "\n");
    }

    /** YAML reads these as a tag or an anchor without a value. An empty management token would leave /admin unprotected. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "management:\n  token: !hunter2\n",
                "management:\n  token: &hunter2\n",
                "webhooks:\n  shop: {authorization: !hunter2 }\n"
            })
    void unquotedSecretThatYamlReadsAsEmpty_isAProblem(String content) throws IOException {
        read(content);

        assertThat(problems)
                .singleElement()
                .asString()
                .contains("line 2", "quotes")
                .doesNotContain("hunter");
    }

    @Test
    void anchorWithAValue_isRead() throws IOException {
        assertThat(read("http:\n  tlsKey: &pem a.pem\n  tlsCertificate: *pem\nnode:\n  zone: &none ''\n"))
                .containsEntry("http.tlsCertificate", "a.pem");
        assertThat(problems).isEmpty();
    }

    @Test
    void noBreakSpace_isNamedWithItsLine() throws IOException {
        read("node:\n  name:\u00A0a\n  zone: b\n");

        assertThat(problems).singleElement().asString().contains("line 2 has a no-break space");
    }

    @Test
    void misspeltSection_isSuggested() throws IOException {
        read("htp:\n  port: 1\n");

        assertThat(problems).singleElement().asString().endsWith("htp is not a setting: did you mean http?");
    }

    @Test
    void missingFile_isAProblem() {
        ConfigFile.read(directory.resolve("missing.yaml"), new WebhookSettings(problems), problems);

        assertThat(problems).singleElement().asString().contains("no such file");
    }

    @Test
    void binaryFile_isAProblem() throws IOException {
        Path file = directory.resolve("binary");
        Files.write(file, new byte[] {'#', '\n', (byte) 0xfc, 1});

        ConfigFile.read(file, new WebhookSettings(problems), problems);

        assertThat(problems).singleElement().asString().contains("cannot be read: line 2 is not UTF-8 text");
    }

    private Map<String, String> read(String content) throws IOException {
        Path file = directory.resolve("rtm.yaml");
        Files.writeString(file, content, StandardCharsets.UTF_8);
        return valueTexts(ConfigFile.read(file, new WebhookSettings(problems), problems));
    }

    private static Map<String, String> valueTexts(Map<ConfigKey, Value> values) {
        return values.entrySet().stream()
                .collect(Collectors.toMap(
                        each -> each.getKey().path(), each -> each.getValue().text()));
    }

    @ParameterizedTest
    @CsvSource({
        "data.dir, ${VOLUME}/locks, RTM_DATA_DIR",
        "http.port, ${PORT:8080}, RTM_HTTP_PORT",
        "management.token, ${THE_MANAGEMENT_TOKEN_OF_THE_LOCK_SERVICE:-}, RTM_MANAGEMENT_TOKEN",
        "webhooks.shop.authorization, Bearer ${TOKEN}, RTM_WEBHOOKS_SHOP_AUTHORIZATION"
    })
    void placeholder_isRefusedWithTheVariableOfItsSetting(String setting, String value, String variable)
            throws IOException {
        Path file = Files.writeString(directory.resolve("placeholder.yaml"), setting + ": " + value);

        assertThatThrownBy(ResolvedSettings.read(file, Map.of(), Map.of())::toConfig)
                .hasMessageContaining("set the environment variable " + variable);
    }

    @Test
    void placeholderThatTheEnvironmentOverrides_isIgnored() throws IOException {
        Path file = Files.writeString(directory.resolve("placeholder.yaml"), "data.dir: ${RTM_DATA_DIR}");

        Config config = ResolvedSettings.read(file, Map.of("RTM_DATA_DIR", "${LITERAL}"), Map.of())
                .toConfig();

        assertThat(config.data().dir()).isEqualTo("${LITERAL}");
    }
}
