// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** cli.md lists every exit code. errors.md names only error and close codes that exist. */
class ErrorsPageTest {

    /** The exit code of Java with {@code -XX:+ExitOnOutOfMemoryError}. */
    private static final String OUT_OF_MEMORY = "3";

    private static final MarkdownPage ERRORS = MarkdownPage.read("src/docs/reference/errors.md");
    private static final MarkdownPage COMMAND_LINE = MarkdownPage.read("src/docs/reference/cli.md");
    private static final AsyncApi API = AsyncApi.read();
    private static final Pattern EXIT_STATUS = Pattern.compile("static final int \\w+ = (\\d+);");

    @Test
    void codesThatClientsReport_exist() {
        assertThat(numbers("-1\\d{4}")).isNotEmpty().isSubsetOf(API.allowed("failure", "errorCode"));
        assertThat(numbers("(?<=close )\\d{4}")).isNotEmpty().isSubsetOf(API.allowed("closed", "code"));
    }

    private static Set<String> numbers(String pattern) {
        return Pattern.compile(pattern)
                .matcher(ERRORS.text())
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    @Test
    void everyExitCode_isExplained() {
        List<String> codes = EXIT_STATUS
                .matcher(MarkdownPage.read("src/main/java/io/rtmlocks/cli/ExitStatus.java")
                        .text())
                .results()
                .map(status -> status.group(1))
                .toList();

        assertThat(codes).hasSizeGreaterThan(3);
        assertThat(COMMAND_LINE.firstColumn("Exit codes"))
                .containsAll(codes)
                .hasSize(codes.size() + 1)
                .contains(OUT_OF_MEMORY);
    }

    @Test
    void everyCell_isFilled() {
        assertThat(List.of(ERRORS.tableRows("Errors that clients report"), COMMAND_LINE.tableRows("Exit codes")))
                .allSatisfy(rows -> assertThat(rows)
                        .isNotEmpty()
                        .allSatisfy(row ->
                                assertThat(row).hasSameSizeAs(rows.get(0)).doesNotContain("")));
    }
}
