// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.release.ProgramGroup.Difference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@link ReleasedProgramsSuite} judges the report of a group. */
class ProgramGroupTest {
    private static final ProgramGroup GROUP = new ProgramGroup(
            "1.0.0/shop",
            "",
            List.of("ShopTest"),
            Set.of(),
            List.of(),
            List.of(new Difference("saves", "refused", "A stale form was saved.")));

    @TempDir
    private Path directory;

    @Test
    void filesOfTheReleases_areValid() throws Exception {
        assertThat(ProgramGroup.readAll()).isNotEmpty();
    }

    @Test
    void expectedDifference_isAccepted() throws Exception {
        assertThat(problems("saves", "<failure>was refused</failure>")).isEmpty();
    }

    @Test
    void differenceThatDoesNotOccur_isReported() throws Exception {
        assertThat(problems("saves", "")).containsExactly("saves no longer fails with: refused");
    }

    @Test
    void otherFailure_isReported() throws Exception {
        assertThat(problems("saves", "<error/>")).anyMatch(each -> each.startsWith("ShopTest saves failed"));
        assertThat(problems("loads", "<error>refused</error>"))
                .anyMatch(each -> each.startsWith("ShopTest loads failed"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ERROR: other\nFAIL: refused", "a.ts(1,2): error TS1: refused\na.ts(3,4): error TS2: other"})
    void expectedError_doesNotHideAnotherOne(String output) throws Exception {
        assertThat(problems("saves", "<failure>" + output + "</failure>"))
                .singleElement()
                .asString()
                .contains("other");
    }

    @Test
    void classWhoseTestsAreSkipped_isReported() throws Exception {
        assertThat(problems("saves", "<skipped/>")).contains("ShopTest ran no test");
    }

    private List<String> problems(String test, String outcome) throws Exception {
        String xml = "<testsuite><testcase classname='ShopTest' name='%s'>%s</testcase></testsuite>";
        Path report = Files.writeString(directory.resolve("report.xml"), xml.formatted(test, outcome));
        return GROUP.problemsIn(TestResult.read(report, name -> name));
    }
}
