// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.web;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TableBlock;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * Turns a Markdown page of the manual into the web page that a node serves under the same name, so that links between pages stay as they
 * are. A link to any other file of the repository becomes plain text, because a node does not have that file.
 */
final class ManualPage {

    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());

    private ManualPage() {}

    /** @param path of the page within the manual, such as {@code guides/backend.md} */
    static String render(String path, String markdown) {
        String content = HtmlRenderer.builder()
                .extensions(EXTENSIONS)
                .escapeHtml(true)
                .attributeProviderFactory(context -> (node, tag, attributes) -> adjust(path, node, tag, attributes))
                .build()
                .render(Parser.builder().extensions(EXTENSIONS).build().parse(markdown));
        String title = content.lines().findFirst().orElse("").replaceAll("<[^>]*>", "");
        return frame("../".repeat(path.split("/", -1).length), title, content);
    }

    /** @param root the way from the page to the demo; relative, because a proxy may serve the node under a path */
    private static String frame(String root, String title, String content) {
        return """
                <!doctype html>
                <html lang="en">
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <title>%2$s</title>
                <link rel="icon" href="%1$sfavicon.svg" type="image/svg+xml">
                <link rel="stylesheet" href="%1$scss/colours.css">
                <link rel="stylesheet" href="%1$scss/base.css">
                <link rel="stylesheet" href="%1$scss/manual.css">
                <header class="top">
                  <a class="brand" href="%1$s"><img src="%1$sfavicon.svg" alt="" width="28" height="28"> rtm-locks</a>
                  <nav aria-label="Page">
                    <a class="button" href="%1$smanual/README.md">Contents</a>
                    <a class="button" href="%1$s">Demo</a>
                  </nav>
                </header>
                <main>
                %3$s</main>
                </html>
                """.formatted(root, title, content);
    }

    private static void adjust(String path, Node node, String tag, Map<String, String> attributes) {
        if (node instanceof Link link && !isReachable(path, link.getDestination())) {
            attributes.remove("href");
        }
        // What may scroll sideways must be reachable by keyboard.
        if (node instanceof TableBlock || tag.equals("pre")) {
            attributes.put("tabindex", "0");
        }
    }

    private static boolean isReachable(String path, String destination) {
        URI target = URI.create(path).resolve(destination);
        return target.isAbsolute()
                || (target.getPath().endsWith(".md") && !target.getPath().startsWith("../"));
    }
}
