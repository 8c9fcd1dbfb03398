// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.spi.ConfigurationEvent;
import io.rtmlocks.telemetry.Failures;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ProcessExitTest {

    @Test
    @SuppressWarnings("try") // the exit only has to be installed
    void logbackRereadsItsConfiguration_loggedOutOfMemoryStillEndsTheProcess() {
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        List<String> exits = new CopyOnWriteArrayList<>();
        try (ProcessExit exit = ProcessExit.install()) {
            Failures.setExit((reason, cause) -> exits.add(reason));
            logging.resetTurboFilterList();
            logging.fireConfigurationEvent(ConfigurationEvent.newConfigurationEndedSuccessfullyEvent(this));

            logging.getLogger("io.netty").trace("a task has failed", new OutOfMemoryError());
        }
        assertThat(exits).contains("Java ran out of memory or threads");
    }

    @Test
    @SuppressWarnings("try") // the exit only has to be installed
    void errorEndsAThread_processEnds() throws InterruptedException {
        List<String> exits = new CopyOnWriteArrayList<>();
        Thread thread = new Thread(() -> {
            throw new NoClassDefFoundError("planted");
        });
        try (ProcessExit exit = ProcessExit.install()) {
            Failures.setExit((reason, cause) -> exits.add(reason));

            thread.start();
            thread.join();
        }
        assertThat(exits).contains("an internal error");
    }
}
