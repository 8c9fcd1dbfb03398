// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A disk that reports success for something it has not done. To the rest of the system, that looks like a bug in the log. */
public final class LyingDisk implements Disk {

    /** What the disk lies about. */
    public enum Lie {
        SYNC_IS_IGNORED,
        /** The data becomes durable only when the file is written again, or closed. */
        SYNC_RETURNS_EARLY,
        FAILED_SYNC_IS_HIDDEN,
        FOLDER_SYNC_IS_IGNORED,
        RENAME_IS_IGNORED
    }

    private final Disk disk;
    private final Lie lie;

    public LyingDisk(Disk disk, Lie lie) {
        this.disk = disk;
        this.lie = lie;
    }

    @Override
    public void lock() throws IOException {
        disk.lock();
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public File create(String name) throws IOException {
        return new LyingFile(disk.create(name));
    }

    @Override
    public File open(String name) throws IOException {
        return new LyingFile(disk.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (lie != Lie.RENAME_IS_IGNORED) {
            disk.rename(from, to);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncFolder() throws IOException {
        if (lie != Lie.FOLDER_SYNC_IS_IGNORED) {
            disk.syncFolder();
        }
    }

    @Override
    public void close() {
        disk.close();
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    private final class LyingFile implements File {
        private final File file;
        private boolean isSyncPending;

        LyingFile(File file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            file.read(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            finishSync();
            file.write(from, position);
        }

        @Override
        public void sync() throws IOException {
            if (lie == Lie.SYNC_RETURNS_EARLY) {
                isSyncPending = true;
            } else if (lie != Lie.SYNC_IS_IGNORED) {
                syncNow();
            }
        }

        @Override
        public void close() throws IOException {
            finishSync();
            file.close();
        }

        private void finishSync() throws IOException {
            if (isSyncPending) {
                isSyncPending = false;
                syncNow();
            }
        }

        private void syncNow() throws IOException {
            try {
                file.sync();
            } catch (SimulatedDisk.FailedSync e) {
                if (lie != Lie.FAILED_SYNC_IS_HIDDEN) {
                    throw e;
                }
            }
        }
    }
}
