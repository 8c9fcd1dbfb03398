// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each rule over text reports a file that breaks it, and passes one that does not. */
class TextRulesTest {

    @Test
    void fileOverLimit_isReported() {
        List<TextFile> files = List.of(file("A.java", 401), file("B.java", 400));

        assertThat(TextRules.longFiles(files, Map.of()))
                .containsExactly("A.java: over 400 lines. Split it by what changes together.");
        assertThat(TextRules.longFiles(files, Map.of("A.java", "a table"))).isEmpty();
    }

    @Test
    void obsoleteException_isReported() {
        assertThat(TextRules.longFiles(List.of(file("A.java", 3)), Map.of("A.java", "a table")))
                .containsExactly("A.java: not over 400 lines. Remove its exception.");
    }

    @Test
    void lineOverLimit_isReported() {
        assertThat(TextRules.wideLines(file("A.java", "x".repeat(140), "x".repeat(141))))
                .containsExactly("A.java:2: over 140 characters. Break the line.");
    }

    @Test
    void typeThatNoSourceDeclares_isReported() {
        Set<String> types =
                TextRules.declaredTypes(List.of(file("A.java", "public final class Lock {", "record Holder(")));
        TextFile page = file("A.md", "`lock/Lock` has a `Holder`,", "a `Doorman`, and a `lock`");

        assertThat(TextRules.unknownTypes(page, types))
                .containsExactly("A.md:2: Doorman is no type of the sources. Name the present one.");
    }

    @Test
    void scriptThatDoesNotExist_isReported() {
        TextFile page = file("A.md", "`testing/lock.js` and `lock.js`,", "but not `sting/lock.js`");

        assertThat(TextRules.unknownScripts(page, List.of(file("js/testing/lock.js"))))
                .containsExactly("A.md:2: sting/lock.js is no file of the sources. Name the present one.");
    }

    @Test
    void todoMarkers_areReported() {
        TextFile file = file("a.js", "// TO" + "DO x", "/* FIX" + "ME */", "# XX" + "X", "a mastodon, XXXL");

        assertThat(TextRules.todoMarkers(file)).hasSize(3).first().asString().startsWith("a.js:1: TO" + "DO.");
    }

    @Test
    void missingLicence_isReported() {
        assertThat(TextRules.missingLicence(file("A.java", "package a;"))).hasSize(1);
        assertThat(TextRules.missingLicence(file("A.java", 0))).hasSize(1);
        assertThat(TextRules.missingLicence(file("A.java", TextRules.LICENCE_LINE, "package a;")))
                .isEmpty();
    }

    @Test
    void unknownTopLevelEntry_isReported() {
        assertThat(TextRules.unknownTopLevelEntries(List.of("src", "pom.xml", ".ci", "scripts")))
                .containsExactly("scripts: not an entry of the top level. Put it under src, conf or web-demo.");
    }

    @Test
    void packageWithoutDocumentation_isReported() {
        TextFile type = file("a/A.java", "package a;");
        TextFile bare = file("a/package-info.java", "package a;");
        TextFile full = file("a/package-info.java", "/** What a is. */", "@NullMarked", "package a;");

        assertThat(TextRules.undocumentedPackages(List.of(type))).hasSize(1);
        assertThat(TextRules.undocumentedPackages(List.of(type, bare))).hasSize(1);
        assertThat(TextRules.undocumentedPackages(List.of(type, full))).isEmpty();
    }

    private static TextFile file(String path, int lines) {
        return new TextFile(Path.of(path), Collections.nCopies(lines, ""));
    }

    private static TextFile file(String path, String... lines) {
        return new TextFile(Path.of(path), List.of(lines));
    }
}
