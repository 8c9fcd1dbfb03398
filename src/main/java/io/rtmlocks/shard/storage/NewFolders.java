// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Code that backups and restores share for creating a target folder, and for cleaning it up after a failure. */
final class NewFolders {

    private NewFolders() {}

    /**
     * Refuses to create a folder inside a data folder under a name that the node uses for its own files, such as {@code reserve}. The node
     * ignores subfolders, but could no longer create the file with that name.
     *
     * @throws StorageException if the folder, or a parent that is created with it, would take such a name
     */
    static void checkName(Path folder) throws IOException {
        Path created = firstMissing(folder);
        Path parent = created.getParent();
        if (parent != null
                && !Files.exists(created)
                && LogFile.isReserved(created.getFileName().toString().toLowerCase(Locale.ROOT))
                && Files.isReadable(parent)
                && filesIn(parent).stream()
                        .anyMatch(file -> LogFile.isNumbered(file.getFileName().toString()))) {
            throw new StorageException(created
                    + " is inside a data folder, whose node needs that name: choose a folder outside " + parent);
        }
    }

    /** Returns the shortest prefix of the path that does not exist yet, or the whole path if it exists. */
    static Path firstMissing(Path folder) {
        Path path = folder.toAbsolutePath();
        Path part = path.getRoot();
        for (Path name : path) {
            part = part.resolve(name);
            if (!Files.exists(part)) {
                break;
            }
        }
        return part;
    }

    /**
     * Deletes the files of a log. The marker file that keeps nodes from using the folder is deleted last, so that no node can start from a
     * partial log.
     */
    static void deleteFiles(Path folder, String mark) throws IOException {
        for (Path file : filesIn(folder)) {
            String name = file.getFileName().toString();
            if (LogFile.isReserved(name) && !name.equals(mark)) {
                Files.deleteIfExists(file);
            }
        }
        Files.deleteIfExists(folder.resolve(mark));
    }

    static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
