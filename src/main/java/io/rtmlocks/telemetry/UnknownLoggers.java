// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;

/** Finds the loggers in a {@code logback.xml} whose appenders would stay empty, because the name is misspelt or out of date. */
public final class UnknownLoggers {

    private UnknownLoggers() {}

    /** The loggers below {@code io.rtmlocks} that have an appender, but name neither a class nor a package. */
    public static List<String> in(LoggerContext context) {
        return context.getLoggerList().stream()
                .filter(logger -> logger.iteratorForAppenders().hasNext())
                .map(Logger::getName)
                .filter(name -> name.startsWith("io.rtmlocks.") && !exists(name))
                .toList();
    }

    private static boolean exists(String name) {
        String path = "/" + name.replace('.', '/');
        return UnknownLoggers.class.getResource(path + ".class") != null
                || UnknownLoggers.class.getResource(path + "/") != null;
    }
}
