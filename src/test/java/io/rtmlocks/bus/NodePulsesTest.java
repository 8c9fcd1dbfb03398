// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.sim.runtime.Stub;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBus;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodePulsesTest {

    private static final String OTHER = "node.other";
    private static final Pulse PULSE = new Pulse(OTHER, false, "", 0);

    private final Vertx vertx = Vertx.vertx();
    private final NodeBus bus = new NodeBus(vertx, "self");
    private final List<Object> receivers = new ArrayList<>();
    private final NodePulses pulses = new NodePulses(
            new Stub()
                    .answer("sender", given -> Stub.producer(body -> send(given[0])))
                    .as(EventBus.class),
            bus);
    private long nowMillis;
    private Future<Void> written = Future.succeededFuture();

    private Future<Void> send(Object receiver) {
        receivers.add(receiver);
        return written;
    }

    @BeforeEach
    void start() {
        bus.setLiveNodes(new LiveNodes(Set.of(bus.address(), OTHER), 2));
        Futures.await(pulses.open(() -> nowMillis));
    }

    @AfterEach
    void stop() {
        Futures.await(vertx.close());
    }

    private void listenFor(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; pulses.onListening()) {
            nowMillis += NodePulses.LISTENING_PERIOD_MILLIS;
        }
    }

    @Test
    void pulses_goToTheOtherNodes() {
        pulses.send();

        assertThat(receivers).containsExactly(NodePulses.addressOf(OTHER));
    }

    @Test
    void threePulsesAreMissing_nodeDoesNotRun() {
        assertThat(pulses.isRunning(OTHER)).isFalse();
        pulses.onPulse(PULSE);
        listenFor(2 * NodePulses.PERIOD_MILLIS);
        assertThat(pulses.isRunning(OTHER)).isTrue();

        listenFor(NodePulses.PERIOD_MILLIS);

        assertThat(pulses.isRunning(OTHER)).isFalse();
        assertThat(pulses.silentMillis(OTHER)).isEqualTo(3 * NodePulses.PERIOD_MILLIS);
    }

    @Test
    void refusal_countsAsSilence_unlessAPulseHasDisprovedOneLately() {
        written = Future.failedFuture(new ConnectException("Connection refused"));
        assertThat(isGoneAfterSending()).as("before its first pulse").isFalse();
        pulses.onPulse(PULSE);
        assertThat(isGoneAfterSending()).isTrue();
        assertThat(pulses.hasFallenSilent(OTHER)).isTrue();

        pulses.onPulse(PULSE);
        listenFor(NodePulses.DISTRUST_MILLIS - NodePulses.PERIOD_MILLIS);
        assertThat(isGoneAfterSending()).isFalse();
        listenFor(NodePulses.PERIOD_MILLIS);
        assertThat(isGoneAfterSending()).isTrue();
    }

    @Test
    void connectionThatCloses_isNoRefusal() {
        written = Future.failedFuture(new ClosedChannelException());
        pulses.onPulse(PULSE);

        assertThat(isGoneAfterSending()).isFalse();
    }

    @Test
    void connectionThatTimesOut_isNoRefusal() {
        written = Future.failedFuture(new ConnectTimeoutException());
        pulses.onPulse(PULSE);

        assertThat(isGoneAfterSending()).isFalse();
    }

    private boolean isGoneAfterSending() {
        pulses.send();
        return pulses.isGone(OTHER);
    }

    /** Pulses may wait in its connections, also when its timer has run first. */
    @Test
    void ownEventLoopStandsStill_isNoSilenceOfOthers() {
        pulses.onPulse(PULSE);
        listenFor(NodePulses.PERIOD_MILLIS);

        nowMillis += 2_000;
        assertThat(pulses.isRunning(OTHER)).isTrue();
        pulses.onListening();
        nowMillis += 2_000;

        assertThat(pulses.isRunning(OTHER)).isTrue();
    }
}
