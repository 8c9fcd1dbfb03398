// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;

/** The log cannot be opened. The message names the folder or file and says what to do. */
public class StorageException extends IOException {
    private static final long serialVersionUID = 1;

    /** A problem that a restart would not solve. */
    public StorageException(String message) {
        super(message);
    }

    /** @param cause the error of the file system */
    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Wraps an I/O error in an exception whose message names the folder. */
    static StorageException of(Disk disk, IOException e) {
        return e instanceof StorageException known
                ? known
                : new StorageException(disk + " cannot be read or written: check the disk (" + e + ")", e);
    }

    /** Another process is using the folder. A later start can succeed once that process has exited. */
    public static final class FolderInUseException extends StorageException {
        private static final long serialVersionUID = 1;

        FolderInUseException(String message) {
            super(message);
        }
    }

    /** Something that may have been acknowledged is missing from a shard. The message names file, offset and remedy. */
    public static final class DamagedShardException extends StorageException {
        private static final long serialVersionUID = 1;

        private final String damage;

        DamagedShardException(int shard, String damage) {
            super("shard " + shard + ": " + damage
                    + ". A cluster rebuilds it from the other nodes; a single node must be restored from a backup");
            this.damage = damage;
        }

        /** The file, the offset and what is wrong there, without the remedy. */
        public String damage() {
            return damage;
        }
    }
}
