// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of the program, one class each, and the exit statuses.
 *
 * <p>{@link ExecMachine} and {@link GrantWatch} decide when {@code exec} ends its command. {@link ProcessExit} ends a node after a fatal
 * failure. Some libraries only log an {@code OutOfMemoryError} and continue, so {@code ProcessExit} also watches the log for that error.
 */
@NullMarked
package io.rtmlocks.cli;

import org.jspecify.annotations.NullMarked;
