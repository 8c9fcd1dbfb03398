// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A log filter that drops one harmless error of Vert.x. For every message that is lost because the connection to another node has ended,
 * Vert.x logs that a promise was completed twice. The project handles lost messages itself.
 *
 * <p>The filter recognizes the error by its message and its stack: the stack either contains Vert.x's class for connections to other nodes,
 * or contains no class of this project. A promise that this project completes twice is still logged.
 *
 * <p>Vert.x logs this error up to version 5.2.5. Do not rename or move this class: users name it in their own {@code logback.xml}.
 */
public final class FalseAlarms extends Filter<ILoggingEvent> {

    private static final String LOGGER = "io.vertx.core.impl.ContextImpl";
    private static final String EXCEPTION_CLASS = IllegalStateException.class.getName();
    private static final String MESSAGE = "Promise already completed";

    /** The top of the stack. The third frame depends on whether the connection has already ended. */
    private static final Pattern TOP_FRAMES = Pattern.compile("""
            io.vertx.core.Promise.fail.*
            io.vertx.core.Promise.complete.*
            io.vertx.core.impl.future.FutureBase""");

    private static final String OUTBOUND_CONNECTION = "io.vertx.core.eventbus.impl.clustered.OutboundConnection";
    private static final String OWN_PACKAGE = "io.rtmlocks.";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        boolean isHarmless = event.getLoggerName().equals(LOGGER) && isPromiseCompletedTwice(event.getThrowableProxy());
        return isHarmless ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    static boolean isPromiseCompletedTwice(@Nullable IThrowableProxy exception) {
        if (exception == null
                || !EXCEPTION_CLASS.equals(exception.getClassName())
                || !MESSAGE.equals(exception.getMessage())) {
            return false;
        }
        String stack = Arrays.stream(exception.getStackTraceElementProxyArray())
                .map(StackTraceElementProxy::getStackTraceElement)
                .map(each -> each.getClassName() + '.' + each.getMethodName())
                .collect(Collectors.joining("\n"));
        return TOP_FRAMES.matcher(stack).lookingAt()
                && (stack.contains(OUTBOUND_CONNECTION) || !stack.contains(OWN_PACKAGE));
    }
}
