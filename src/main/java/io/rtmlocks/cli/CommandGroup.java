// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

/** A command that only has subcommands. Without one, it fails with their names. */
abstract class CommandGroup extends ConsoleCommand implements Runnable {
    @Override
    public void run() {
        throw usageError("Missing command: use one of "
                + String.join(", ", spec.subcommands().keySet()));
    }
}
