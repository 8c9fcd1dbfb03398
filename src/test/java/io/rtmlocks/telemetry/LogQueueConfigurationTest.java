// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.FilterReply;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue in front of the appenders of a user's {@code logback.xml}. */
class LogQueueConfigurationTest {

    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("test");
    private Path file;
    private LogQueue queue;

    /** Lets only the queue's thread write. */
    public static final class OnlyQueued extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            return Thread.currentThread().getName().equals("log-writer") ? FilterReply.NEUTRAL : FilterReply.DENY;
        }
    }

    @BeforeEach
    void prepare(@TempDir Path folder) {
        file = folder.resolve("node.log");
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    @AfterEach
    void close() {
        queue.close();
        context.stop();
    }

    private void configure(String pattern, boolean flushesEachLine) throws JoranException {
        String xml = """
                <configuration>
                  <appender name="FILE" class="ch.qos.logback.core.FileAppender">
                    <file>%s</file>
                    <immediateFlush>%s</immediateFlush>
                    <filter class="%s"/>
                    <encoder><pattern>%s</pattern></encoder>
                  </appender>
                  <root level="WARN"><appender-ref ref="FILE"/></root>
                </configuration>""".formatted(file, flushesEachLine, OnlyQueued.class.getName(), pattern);
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(new ByteArrayInputStream(xml.getBytes(UTF_8)));
    }

    private String written() throws Exception {
        await().until(() -> Files.size(file) > 0);
        return Files.readString(file);
    }

    @Test
    void patternNamesTheCaller_lineHasIt() throws Exception {
        configure("%method", true);
        queue = LogQueue.install(context);

        log.warn("line");

        assertThat(written()).isEqualTo("patternNamesTheCaller_lineHasIt");
    }

    /** As Logback's {@code shutdownHook} does. */
    @Test
    void loggingStops_bufferedLinesAreWritten() throws Exception {
        configure("%message", false);
        queue = LogQueue.install(context);
        log.warn("last");

        context.stop();

        assertThat(written()).isEqualTo("last");
    }

    /** As {@code scan="true"} does when the file changes. */
    @Test
    void configurationIsReadAgain_newAppendersAreQueuedToo() throws Exception {
        configure("old %message", true);
        queue = LogQueue.install(context);
        context.reset();
        configure("new %message", true);

        log.warn("line");

        assertThat(written()).isEqualTo("new line");
    }
}
