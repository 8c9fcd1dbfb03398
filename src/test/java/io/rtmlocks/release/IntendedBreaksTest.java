// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every intended break has its upgrade step, and the list accepts only what it names. */
class IntendedBreaksTest {

    private static final IntendedBreaks BREAKS = IntendedBreaks.parse("""
            - check: names
              step: Rename `a.b` to `a.c`.
              differences: [setting a.b, "option * of rtm-locks old"]
            """);

    @TempDir
    private Path directory;

    @Test
    void everyBreak_hasItsStepInTheChangelog() throws Exception {
        String changelog = Files.readString(Path.of("src/docs/changelog.md"));

        assertThat(IntendedBreaks.ofProject().stepsMissingFrom(changelog)).isEmpty();
    }

    @Test
    void step_countsOnlyInTheLatestUpgrade() {
        String latest = "## Unreleased\n### Upgrading from 2\n#### Nodes\n";
        String earlier = "## 2\n### Upgrading from 1\n";
        String step = "- Rename `a.b`\n  to `a.c`.\n";

        assertThat(BREAKS.stepsMissingFrom(latest + step + earlier)).isEmpty();
        assertThat(BREAKS.stepsMissingFrom(latest + earlier + step)).hasSize(1);
    }

    @Test
    void listedDifferences_areAccepted() {
        assertThat(BREAKS.problemsIn("names", List.of("setting a.b", "option -x of rtm-locks old")))
                .isEmpty();
    }

    @Test
    void otherDifferences_andOutdatedEntries_areReported() {
        assertThat(BREAKS.problemsIn("names", List.of("setting a.bc", "option -x of rtm-locks old")))
                .containsExactly("not intended: setting a.bc", "listed, but not found: setting a.b");
        assertThat(BREAKS.problemsIn("sdk", List.of("setting a.b"))).containsExactly("not intended: setting a.b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[{check: names, differences: [a]}]", "[{check: other, step: s, differences: [a]}]"})
    void incompleteEntry_isRefused(String yaml) {
        assertThatIllegalArgumentException().isThrownBy(() -> IntendedBreaks.parse(yaml));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ERROR: other\nFAIL: refused", "a.ts(1,2): error TS1: refused\na.ts(3,4): error TS2: other"})
    void eachErrorOfATest_isAResultOfItsOwn(String output) throws Exception {
        assertThat(resultsOf("<failure>" + output + "</failure>")).hasSize(2);
    }

    @Test
    void errorWithoutAMessage_isAFailure_andASkippedTestHasNoResult() throws Exception {
        assertThat(resultsOf("<error/>"))
                .singleElement()
                .matches(result -> !result.failure().isEmpty());
        assertThat(resultsOf("<skipped/>")).isEmpty();
    }

    private List<TestResult> resultsOf(String outcome) throws Exception {
        String xml = "<testsuite><testcase classname='ShopTest' name='saves'>%s</testcase></testsuite>";
        return TestResult.read(
                Files.writeString(directory.resolve("report.xml"), xml.formatted(outcome)), name -> name);
    }
}
