// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rtmlocks.config.Config;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** An operator learns at the start that a limit is out of reach, not when clients are refused. */
class ProcessLimitsTest {
    private static final Config.GatewayLimits LIMITS =
            Config.of(Map.of("limits.connections", "50000")).limits();

    private static List<String> warnings(ProcessLimits process, boolean isDefault) {
        Logger logger = (Logger) LoggerFactory.getLogger(ProcessLimits.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        process.check(LIMITS, isDefault);
        logger.detachAppender(log);
        return log.list.stream()
                .map(line -> String.valueOf(line.getKeyValuePairs().get(0).value))
                .toList();
    }

    @Test
    void limitsOutOfReach_areNamed() {
        assertThat(warnings(new ProcessLimits(50_000, 2L << 30), false)).containsExactly("few-descriptors");
        assertThat(warnings(new ProcessLimits(70_000, 512L << 20), false)).containsExactly("small-heap");
        assertThat(warnings(new ProcessLimits(20_000, 512L << 20), true)).isEmpty();
        assertThat(warnings(new ProcessLimits(1_024, 2L << 30), true)).containsExactly("few-descriptors");
        assertThat(warnings(new ProcessLimits(70_000, 2L << 30), false)).isEmpty();
        assertThat(ProcessLimits.current().fileDescriptors()).isPositive();
    }
}
