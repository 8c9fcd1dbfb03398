// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.telemetry.LogEscaper;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/**
 * Standard output or standard error of a command. Everything that a command prints passes through here, because names, notes and reasons
 * come from clients. Line breaks, control characters and characters that change the direction of writing are escaped as in a JSON string,
 * so they can neither forge a line nor control the terminal, and JSON keeps its meaning. Thread-safe.
 */
record Output(PrintWriter writer) {

    /** Prints exactly one line. */
    void println(@Nullable String line) {
        writer.println(LogEscaper.escaped(String.valueOf(line)));
        writer.flush();
    }

    void println() {
        println("");
    }

    /** Prints several lines. Line breaks are not escaped, so they must not come from a client. */
    void printLines(String text) {
        text.lines().forEach(this::println);
    }

    /** Prints an object on several lines, with indentation. */
    void printJson(JsonObject json) {
        printLines(json.encodePrettily());
    }
}
