// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.version.FormatVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The formats that have been released, and their fixtures. {@code released-formats.txt} is the only place that says which formats these
 * are, and only {@link FormatFreezer} writes to the folder.
 */
public record FrozenFormats(Path folder) {

    public static final FrozenFormats OF_PROJECT = new FrozenFormats(Path.of("src/test/resources/wire"));

    /** @param version the version number under which the format was frozen */
    record Release(int format, String version) {}

    Path releasesFile() {
        return folder.resolve("released-formats.txt");
    }

    /** The types of the last released format. Their {@code since} marks describe the earlier formats as well. */
    Path typesFile() {
        return folder.resolve("stored-format.txt");
    }

    /** Random commands, and the state that a release with this format computed from them. */
    public Path commandsFile(int format) {
        return folder.resolve("applied-by-format-" + format + ".gz");
    }

    List<Release> releases() {
        try {
            return Files.readAllLines(releasesFile()).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" "))
                    .map(words -> new Release(Integer.parseInt(words[0]), words[1]))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In ascending order. */
    public List<Integer> formats() {
        return releases().stream().map(Release::format).toList();
    }

    int last() {
        List<Integer> formats = formats();
        return formats.get(formats.size() - 1);
    }

    /** The only format that may change. It is open once {@link FormatVersion#CURRENT} has this value. */
    public int next() {
        return last() + 1;
    }

    /** The end of a failure message: which format a change belongs in, and how to open it if that has not been done yet. */
    public String advice() {
        String state = FormatVersion.CURRENT == next()
                ? "format %s is open".formatted(next())
                : "open format %1$s first by setting FormatVersion.CURRENT to %1$s".formatted(next());
        return "Format %s is released and frozen; %s. See src/docs/internals/add-a-field.md.".formatted(last(), state);
    }
}
