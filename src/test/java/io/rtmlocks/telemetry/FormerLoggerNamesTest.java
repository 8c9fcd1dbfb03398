// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@code logback.xml} of any release gets its audit log. */
class FormerLoggerNamesTest {
    @ParameterizedTest
    @ValueSource(strings = {"io.rtmlocks.admin", "io.rtmlocks.admin.AuditLog", "io.rtmlocks.node.admin.AuditLog"})
    void auditLog_reachesTheAppenderOf(String name) {
        LoggerContext context = new LoggerContext();
        ListAppender<ILoggingEvent> audit = new ListAppender<>();
        audit.start();
        context.getLogger("io.rtmlocks").setLevel(Level.WARN);
        context.getLogger(name).setLevel(Level.INFO);
        context.getLogger(name).addAppender(audit);

        FormerLoggerNames.adopt(context);
        context.getLogger("io.rtmlocks.node.admin.AuditLog").info("revoked");

        assertThat(audit.list).singleElement().hasToString("[INFO] revoked");
    }
}
