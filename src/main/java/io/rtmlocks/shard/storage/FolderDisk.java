// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rtmlocks.shard.storage.StorageException.FolderInUseException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A folder of the file system. Creating or renaming it also syncs its parent, so that a power cut cannot lose the folder. */
public final class FolderDisk implements Disk {
    private static final FileAttribute<?>[] OWNER_ONLY = {
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
    };

    private final Path folder;
    private final boolean isReadOnly;
    private @Nullable FileChannel lock;

    private FolderDisk(Path folder, boolean isReadOnly) {
        this.folder = folder;
        this.isReadOnly = isReadOnly;
    }

    /**
     * Opens an existing folder for reading only. This also works on a read-only file system.
     *
     * @throws StorageException if it does not exist, or is incomplete
     */
    static FolderDisk readOnly(Path folder) throws StorageException {
        if (!Files.isDirectory(folder)) {
            throw new StorageException(folder + " is not a folder: pass the folder that data.dir is set to");
        }
        requireComplete(folder);
        return new FolderDisk(folder, true);
    }

    /** Creates the folder if it does not exist, with access for its owner only. */
    public static FolderDisk create(Path folder) throws StorageException {
        FolderAccess.check(folder);
        requireComplete(folder);
        try {
            createFolder(folder.toAbsolutePath(), isPosix(folder) ? OWNER_ONLY : new FileAttribute<?>[0]);
            return new FolderDisk(folder, false);
        } catch (IOException e) {
            throw new StorageException(folder + " cannot be created or written: check the disk (" + e + ")", e);
        }
    }

    private static void requireComplete(Path folder) throws StorageException {
        if (Files.isRegularFile(folder.resolve(LogFile.RESTORING))) {
            throw new StorageException(
                    folder + " is incomplete, because a restore into it has not finished: empty it, and restore again");
        }
    }

    /** Creates a folder and its parents. Syncs the parent even if the folder exists, because its creator may have been killed first. */
    private static void createFolder(Path absolute, FileAttribute<?>... attributes) throws IOException {
        if (!Files.isDirectory(absolute)) {
            Path parent = absolute.getParent();
            if (parent != null && !Files.isDirectory(parent)) {
                createFolder(parent);
            }
            // Unlike createDirectory, this succeeds if another node has just created the folder.
            Files.createDirectories(absolute, attributes);
        }
        syncParentOf(absolute);
    }

    /** Renames a folder atomically. Its files must already be synced. */
    static void renameFolder(Path from, Path to) throws IOException {
        sync(from);
        Files.move(from, to, ATOMIC_MOVE);
        syncParentOf(to.toAbsolutePath());
    }

    /** Blocks until the directory entries of a folder are durable. */
    private static void sync(Path folder) throws IOException {
        if (!isPosix(folder)) {
            return; // Windows cannot open a folder, and writes directory entries immediately.
        }
        try (FileChannel channel = FileChannel.open(folder, READ)) {
            channel.force(true);
        }
    }

    private static void syncParentOf(Path absolute) throws IOException {
        Path parent = absolute.getParent();
        try {
            if (parent != null) {
                sync(parent);
            }
        } catch (AccessDeniedException _) {
            // Another user has created the folder, in a parent that this process may not list.
        }
    }

    private static boolean isPosix(Path folder) {
        return folder.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    @Override
    public void lock() throws IOException {
        FileChannel channel = isReadOnly
                ? FileChannel.open(folder.resolve(LogFile.LOCK), READ)
                : FileChannel.open(folder.resolve(LogFile.LOCK), CREATE, WRITE);
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, isReadOnly) != null) {
                lock = channel;
                return;
            }
        } catch (OverlappingFileLockException _) {
            // This process already holds the lock. That is reported below, as if another process held it.
        }
        channel.close();
        throw new FolderInUseException(
                folder + " is in use by another process: stop it, or give this node a folder of its own");
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> !Files.isDirectory(file))
                    .map(FolderDisk::nameOf)
                    .toList();
        }
    }

    /** File names are converted by way of a URI, which preserves their raw bytes, so they are UTF-8 regardless of the machine's charset. */
    private static String nameOf(Path file) {
        String[] parts = file.toUri().getPath().split("/");
        return parts[parts.length - 1];
    }

    private Path pathOf(String name) {
        String escaped = HexFormat.of().withPrefix("%").formatHex(name.getBytes(StandardCharsets.UTF_8));
        return folder.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
    }

    @Override
    public File create(String name) throws IOException {
        Path path = pathOf(name);
        return detectingFullDisk(0, () -> new OpenFile(FileChannel.open(path, CREATE, TRUNCATE_EXISTING, READ, WRITE)));
    }

    @Override
    public File open(String name) throws IOException {
        Path path = pathOf(name);
        return new OpenFile(isReadOnly ? FileChannel.open(path, READ) : FileChannel.open(path, READ, WRITE));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        detectingFullDisk(0, () -> Files.move(pathOf(from), pathOf(to), ATOMIC_MOVE, REPLACE_EXISTING));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(pathOf(name));
    }

    @Override
    public void syncFolder() throws IOException {
        sync(folder);
    }

    @Override
    public void close() {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException _) {
            // The lock is released anyway when the process exits.
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    private interface FileAction<T> {
        T run() throws IOException;
    }

    /** Runs an action that writes this many bytes, and throws {@link NoSpaceException} if it failed on a full disk. */
    private <T> T detectingFullDisk(long bytes, FileAction<T> action) throws IOException {
        try {
            return action.run();
        } catch (IOException e) {
            FileStore store = Files.getFileStore(folder);
            String message = String.valueOf(e.getMessage());
            boolean full = SystemError.NO_SPACE.isCauseOf(e) || SystemError.QUOTA_EXCEEDED.isCauseOf(e);
            if (full || store.getUsableSpace() <= bytes) {
                throw new NoSpaceException(message);
            }
            throw e;
        }
    }

    private final class OpenFile implements File {
        private final FileChannel channel;

        OpenFile(FileChannel channel) {
            this.channel = channel;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            long at = position;
            while (into.hasRemaining()) {
                int count = channel.read(into, at);
                if (count < 0) {
                    return;
                }
                at += count;
            }
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            detectingFullDisk(from.remaining(), () -> {
                long at = position;
                while (from.hasRemaining()) {
                    at += channel.write(from, at);
                }
                return at;
            });
        }

        @Override
        public void sync() throws IOException {
            // Metadata needs no sync. Only write-once files change their size, and a new size is synced with the data.
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
