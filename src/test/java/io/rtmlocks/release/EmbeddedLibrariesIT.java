// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.Hazelcast;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Tags;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The jar has only those of Hazelcast's embedded libraries that a node needs, and tells scanners the truth about them. */
class EmbeddedLibrariesIT {
    private static final Path SBOM = Path.of("target/rtm-locks-sbom.json");
    private static final String SHADED = "com/hazelcast/shaded/";
    private static final Pattern SHADED_CLASS = Pattern.compile(SHADED + "[\\w/]+");

    /** The package of each embedded library that has a pom.properties. */
    private static final Map<String, String> PACKAGES = Map.ofEntries(
            Map.entry("com.fasterxml.jackson.core/jackson-core", "com/fasterxml/jackson/core/"),
            Map.entry("com.fasterxml.jackson.core/jackson-databind", "com/fasterxml/jackson/databind/"),
            Map.entry("com.github.erosb/everit-json-schema", "org/everit/"),
            Map.entry("com.zaxxer/HikariCP", "com/zaxxer/"),
            Map.entry("io.github.classgraph/classgraph", "io/github/classgraph/"),
            Map.entry("org.json/json", "org/json/"),
            Map.entry("org.snakeyaml/snakeyaml-engine", "org/snakeyaml/"),
            Map.entry("tools.jackson.core/jackson-core", "tools/jackson/core/"),
            Map.entry("tools.jackson.core/jackson-databind", "tools/jackson/databind/"),
            Map.entry("tools.jackson.jr/jackson-jr-annotation-support", "tools/jackson/jr/annotationsupport/"),
            Map.entry("tools.jackson.jr/jackson-jr-objects", "tools/jackson/jr/ob/"));

    @AutoClose
    private final ZipFile jar = new ZipFile(PackagedJar.PATH.toFile());

    @AutoClose
    private final ZipFile hazelcast = new ZipFile(new File(
            Hazelcast.class.getProtectionDomain().getCodeSource().getLocation().toURI()));

    EmbeddedLibrariesIT() throws IOException, URISyntaxException {}

    @Test
    void jar_hasNoJacksonDatabind() {
        assertThat(jar.stream().map(ZipEntry::getName)).noneMatch(name -> name.matches(".*jackson[./-]databind.*"));
    }

    /** A missing class would stop a node, perhaps only after a rare event. So check each new user after an update of Hazelcast. */
    @Test
    void removedLibraries_areUsedOnlyByFeaturesThatAreOff() throws IOException {
        Set<String> users = new TreeSet<>();
        for (ZipEntry entry : Collections.list(jar.entries())) {
            if (entry.getName().matches("com/hazelcast/.*[.]class") && usesRemovedClass(entry)) {
                users.add(entry.getName().replaceAll(".*/|[$.].*", ""));
            }
        }

        assertThat(users)
                .containsExactlyInAnyOrder(
                        "DynamicConfigGeneratorUtil",
                        "DynamicConfigYamlGenerator",
                        "YamlConfigSchemaValidator",
                        "YamlLoader",
                        "YamlToJsonConverter",
                        "JdbcDataConnection",
                        "IntegrityChecker",
                        "ReflectionUtils");
    }

    /** Scanners read the bill of materials, or the files pom.properties in the jar. */
    @Test
    @Tag(Tags.EXTERNAL)
    void embeddedLibrary_isListedOnlyIfItsClassesAreInTheJar() throws IOException {
        String sbom = Files.readString(SBOM);
        List<? extends ZipEntry> descriptors = hazelcast.stream()
                .filter(entry -> entry.getName().matches("META-INF/maven/(?!com[.]hazelcast/).*/pom[.]properties"))
                .toList();

        assertThat(descriptors).hasSameSizeAs(PACKAGES.keySet()).allSatisfy(descriptor -> {
            Properties pom = new Properties();
            pom.load(hazelcast.getInputStream(descriptor));
            String library = pom.get("groupId") + "/" + pom.get("artifactId");
            String folder = SHADED + PACKAGES.get(library);
            boolean hasClasses = jar.stream().anyMatch(entry -> entry.getName().contains(folder));

            assertThat(PACKAGES).containsKey(library);
            assertThat(jar.getEntry("META-INF/libraries/hazelcast/" + descriptor.getName()) != null)
                    .as("the jar lists %s", library)
                    .isEqualTo(hasClasses);
            assertThat(sbom.contains("pkg:maven/%s@%s?".formatted(library, pom.get("version"))))
                    .as("the bill of materials lists %s", library)
                    .isEqualTo(hasClasses);
        });
    }

    @Test
    @Tag(Tags.EXTERNAL)
    void sbomAndSecurityPolicy_explainTheSameAdvisories() throws IOException {
        String policy = Files.readString(Path.of(".github/SECURITY.md")).replace('\n', ' ');
        JsonArray vulnerabilities = new JsonObject(Files.readString(SBOM)).getJsonArray("vulnerabilities");
        List<JsonObject> advisories =
                vulnerabilities.stream().map(JsonObject.class::cast).toList();

        assertThat(Pattern.compile("CVE-[\\d-]+").matcher(policy).results().map(MatchResult::group))
                .containsExactlyElementsOf(
                        advisories.stream().map(each -> each.getString("id")).toList());
        assertThat(advisories)
                .allSatisfy(each -> assertThat(policy)
                        .contains(each.getJsonObject("analysis").getString("detail")));
    }

    private boolean usesRemovedClass(ZipEntry entry) throws IOException {
        String bytes = new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1);
        return SHADED_CLASS
                .matcher(bytes)
                .results()
                .map(match -> match.group() + ".class")
                .anyMatch(name -> hazelcast.getEntry(name) != null && jar.getEntry(name) == null);
    }
}
