// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.Map;

/** Keeps a {@code logback.xml} working that names the loggers of an earlier release. */
final class FormerLoggerNames {
    /** The packages of 1.1.0, and the package that each has moved into. */
    private static final Map<String, String> MOVED_PACKAGES = Map.of(
            "admin", "node", "api", "gateway", "log", "shard", "raft", "shard", "webhook", "shard", "reload", "support",
            "tls", "support");

    private FormerLoggerNames() {}

    /** Gives each logger the level and the appenders that a {@code logback.xml} sets under its name of 1.1.0. */
    static void adopt(LoggerContext context) {
        for (Logger former : context.getLoggerList()) {
            String[] parts = former.getName().split("[.]", -1);
            String parent = former.getName().startsWith("io.rtmlocks.") ? MOVED_PACKAGES.get(parts[2]) : null;
            if (parent == null) {
                continue;
            }
            parts[2] = parent + '.' + parts[2];
            Logger current = context.getLogger(String.join(".", parts));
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
