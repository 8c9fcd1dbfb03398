// SPDX-License-Identifier: Apache-2.0
/** Starts, signals and terminates the child processes of {@code exec}. Knows nothing about locks. */
@NullMarked
package io.rtmlocks.cli.process;

import org.jspecify.annotations.NullMarked;
