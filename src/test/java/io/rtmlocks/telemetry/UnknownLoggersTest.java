// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.read.ListAppender;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnknownLoggersTest {

    @Test
    void loggerWithAnAppender_mustNameAClassOrAPackage() {
        LoggerContext context = new LoggerContext();
        Stream.of(
                        "ROOT",
                        "com.example",
                        "io.rtmlocks",
                        "io.rtmlocks.node.admin",
                        "io.rtmlocks.node.admin.AuditLog",
                        "io.rtmlocks.node.admin.AuditLogs",
                        "io.rtmlocks.admin.AuditLog")
                .forEach(name -> context.getLogger(name).addAppender(new ListAppender<>()));

        assertThat(UnknownLoggers.in(context))
                .containsExactlyInAnyOrder("io.rtmlocks.node.admin.AuditLogs", "io.rtmlocks.admin.AuditLog");
    }
}
