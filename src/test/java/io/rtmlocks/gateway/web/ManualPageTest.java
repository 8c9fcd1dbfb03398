// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual as a node serves it. */
class ManualPageTest {

    @Test
    void page_keepsTheLinksThatANodeCanServe_andShowsMarkupAsText() {
        String page = ManualPage.render("guides/a.md", """
                # Use `withLock`

                [up](../tutorial.md#start), [here](#use-withlock), [out](../../../README.md), [file](api.yaml), <script>
                """);

        assertThat(page)
                .contains("<title>Use withLock</title>", "href=\"../../css/manual.css\"", "<h1 id=\"use-withlock\">")
                .contains("<a href=\"../tutorial.md#start\">up</a>", "<a href=\"#use-withlock\">here</a>")
                .contains("<a>out</a>", "<a>file</a>", "&lt;script&gt;");
    }

    @Test
    void everyPageOfTheManual_isRenderedWithItsHeading() throws IOException {
        Path manual = Path.of("src/docs");
        try (Stream<Path> files = Files.walk(manual)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".md")).toList()) {
                String path = manual.toUri().relativize(file.toUri()).getPath();
                assertThat(ManualPage.render(path, Files.readString(file)))
                        .as(path)
                        .contains("<h1 id=");
            }
        }
    }
}
