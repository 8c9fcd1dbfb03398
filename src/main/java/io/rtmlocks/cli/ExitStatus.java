// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageException.FolderInUseException;

/** The exit statuses of the process. The help of {@link RootCommand} and of {@link ExecCommand} lists them with their remedies. */
final class ExitStatus {
    /** Success. For a node, this means an orderly shutdown after SIGTERM or SIGINT. */
    static final int OK = 0;

    /** Failure. {@code health}: the node is not ready. */
    static final int FAILED = 1;

    /** Invalid arguments or settings. A restart does not help. */
    static final int BAD_CONFIGURATION = 2;

    /** A node ran out of memory or threads. Java uses the same status with {@code -XX:+ExitOnOutOfMemoryError}. */
    static final int OUT_OF_MEMORY = 3;

    /** A node has stopped after an internal error, or because an essential component has failed. A restart helps. */
    static final int INTERNAL_ERROR = 70;

    /** A port or the data folder is in use, or a host name or address is not up yet. A later restart may help. */
    static final int RESOURCE_IN_USE = 69;

    /**
     * {@code exec}: the service is unreachable or has refused the request. Unlike with {@link #LOCK_BUSY}, the caller cannot assume that
     * another machine is running the command.
     */
    static final int SERVICE_UNAVAILABLE = 69;

    /** {@code exec}: no watchdog could be started, so the command was not started, or was terminated. */
    static final int NO_WATCHDOG = 71;

    /** {@code exec}: another client owns the lock. */
    static final int LOCK_BUSY = 75;

    /** {@code exec}: the lock was lost, and the command was terminated. */
    static final int LOCK_LOST = 76;

    /** {@code exec}: the login was refused, or the user has no right to the lock. */
    static final int LOGIN_REFUSED = 77;

    /** {@code exec}: the command is not executable; the same status as in a shell. */
    static final int COMMAND_NOT_EXECUTABLE = 126;

    /** {@code exec}: the command does not exist; the same status as in a shell. */
    static final int COMMAND_NOT_FOUND = 127;

    private ExitStatus() {}

    /** The status of a command or a node that cannot use a data folder. */
    static int of(StorageException failure) {
        if (failure instanceof FolderInUseException) {
            return RESOURCE_IN_USE;
        }
        return failure.getCause() == null ? BAD_CONFIGURATION : FAILED;
    }
}
