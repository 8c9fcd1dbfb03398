// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;

/** Keeps a {@code logback.xml} working that uses the audit logger's former name, which the manual still documents. */
final class FormerLoggerNames {
    private static final String FORMER_PACKAGE = "io.rtmlocks.admin";

    private FormerLoggerNames() {}

    /** Gives the audit logger and its package the level and the appenders that are set under their former names. */
    static void adopt(LoggerContext context) {
        for (String name : List.of(FORMER_PACKAGE, FORMER_PACKAGE + ".AuditLog")) {
            Logger former = context.getLogger(name);
            Logger current = context.getLogger(name.replace(FORMER_PACKAGE, "io.rtmlocks.node.admin"));
            if (current.getLevel() == null) {
                current.setLevel(former.getLevel());
            }
            current.setAdditive(current.isAdditive() && former.isAdditive());
            former.iteratorForAppenders().forEachRemaining(appender -> {
                former.detachAppender(appender);
                current.addAppender(appender);
            });
        }
    }
}
