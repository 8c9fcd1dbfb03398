// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A folder of files, without subfolders: the log does all its I/O through this interface. Simulations implement it to drop unsynced writes.
 *
 * <p>Nothing is durable without a sync: bytes need {@link File#sync}, and a file that was created, renamed or deleted
 * needs {@link #syncFolder}. Several threads call these methods, but only one thread at a time uses each {@link File}.
 */
public interface Disk {

    /**
     * Locks the folder against other processes until {@link #close}.
     *
     * @throws StorageException if another process holds the lock
     */
    void lock() throws IOException;

    /** Names of all files, in any order. Subfolders, such as backups, are left out. */
    List<String> list() throws IOException;

    /** Creates an empty file, replacing any file of that name. */
    File create(String name) throws IOException;

    /** Opens a file that exists. */
    File open(String name) throws IOException;

    /** Copies a file to another folder, and syncs the copy. */
    default void copyTo(Disk target, String name) throws IOException {
        ByteBuffer slice = ByteBuffer.allocate(1024 * 1024);
        try (File from = open(name);
                File to = target.create(name)) {
            for (long position = 0; position < from.size(); position += slice.limit()) {
                from.read(slice.clear(), position);
                to.write(slice.flip(), position);
            }
            to.sync();
        }
    }

    /** Renames a file atomically, replacing any file that has the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file, if it exists. */
    void delete(String name) throws IOException;

    /** Blocks until all earlier creations, renames and deletions of files are durable. */
    void syncFolder() throws IOException;

    /** Releases the folder. */
    void close();

    /** The folder's name, for use in error messages and log lines. */
    @Override
    String toString();

    /** An open file. */
    interface File extends AutoCloseable {
        long size() throws IOException;

        /** Reads from this position until the buffer is full or the file ends. */
        void read(ByteBuffer into, long position) throws IOException;

        /**
         * Writes the whole buffer, extending the file if necessary.
         *
         * @throws NoSpaceException if the disk is full; the bytes may be written in part, and the call may be repeated
         */
        void write(ByteBuffer from, long position) throws IOException;

        /** Returns when all bytes written are durable. After an exception none of them can be relied on. */
        void sync() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** The disk is full. */
    final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1;

        public NoSpaceException(String message) {
            super(message);
        }
    }
}
