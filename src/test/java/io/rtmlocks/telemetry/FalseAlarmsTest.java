// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import static io.rtmlocks.harness.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.spi.FilterReply;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.Membership;
import io.rtmlocks.config.Config;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.harness.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.ContextInternal;
import java.io.File;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The shipped log configuration hides Vert.x's error about messages to a failed node, and nothing else. */
class FalseAlarmsTest {

    private static final String VERTX_LOGGER = "io.vertx.core.impl.ContextImpl";
    private static final int PEERS_MAX = 20;

    @AutoClose
    private final CapturedLog logEvents = CapturedLog.of(VERTX_LOGGER);

    private final Logger vertxLogger = (Logger) LoggerFactory.getLogger(VERTX_LOGGER);
    private final LoggerContext shippedConfiguration = new LoggerContext();
    private Appender<ILoggingEvent> console;

    @BeforeEach
    void attachLog() throws Exception {
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(shippedConfiguration);
        configurator.doConfigure(new File("conf/logback.xml"));
        console = shippedConfiguration.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("CONSOLE");
    }

    @AfterEach
    void detachLog() {
        shippedConfiguration.stop();
    }

    /** If this fails because Vert.x logs nothing, the error is fixed there: remove the filter. */
    @Test
    void messagesToFailedNode_areNotLogged() throws Exception {
        int port = FreePorts.one();
        Vertx sender = join(new Member("sender", "1"), port, port);
        try {
            for (int i = 0; i < PEERS_MAX && logEvents.events().isEmpty(); i++) {
                Member peer = new Member("peer" + i, "1");
                sendUntilClosed(sender, join(peer, FreePorts.one(), port), peer);
            }
        } finally {
            await(sender.close());
        }

        assertThat(logEvents.events()).isNotEmpty();
        assertThat(logEvents.events())
                .allSatisfy(each -> assertThat(isShown(each)).isFalse());
    }

    private static void sendUntilClosed(Vertx sender, Vertx peer, Member member) throws Exception {
        String address = NodeBus.addressOf(member.id());
        await(peer.eventBus()
                .consumer(address, message -> message.reply("here"))
                .completion());
        await(sender.eventBus().request(address, "are you there?"));
        Future<Void> closed = peer.close();
        while (!closed.isComplete()) {
            sender.eventBus().send(address, "hello");
        }
    }

    /** The connection ended before the message was written, so the stack contains the code of this project that sent it. */
    @Test
    void messageToClosedConnection_isNotLogged() {
        String emitResult = "io.vertx.core.impl.future.FutureBase.emitResult";
        String writeMessage = "io.vertx.core.eventbus.impl.clustered.OutboundConnection.writeMessage";
        String outboxSend = "io.rtmlocks.bus.Outbox.send";

        assertThat(isShown(unhandled(promiseCompletedTwice(emitResult, writeMessage, outboxSend))))
                .isFalse();
        assertThat(isShown(unhandled(promiseCompletedTwice(emitResult, outboxSend))))
                .isTrue();
    }

    private static Throwable promiseCompletedTwice(String... callers) {
        Throwable thrown = new IllegalStateException("Promise already completed");
        thrown.setStackTrace(Stream.concat(
                        Stream.of("io.vertx.core.Promise.fail", "io.vertx.core.Promise.complete"), Stream.of(callers))
                .map(each -> new StackTraceElement(
                        each.substring(0, each.lastIndexOf('.')), each.substring(each.lastIndexOf('.') + 1), null, 1))
                .toArray(StackTraceElement[]::new));
        return thrown;
    }

    @Test
    void otherErrors_areLogged() {
        assertThat(isShown(unhandled(new IllegalStateException("Something else"))))
                .isTrue();
        assertThat(isShown(unhandled(new IllegalStateException("Promise already completed"))))
                .as("the same message with another stack")
                .isTrue();
        assertThat(isShown(unhandled(null))).isTrue();
    }

    /** The same message from the same logger, with another stack. */
    @Test
    void ownPromiseFailedTwice_isLogged() throws Exception {
        Vertx vertx = Vertx.vertx();
        CompletableFuture<Void> done = new CompletableFuture<>();
        vertx.runOnContext(v -> {
            Promise<Void> twice = Promise.promise();
            twice.fail("once");
            Promise<Void> other =
                    ((ContextInternal) vertx.getOrCreateContext()).duplicate().promise();
            other.future().onComplete(twice);
            other.fail("again");
            done.complete(null);
        });
        done.get(1, TimeUnit.MINUTES);
        await(vertx.close());

        assertThat(logEvents.events()).singleElement().satisfies(each -> {
            assertThat(each.getThrowableProxy().getMessage()).isEqualTo("Promise already completed");
            assertThat(isShown(each)).isTrue();
        });
    }

    private boolean isShown(ILoggingEvent event) {
        return console.getFilterChainDecision(event) != FilterReply.DENY;
    }

    private ILoggingEvent unhandled(@Nullable Throwable thrown) {
        return new LoggingEvent("", vertxLogger, Level.ERROR, "Unhandled exception", thrown, null);
    }

    private static Vertx join(Member self, int port, int seedPort) throws Exception {
        Config config = Config.of(Map.of("cluster.port", "" + port, "cluster.members", "127.0.0.1:" + seedPort));
        return await(Membership.join(self, config.cluster(), 0, new VertxOptions()))
                .vertx();
    }
}
