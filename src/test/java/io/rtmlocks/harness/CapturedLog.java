// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/**
 * Collects the events of a logger and its children until it is closed, from any thread. Use it in a {@code try} block, or in a field with
 * JUnit's {@code @AutoClose}.
 */
public final class CapturedLog implements AutoCloseable {

    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final Logger logger;
    private final Level formerLevel;

    private CapturedLog(String name) {
        logger = (Logger) LoggerFactory.getLogger(name);
        formerLevel = logger.getLevel();
        appender.list = new CopyOnWriteArrayList<>();
        appender.start();
        logger.addAppender(appender);
    }

    public static CapturedLog of(String loggerName) {
        return new CapturedLog(loggerName);
    }

    public static CapturedLog of(Class<?> source) {
        return of(source.getName());
    }

    public static CapturedLog ofAll() {
        return of(Logger.ROOT_LOGGER_NAME);
    }

    /** Gives the logger this level until the capture ends. */
    public CapturedLog at(Level level) {
        logger.setLevel(level);
        return this;
    }

    /** The events so far. The list grows with the log, and a test may clear it. */
    public List<ILoggingEvent> events() {
        return appender.list;
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        logger.setLevel(formerLevel);
    }
}
