// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.tidy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The files of the repository follow its style. Each test is one rule; each finding names the place, the problem and the remedy. */
class StyleTest {
    /** Main files that may exceed the limit, each with its reason. */
    private static final Map<String, String> LONG_FILE_REASONS = Map.of();

    private static final Path CLI_PACKAGE = Path.of("src/main/java/io/rtmlocks/cli");

    /** Names in the pages about the sources that are no types of ours. */
    private static final Set<String> FOREIGN_NAMES = Set.of("NodeExtension", "PrivateTmp", "WebKitWebDriver", "Xvfb");

    private static final List<TextFile> MAIN_FILES = TextFile.under("src/main/java", ".java");
    private static final List<TextFile> JAVA_FILES = TextFile.under("src", ".java");
    private static final List<JavaSource> MAIN = JavaSource.parse(MAIN_FILES);
    private static final List<JavaSource> TESTS = JavaSource.parse(TextFile.under("src/test/java", ".java"));

    @Test
    void mainFile_isShortOrExempt() {
        assertNoFindings(TextRules.longFiles(MAIN_FILES, LONG_FILE_REASONS));
    }

    @Test
    void method_isShort() {
        assertNoFindings(allSources(), JavaRules::longMethods);
    }

    @Test
    void line_isShort() {
        assertNoFindings(handWrittenFiles(".java", ".js"), TextRules::wideLines);
    }

    @Test
    void sources_haveNoTodoMarkers() {
        assertNoFindings(
                handWrittenFiles(".java", ".js", ".ts", ".html", ".css", ".yaml", ".xml"), TextRules::todoMarkers);
    }

    @Test
    void pagesAboutTheSources_nameTypesThatExist() {
        Set<String> types = TextRules.declaredTypes(JAVA_FILES);
        types.addAll(FOREIGN_NAMES);
        assertNoFindings(
                Stream.of("internals/architecture.md", "operating/data.md", "internals/decisions.md")
                        .map(name -> TextFile.read(Path.of("src/docs", name))),
                page -> TextRules.unknownTypes(page, types));
    }

    @Test
    void architecturePage_namesScriptsThatExist() {
        assertNoFindings(TextRules.unknownScripts(
                TextFile.read(Path.of("src/docs/internals/architecture.md")), TextFile.under("src", ".js", ".mjs")));
    }

    @Test
    void javaFile_hasLicenceLine() {
        assertNoFindings(JAVA_FILES.stream(), TextRules::missingLicence);
    }

    @Test
    void package_isDocumented() {
        assertNoFindings(TextRules.undocumentedPackages(MAIN_FILES));
    }

    @Test
    void publicType_hasJavadoc() {
        assertNoFindings(MAIN.stream(), JavaRules::undocumentedTypes);
    }

    @Test
    void typeName_hasNoBannedPart() {
        assertNoFindings(MAIN.stream(), JavaRules::bannedTypeNames);
    }

    /** The Java client, which knows nothing of the service's code, has its own type for two things of the protocol. */
    @Test
    void mainFile_hasANameOfItsOwn() {
        Set<String> seen = new HashSet<>();

        assertThat(MAIN_FILES.stream()
                        .map(TextFile::name)
                        .filter(name -> !seen.add(name))
                        .distinct())
                .containsExactlyInAnyOrder("package-info.java", "EventKind.java", "Revocation.java");
    }

    @Test
    void name_usesTheWordOfTheRepository() {
        assertNoFindings(MAIN.stream(), JavaRules::otherWords);
    }

    @Test
    void method_hasNoInstanceofLadder() {
        assertNoFindings(MAIN.stream(), JavaRules::instanceofLadders);
    }

    @Test
    void standardOutput_isUsedOnlyByCli() {
        assertNoFindings(
                MAIN.stream().filter(source -> !source.file().path().getParent().equals(CLI_PACKAGE)),
                JavaRules::standardOutput);
    }

    @Test
    void tests_doNotSleep() {
        assertNoFindings(TESTS.stream(), JavaRules::sleeps);
    }

    @Test
    void tests_areNotDisabled() {
        assertNoFindings(TESTS.stream(), JavaRules::disabledTests);
    }

    @Test
    void topLevel_hasOnlyKnownEntries() throws IOException {
        try (Stream<Path> entries = Files.list(Path.of(""))) {
            assertNoFindings(TextRules.unknownTopLevelEntries(
                    entries.map(entry -> entry.getFileName().toString()).toList()));
        }
    }

    private static Stream<JavaSource> allSources() {
        return Stream.concat(MAIN.stream(), TESTS.stream());
    }

    private static Stream<TextFile> handWrittenFiles(String... endings) {
        return Stream.of("src", "conf", "web-demo").flatMap(directory -> TextFile.under(directory, endings).stream());
    }

    private static <T> void assertNoFindings(Stream<T> files, Function<T, List<String>> rule) {
        assertNoFindings(files.flatMap(file -> rule.apply(file).stream()).toList());
    }

    private static void assertNoFindings(List<String> findings) {
        if (!findings.isEmpty()) {
            fail(findings.size() + " findings:\n" + String.join("\n", findings));
        }
    }
}
