// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Copies the folder of a log while a node writes to it. The copy holds everything that was durable when the call began.
 *
 * <p>The newest segment is copied first: what the node writes meanwhile is then missing at the end, not in the middle. The node may still
 * delete a file, or write where the copy reads. So the copy is checked, and made again if something is missing in it.
 */
public final class FolderBackup {
    /** Marks a backup: a node does not start with it. */
    static final String MARK = "backup";

    private static final int ATTEMPTS_MAX = 10;

    private final Path folder;
    private final FolderDisk source;
    private final Path unfinished;

    private FolderBackup(Path folder, FolderDisk source, Path unfinished) {
        this.folder = folder;
        this.source = source;
        this.unfinished = unfinished;
    }

    /**
     * Copies a folder, and checks the copy.
     *
     * @param target a new folder; it appears when the copy is complete
     * @throws StorageException if the folder holds no log, or one of them cannot be used, or if the log is damaged
     */
    public static FolderCheck create(Path folder, Path target) throws StorageException {
        return create(folder, target, Set.of());
    }

    /** As {@link #create(Path, Path)}, for a folder in which these shards are known to be damaged. They are copied as they are. */
    public static FolderCheck create(Path folder, Path target, Set<Integer> damagedShards) throws StorageException {
        FolderDisk source = FolderDisk.readOnly(folder);
        Path absolute = target.toAbsolutePath();
        if (Files.exists(absolute)) {
            throw new StorageException(target + " already exists: choose a new folder, which may be inside it", null);
        }
        Path unfinished = absolute.resolveSibling(absolute.getFileName() + LogFile.UNFINISHED);
        try {
            FolderCheck check = new FolderBackup(folder, source, unfinished).copyUntilWhole(damagedShards);
            FolderDisk.renameFolder(unfinished, absolute);
            return check;
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw new StorageException("the backup of " + folder + " failed: " + e, e);
        }
    }

    private FolderCheck copyUntilWhole(Set<Integer> damagedShards) throws IOException {
        for (int attempt = 1; ; attempt++) {
            deleteUnfinished();
            if (copyAll()) {
                FolderCheck check = FolderCheck.of(unfinished);
                if (check.isWholeExcept(damagedShards)) {
                    return check;
                }
            }
            if (attempt == ATTEMPTS_MAX) {
                deleteUnfinished();
                throw new StorageException(
                        folder
                                + " is damaged, or is changing faster than it can be copied: stop the node, and use `data check`",
                        null);
            }
        }
    }

    /** Returns false if the node deleted a file before it was copied. A snapshot may be new when the segments are copied. */
    private boolean copyAll() throws IOException {
        Disk target = FolderDisk.create(unfinished);
        Files.createFile(unfinished.resolve(MARK));
        try {
            Disk log = LocalDigitsFolder.viewOf(source);
            copy(log, target, LogFile::snapshotNumber);
            copy(log, target, LogFile::segmentNumber);
            copy(log, target, LogFile::snapshotNumber);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private void copy(Disk log, Disk target, ToLongFunction<String> number) throws IOException {
        List<String> newestFirst = log.list().stream()
                .filter(name -> number.applyAsLong(name) > 0)
                .sorted(Comparator.comparingLong(number).reversed())
                .toList();
        for (String name : newestFirst) {
            if (Files.notExists(unfinished.resolve(name))) {
                log.copyTo(target, name);
            }
        }
    }

    private void deleteUnfinished() throws IOException {
        if (Files.exists(unfinished)) {
            try (Stream<Path> files = Files.list(unfinished)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(unfinished);
        }
    }
}
