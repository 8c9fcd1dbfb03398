// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.budget.BufferBudget;
import io.rtmlocks.gateway.socket.ClientSocket.Closure;
import io.rtmlocks.sim.runtime.Stub;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.support.time.TimerWheel;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.Envelope;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each row of the table at the head of {@link HttpTransport}, without a network and in virtual time. */
class HttpTransportTest implements FrameTransport.Receiver {

    private static final int QUEUED_BYTES_MAX = 20;
    private static final String OPENING = "{\"connectionId\":\"id\"}\n";

    private final List<Handler<Long>> timers = new ArrayList<>();
    private final List<Runnable> laterTurns = new ArrayList<>();

    /** What the gateway has read, and how it was told of the end. */
    private final List<String> events = new ArrayList<>();

    private HttpTransport transport;

    /** What a client has got for a request; ends with {@code "."} when it is complete. */
    private static final class Response implements HttpConnections.Response {
        private final StringBuilder text = new StringBuilder();

        @Override
        public void write(String lines, boolean isLast) {
            assertThat(text.toString()).doesNotEndWith(".");
            text.append(lines).append(isLast ? "." : "");
        }

        @Override
        public String toString() {
            return text.toString();
        }
    }

    @BeforeEach
    @SuppressWarnings("unchecked")
    void open() {
        Vertx vertx = new Stub()
                .answer("setTimer", given -> {
                    timers.add((Handler<Long>) given[1]);
                    return 1L;
                })
                .as(Vertx.class);
        TimerWheel wheel = new TimerWheel(vertx, NodeClocks.SYSTEM.clock(1_000), () -> 0);
        transport = new HttpTransport(
                "id",
                "here",
                wheel,
                laterTurns::add,
                new BufferBudget(1 << 30, () -> 0).newAllocation(() -> {}),
                () -> events.add("forgotten"));
        transport.open(this, QUEUED_BYTES_MAX);
    }

    private Response request(String envelope, String... frames) {
        Response response = new Response();
        try {
            transport.onRequest(
                    Envelope.read(envelope),
                    Stream.of(frames).map(Buffer::buffer).toList(),
                    response);
        } catch (BadFrameException e) {
            throw new AssertionError(e);
        }
        return response;
    }

    private void write(String... frames) {
        Stream.of(frames).forEach(transport::write);
        List<Runnable> turn = List.copyOf(laterTurns);
        laterTurns.clear();
        turn.forEach(Runnable::run);
    }

    private void runTimers() {
        List<Handler<Long>> due = List.copyOf(timers);
        timers.clear();
        due.forEach(timer -> timer.handle(0L));
    }

    @Override
    public void onDataReceived() {}

    @Override
    public void onText(Buffer utf8, boolean isFinal) {
        assertThat(isFinal).as("a frame over HTTP is whole").isTrue();
        events.add(utf8.toString());
    }

    @Override
    public void onControlFrame(int frameBytes, boolean needsReply) {
        throw new AssertionError("HTTP has no control frames");
    }

    @Override
    public void onPong() {
        throw new AssertionError("HTTP has no pongs");
    }

    @Override
    public void onWritable() {
        events.add("writable");
    }

    @Override
    public void onProtocolError(short code, String reason) {
        events.add(code + " " + reason);
        transport.close(code, reason);
    }

    @Override
    public void onClosedByPeer(Closure closure) {
        events.add(closure.name());
    }

    @Test
    void framesOfOneTurn_endTheResponse() {
        Response response = request("{\"received\":0}");
        assertThat(response).hasToString("");

        write("a", "b");

        assertThat(response).hasToString(OPENING + "a\nb\n.");
    }

    @Test
    void streamedResponse_beginsAtOnceAndGoesOnUntilItIsOld() {
        Response response = request("{\"received\":0,\"stream\":true}");
        assertThat(response).hasToString(OPENING);

        write("a");
        write("b");
        assertThat(response).hasToString(OPENING + "a\nb\n");

        runTimers();
        assertThat(response).hasToString(OPENING + "a\nb\n.");
    }

    @Test
    void streamedResponse_endsWhenItIsLong() {
        Response response = request("{\"received\":0,\"stream\":true}");
        write("x".repeat(65_536), "b");

        assertThat(response.toString()).endsWith("x\n.");
        assertThat(request("{\"received\":1}")).hasToString(OPENING + "b\n.");
    }

    @Test
    void responseWithoutFrames_endsWhenItIsOld() {
        Response response = request("{\"received\":0}");
        runTimers();
        assertThat(response).hasToString(OPENING + ".");
    }

    @Test
    void nextResponse_beginsBehindWhatTheClientHas() {
        request("{\"received\":0}");
        write("a", "b", "c");

        assertThat(request("{\"received\":1}")).hasToString(OPENING + "b\nc\n.");
        assertThat(request("{\"received\":1}")).hasToString(OPENING + "b\nc\n.");
        assertThat(request("{\"received\":3}")).hasToString("");
    }

    @Test
    void laterRequest_endsTheEarlierResponse() {
        Response earlier = request("{\"received\":0,\"stream\":true}");
        write("a");
        Response later = request("{\"received\":1}");
        write("b");

        assertThat(earlier).hasToString(OPENING + "a\n.");
        assertThat(later).hasToString(OPENING + "b\n.");
        assertThat(request("{\"received\":0}")).hasToString(".");
    }

    @Test
    void framesThatComeAgain_areSkipped() {
        assertThat(request("{\"sent\":0}", "a", "b")).hasToString(".");
        assertThat(request("{\"sent\":0}", "a", "b")).hasToString(".");
        assertThat(request("{\"sent\":1}", "b", "c")).hasToString(".");

        assertThat(events).containsExactly("a", "b", "c");
    }

    @Test
    void countsThatCannotBe_areAProtocolError() {
        request("{\"sent\":1}", "b");
        assertThat(events).containsExactly("1002 'sent' skips frames that the server never received");

        assertThat(request("{\"received\":1}").toString()).contains("\"close\":1002");
        assertThat(events).last().isEqualTo("1002 'received' counts frames that were never sent");
    }

    @Test
    void pausedReading_holdsFramesAndTheirResponseBack() {
        transport.pauseReading();
        Response response = request("{\"sent\":0}", "a", "b");
        assertThat(response).hasToString("");

        transport.resumeReading();
        assertThat(events).as("in the turn of the caller").isEmpty();
        write();

        assertThat(events).containsExactly("a", "b");
        assertThat(response).hasToString(".");
    }

    @Test
    void moreFramesWhileOthersWait_areAProtocolError() {
        transport.pauseReading();
        request("{\"sent\":0}", "a");
        request("{\"sent\":0}", "a");
        assertThat(events).isEmpty();

        request("{\"sent\":1}", "b");

        assertThat(events).containsExactly("1002 new frames arrived before the response to the previous request");
    }

    @Test
    void closedByTheGateway_clientGetsTheRestAndTheCode() {
        Response response = request("{\"received\":0,\"stream\":true}");
        transport.write("a");
        transport.close((short) 1001, "bye");

        assertThat(response).hasToString(OPENING + "a\n{\"close\":1001,\"reason\":\"bye\"}\n.");
        assertThat(request("{\"received\":1}")).hasToString(OPENING + "{\"close\":1001,\"reason\":\"bye\"}\n.");
        assertThat(transport.isOpen()).isFalse();
    }

    @Test
    void closedByTheClient_waitingFramesAreDropped() {
        Response response = request("{\"received\":0,\"stream\":true}");
        transport.pauseReading();
        Response waiting = request("{\"sent\":0}", "a");
        Response closing = request("{\"sent\":1,\"close\":4001}", "b");

        assertThat(events).containsExactly("ANNOUNCED", "forgotten");
        assertThat(List.of(response, waiting, closing)).hasToString("[" + OPENING + "., ., .]");
    }

    @Test
    void unreadFrames_fillTheQueueUntilTheClientHasThem() {
        request("{\"received\":0}");
        write("x".repeat(QUEUED_BYTES_MAX));
        assertThat(transport.isWriteQueueFull()).isTrue();

        request("{\"received\":1}");

        assertThat(transport.isWriteQueueFull()).isFalse();
        assertThat(events).containsExactly("writable");
    }
}
