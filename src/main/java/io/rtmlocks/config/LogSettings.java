// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.rtmlocks.telemetry.LogLines;
import java.io.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * The format and level of the log. Until the configuration has been applied, only the environment determines the format.
 *
 * @param format auto, text or json
 * @param level error, warn, info or debug
 */
public record LogSettings(String format, String level) {
    private static final String LOGBACK_PROPERTY = "logback.configurationFile";
    private static final String LOGBACK_FILE = "conf/logback.xml";

    /**
     * Selects the Logback configuration: {@code conf/logback.xml} in the working directory, or else the one in the jar. The system
     * property {@code logback.configurationFile} overrides both. Must be called before the first log line.
     */
    public static void initialize(Map<String, String> environment) {
        if (System.getProperty(LOGBACK_PROPERTY) == null) {
            Path file = Path.of(LOGBACK_FILE);
            System.setProperty(
                    LOGBACK_PROPERTY, Files.isReadable(file) ? file.toUri().toString() : LOGBACK_FILE);
        }
        ConfigKey key = ConfigKey.LOG_FORMAT;
        setFormat(key.canonicalForm(environment.getOrDefault(key.environmentVariable(), key.defaultValue())));
    }

    public void apply() {
        setFormat(format);
        if (LoggerFactory.getLogger("io.rtmlocks") instanceof Logger ownLogger) {
            ownLogger.setLevel(Level.toLevel(level.toUpperCase(Locale.ROOT)));
        }
    }

    private static void setFormat(String format) {
        boolean isText = format.equals("text") || (format.equals("auto") && isTerminal());
        System.setProperty(LogLines.FORMAT_PROPERTY, isText ? "text" : LogLines.JSON);
    }

    @SuppressWarnings("SystemConsoleNull")
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
