// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.Context;
import org.slf4j.LoggerFactory;

/**
 * Finds failed assertions and exceptions of MicroRaft in the log: it catches and logs what its handlers throw.
 *
 * <p>The first one is kept in the context of the logger.
 */
public final class ConsensusFailures extends AppenderBase<ILoggingEvent> {

    private static final String KEY = "consensus failure";

    private static Context loggerContext() {
        return (Context) LoggerFactory.getILoggerFactory();
    }

    static void reset() {
        loggerContext().putObject(KEY, "none");
    }

    /** @throws InvariantViolation if MicroRaft has logged a failure since the last reset */
    static void check() {
        if (loggerContext().getObject(KEY) instanceof Throwable failure) {
            InvariantViolation violation = new InvariantViolation("ConsensusNeverFails", failure.toString());
            violation.initCause(failure);
            throw violation;
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy proxy
                && !(getContext().getObject(KEY) instanceof Throwable)) {
            getContext().putObject(KEY, proxy.getThrowable());
        }
    }
}
