// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays the stories in {@code src/test/js/hooks} in a browser, with the development builds of React and Vue, and in virtual time. */
@Tag(Tags.BROWSER)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HooksTest {

    private final DemoPages pages = new DemoPages();
    private final Page page = FrameworkPage.open(pages, HooksTest::read);

    @AfterAll
    void close() {
        pages.close();
    }

    Stream<Arguments> stories() {
        return Stream.of("react", "vue", "bar").flatMap(framework -> {
            var names =
                    (List<?>) page.evaluate("name => import(`/app/${name}-stories.js`).then(Object.keys)", framework);
            assertThat(names).isNotEmpty();
            return names.stream().map(name -> Arguments.of(framework, name));
        });
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("stories")
    void story_endsWell(String framework, String story) {
        page.evaluate("""
                async ([framework, story]) => {
                  const { play } = await import("/app/stories.js");
                  await play((await import(`/app/${framework}-stories.js`))[story]);
                }""", List.of(framework, story));
    }

    private static String read(String name) {
        try {
            return Files.readString(Path.of("src/test/js/hooks", name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
