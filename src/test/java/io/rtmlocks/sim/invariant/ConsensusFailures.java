// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;

/**
 * Finds failed assertions and exceptions of MicroRaft in the log: it catches and logs what its handlers throw.
 *
 * <p>It keeps the first one of each thread, because a simulation has one thread, and other nodes in the process do not concern it.
 */
public final class ConsensusFailures extends AppenderBase<ILoggingEvent> {

    private static final ThreadLocal<Throwable> FIRST = new ThreadLocal<>();

    public static void reset() {
        FIRST.remove();
    }

    /** @throws InvariantViolation if MicroRaft has logged a failure since the last reset */
    public static void check() {
        Throwable failure = FIRST.get();
        if (failure != null) {
            InvariantViolation violation = new InvariantViolation("ConsensusNeverFails", failure.toString());
            violation.initCause(failure);
            throw violation;
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy proxy && FIRST.get() == null) {
            FIRST.set(proxy.getThrowable());
        }
    }
}
