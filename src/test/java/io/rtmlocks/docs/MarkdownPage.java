// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A page of the documentation, with the tables in its sections. */
record MarkdownPage(String text) {

    static MarkdownPage read(String path) {
        try {
            return new MarkdownPage(Files.readString(Path.of(path)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The pages in a folder followed by further pages, as one text. */
    static MarkdownPage readAll(String folder, String... pages) {
        try (Stream<Path> files = Files.list(Path.of(folder))) {
            return new MarkdownPage(Stream.concat(files.sorted().map(Path::toString), Stream.of(pages))
                    .map(path -> read(path).text())
                    .collect(Collectors.joining("\n")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The rows of the first table below the heading of this title, without its head. */
    List<List<String>> tableRows(String title) {
        String heading = "# " + title + "\n";
        int start = text.indexOf(heading);
        if (start < 0) {
            throw new AssertionError("there is no section " + title);
        }
        return text.substring(start + heading.length())
                .lines()
                .takeWhile(line -> !line.startsWith("#"))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(MarkdownPage::cells)
                .toList();
    }

    /** All tables of the page. The first row of each is its head. */
    List<List<List<String>>> tables() {
        return Pattern.compile("(?m)(^\\|.*\n)+")
                .matcher(text)
                .results()
                .map(table -> table.group()
                        .lines()
                        .filter(line -> !line.matches("[-|: ]+"))
                        .map(MarkdownPage::cells)
                        .toList())
                .toList();
    }

    /** The first cells of the first table below the heading of this title. */
    List<String> firstColumn(String title) {
        return tableRows(title).stream().map(row -> row.get(0)).toList();
    }

    private static List<String> cells(String row) {
        return Arrays.stream(row.substring(1, row.lastIndexOf('|')).split("\\|", -1))
                .map(String::strip)
                .toList();
    }
}
