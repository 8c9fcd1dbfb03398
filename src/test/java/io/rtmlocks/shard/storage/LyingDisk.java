// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A disk that reports success for something it has not done. To the rest of the system, that looks like a bug in the log. */
public final class LyingDisk extends ForwardingDisk {

    /** What the disk lies about. */
    public enum Lie {
        SYNC_IS_IGNORED,
        /** The data becomes durable only when the file is written again, or closed. */
        SYNC_RETURNS_EARLY,
        FAILED_SYNC_IS_HIDDEN,
        FOLDER_SYNC_IS_IGNORED,
        RENAME_IS_IGNORED
    }

    private final Lie lie;

    public LyingDisk(Disk disk, Lie lie) {
        super(disk);
        this.lie = lie;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (lie != Lie.RENAME_IS_IGNORED) {
            disk.rename(from, to);
        }
    }

    @Override
    public void syncFolder() throws IOException {
        if (lie != Lie.FOLDER_SYNC_IS_IGNORED) {
            disk.syncFolder();
        }
    }

    @Override
    File wrap(File file) {
        return new LyingFile(file);
    }

    private final class LyingFile extends ForwardingFile {
        private boolean isSyncPending;

        LyingFile(File file) {
            super(file);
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
