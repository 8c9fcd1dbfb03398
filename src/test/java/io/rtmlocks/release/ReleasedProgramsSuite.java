// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The programs of earlier releases work with this build. {@code .ci/deep programs} runs it, and {@code -Drtm.programs=1.0.0/sdk} selects a
 * group. It needs the Git history. releasing.md describes the groups, and what to do about a failure.
 */
class ReleasedProgramsSuite {

    static Stream<ProgramGroup> groups() throws IOException {
        Pattern selection = Pattern.compile(System.getProperty("rtm.programs", ""));
        return ProgramGroup.readAll().stream()
                .filter(group -> selection.matcher(group.name()).find());
    }

    @ParameterizedTest
    @MethodSource("groups")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void programs_differOnlyAsExpected(ProgramGroup group) throws Exception {
        List<TestResult> results = MixedCheckout.run(group);
        List<String> problems = group.problemsIn(results);
        System.out.printf("%s: %s results, %s problems%n", group, results.size(), problems.size());

        assertThat(problems)
                .withFailMessage("%s:%n%s", group, String.join("\n", problems))
                .isEmpty();
    }
}
