// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks that this process may write to a data folder, and suggests a command that fixes the permissions. Changes nothing. */
public final class FolderAccess {
    private static final Path OWN_PROCESS = Path.of("/proc/self");

    private FolderAccess() {}

    /**
     * Checks a folder and its files. If the folder does not exist yet, checks its nearest existing parent instead.
     *
     * @throws StorageException if the process may not write there
     */
    public static void check(Path folder) throws StorageException {
        Path path = folder.toAbsolutePath();
        Path existing = path;
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        try {
            for (Path each : existing.equals(path) ? withFiles(path) : List.of(existing)) {
                if (!isUsable(each)) {
                    throw denied(path, each);
                }
            }
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw new StorageException(path + " cannot be read: check the disk (" + e + ")", e);
        }
    }

    private static List<Path> withFiles(Path folder) throws IOException {
        if (!isUsable(folder) || !Files.isDirectory(folder)) {
            return List.of(folder);
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(FolderAccess::isOfLog).toList();
        }
    }

    /** Only the log's own files are checked, because the root of a file system has entries of other users, such as {@code lost+found}. */
    private static boolean isOfLog(Path file) {
        String name = file.getFileName().toString();
        return LogFile.isNumbered(name)
                || List.of(LogFile.LOCK, LogFile.RESERVE).contains(name);
    }

    private static boolean isUsable(Path path) {
        return Files.isReadable(path)
                && Files.isWritable(path)
                && (!Files.isDirectory(path) || Files.isExecutable(path));
    }

    private static StorageException denied(Path folder, Path denied) throws IOException {
        if (Files.getFileStore(denied).isReadOnly()) {
            String message = folder + " is on a read-only file system: mount it read-write";
            return new StorageException(message, new FileSystemException(denied.toString()));
        }
        String user = ownUser();
        String owner = userOf(denied);
        String command = !Files.exists(folder)
                ? "install -d -m 700 -o " + user
                : owner.equals(user) ? "chmod -R u+rwX" : "chown -R " + user;
        return new StorageException("This process runs as user " + user + " and may not write to " + denied
                + ", which belongs to user " + owner + ". Run as root: " + command + " '"
                + folder.toString().replace("'", "'\\''") + "'");
    }

    /** Prefers the numeric user id, because the user often has no name in a container. */
    private static String ownUser() throws IOException {
        return Files.exists(OWN_PROCESS) ? userOf(OWN_PROCESS) : System.getProperty("user.name", "");
    }

    private static String userOf(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? String.valueOf(Files.getAttribute(path, "unix:uid"))
                : Files.getOwner(path).getName();
    }
}
