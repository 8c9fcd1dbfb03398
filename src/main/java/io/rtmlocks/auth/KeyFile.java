// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.text.TextFile;
import io.rtmlocks.text.UnreadableFileException;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys in a file: public ones in PEM or a JSON Web Key Set, or private ones that sign tickets in PEM. A watched file is read again
 * within seconds after a change. If the new content is invalid, the previous keys stay in use and the reason is logged. Thread-safe.
 *
 * <p>Secrets are not reloaded in this way, because a changed secret cannot be told from a typo. Two secrets can be valid at once instead.
 */
public final class KeyFile {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
    private static final long CHECK_INTERVAL_MILLIS = 2_000;

    private final Path file;
    private final Function<String, KeyParser.ParsedKeys> parser;
    private volatile KeyParser.ParsedKeys keys;
    private String lastText;
    private String lastError = "";

    private KeyFile(Path file, Function<String, KeyParser.ParsedKeys> parser) {
        this.file = file;
        this.parser = parser;
        this.lastText = readText(file);
        this.keys = parser.apply(lastText);
    }

    /** @throws IllegalArgumentException with the reason if the file is unreadable or has no usable key */
    public static KeyFile read(Path file) {
        return new KeyFile(file, KeyParser::publicKeys);
    }

    /**
     * Reads the private keys that sign tickets.
     *
     * @throws IllegalArgumentException with the reason if the file is unreadable or has anything but keys on the curve P-256
     */
    public static KeyFile ofTicketKeys(Path file) {
        return new KeyFile(file, KeyParser::ticketKeys);
    }

    /**
     * Reads the private key that {@code token create} signs with.
     *
     * @throws IllegalArgumentException with the reason if the file does not contain exactly one private key in PEM
     */
    public static TokenKey privateKey(Path file) {
        return KeyParser.privateKey(readText(file));
    }

    private static String readText(Path file) {
        try {
            return TextFile.read(file).text();
        } catch (UnreadableFileException e) {
            throw new IllegalArgumentException("the file cannot be read: " + e.reason(), e);
        }
    }

    public List<TokenKey> keys() {
        return keys.keys();
    }

    /** Checks the file for changes on worker threads until the {@link Vertx} is closed. */
    public void watch(Vertx vertx) {
        logProblems();
        vertx.setPeriodic(
                CHECK_INTERVAL_MILLIS,
                id -> vertx.executeBlocking(() -> reload()).onFailure(e -> logError(String.valueOf(e))));
    }

    /**
     * Reads the file again if it has changed.
     *
     * @return whether new keys are in use
     */
    synchronized boolean reload() {
        try {
            String text = readText(file);
            if (text.equals(lastText)) {
                return false;
            }
            lastText = text;
            keys = parser.apply(text);
            lastError = "";
            LogEvent.KEYS_CHANGED.log(LOG, "file", file, "keys", keys.keys().size());
            logProblems();
            return true;
        } catch (IllegalArgumentException e) {
            logError(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void logProblems() {
        for (String problem : keys.problems()) {
            LogEvent.KEY_SKIPPED.log(LOG, "file", file, "why", problem);
        }
    }

    /** Logs each reason once, until it changes. */
    private synchronized void logError(String reason) {
        if (!reason.equals(lastError)) {
            lastError = reason;
            LogEvent.KEYS_UNUSABLE.log(LOG, "file", file, "why", reason);
        }
    }
}
