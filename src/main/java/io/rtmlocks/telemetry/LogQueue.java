// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.ConfigurationEvent;
import ch.qos.logback.core.spi.ConfigurationEventListener;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.event.KeyValuePair;

/**
 * Writes the log on a thread of its own, so that no other thread waits for a pipe or a disk. It wraps every appender, including those from
 * a user's {@code logback.xml}, and wraps them again when Logback rereads that file. Thread-safe.
 *
 * <p>When the queue is full, its oldest line is dropped and counted. Logback's {@code AsyncAppender} would drop the newest, which may be
 * the one that says why the process ends.
 */
public final class LogQueue implements AutoCloseable {

    static final int LINES_MAX = 4_096;

    /** How many of the newest lines {@link #flush} keeps if the log's reader is too slow to take all of them. */
    static final int LAST_LINES = 32;

    private static final long FLUSH_STEP_MILLIS = 1_000;
    private static final AtomicLong DROPPED_LINES = new AtomicLong();

    private record Line(Appender<ILoggingEvent> appender, ILoggingEvent event) {}

    private final LoggerContext context;
    private final Logger log;
    private final ConfigurationEventListener reconfiguration = this::onConfigurationEvent;
    private final Deque<Line> lines = new ArrayDeque<>();
    private final Thread writer = new Thread(this::writeLines, "log-writer");
    private long unreportedDrops;
    private boolean isWriting;
    private boolean isClosed;

    private LogQueue(LoggerContext context) {
        this.context = context;
        log = context.getLogger(LogQueue.class);
    }

    /** Routes all log lines of this Logback context through a new queue, until {@link #close} is called. */
    public static LogQueue install(LoggerContext context) {
        LogQueue queue = new LogQueue(context);
        queue.writer.setDaemon(true);
        queue.writer.start();
        context.addConfigurationEventListener(queue.reconfiguration);
        queue.attach();
        return queue;
    }

    private void onConfigurationEvent(ConfigurationEvent event) {
        if (event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY
                || event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_WITH_XML_PARSING_ERRORS) {
            attach();
        }
    }

    private synchronized void attach() {
        FormerLoggerNames.adopt(context);
        forEachAppender((logger, appender) -> {
            if (!(appender instanceof QueuedAppender)) {
                new QueuedAppender(logger, appender).attach();
            }
        });
    }

    /** Logback iterates over a copy, so the action may replace the appender. */
    private void forEachAppender(BiConsumer<Logger, Appender<ILoggingEvent>> action) {
        for (Logger logger : context.getLoggerList()) {
            logger.iteratorForAppenders().forEachRemaining(appender -> action.accept(logger, appender));
        }
    }

    /** How many lines this process has dropped. */
    public static long droppedLines() {
        return DROPPED_LINES.get();
    }

    private synchronized void add(Line line) {
        keepNewest(LINES_MAX - 1);
        lines.add(line);
        notifyAll();
    }

    private void keepNewest(int count) {
        while (lines.size() > count) {
            lines.remove();
            unreportedDrops++;
            DROPPED_LINES.incrementAndGet();
        }
    }

    private void writeLines() {
        while (true) {
            Line next;
            long drops;
            synchronized (this) {
                isWriting = false;
                notifyAll();
                while (lines.isEmpty()) {
                    if (isClosed || !await(0)) {
                        return;
                    }
                }
                isWriting = true;
                next = lines.remove();
                drops = unreportedDrops;
                unreportedDrops = 0;
            }
            if (drops > 0) {
                LogEvent.LOG_LINES_DROPPED.log(log, "lines", drops);
            }
            next.appender.doAppend(next.event);
        }
    }

    /** Waits until the queued lines are written, for two seconds at most. After one second, only the newest lines are kept. */
    public synchronized void flush() {
        awaitWritten();
        keepNewest(LAST_LINES);
        awaitWritten();
    }

    /** Waits until the queued lines are written, for one second at most. */
    public synchronized void awaitWritten() {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FLUSH_STEP_MILLIS);
        long leftMillis = FLUSH_STEP_MILLIS;
        while ((isWriting || !lines.isEmpty()) && leftMillis > 0 && await(leftMillis)) {
            leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
        }
    }

    /** @return false if the thread was interrupted */
    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private boolean await(long millis) {
        try {
            wait(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Flushes the queue. If that empties it, later lines are written directly again. */
    @Override
    public synchronized void close() {
        flush();
        if (!isWriting && lines.isEmpty()) {
            context.removeConfigurationEventListener(reconfiguration);
            forEachAppender((logger, appender) -> {
                if (appender instanceof QueuedAppender queued) {
                    queued.detach();
                }
            });
            isClosed = true;
            notifyAll();
        }
    }

    /** Takes the place of one appender of a logger. */
    private final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
        private final Logger logger;
        private final Appender<ILoggingEvent> target;

        QueuedAppender(Logger logger, Appender<ILoggingEvent> target) {
            this.logger = logger;
            this.target = target;
        }

        void attach() {
            setContext(logger.getLoggerContext());
            setName(target.getName());
            start();
            logger.addAppender(this);
            logger.detachAppender(target);
        }

        void detach() {
            logger.addAppender(target);
            logger.detachAppender(this);
        }

        /** Waits for the queued lines, and then stops the wrapped appender, so that it flushes and closes its file. */
        @Override
        public void stop() {
            awaitWritten();
            super.stop();
            target.stop();
        }

        @Override
        protected void append(ILoggingEvent event) {
            if (Thread.currentThread().equals(writer)) {
                target.doAppend(event);
                return;
            }
            event.prepareForDeferredProcessing();
            // Capture the caller's location for patterns such as %line now, because the writer thread has another
            // stack.
            event.getCallerData();
            if (event instanceof LoggingEvent own && own.getKeyValuePairs() != null) {
                own.setKeyValuePairs(
                        own.getKeyValuePairs().stream().map(LogQueue::frozen).toList());
            }
            add(new Line(target, event));
        }
    }

    /** Converts the value to a string now, because a mutable value such as a collection may change before its line is written. */
    private static KeyValuePair frozen(KeyValuePair pair) {
        return pair.value instanceof Number || pair.value instanceof Boolean
                ? pair
                : new KeyValuePair(pair.key, String.valueOf(pair.value));
    }
}
