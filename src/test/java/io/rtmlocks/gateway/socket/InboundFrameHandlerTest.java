// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.rtmlocks.sim.runtime.Stub;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Unfragmented texts bypass Vert.x, and all frames keep their order. */
class InboundFrameHandlerTest {

    private static final String PAUSE = "pause";
    private static final String FAIL = "fail";

    /** "|" begins a read, "*" marks a frame that came through Vert.x. */
    private final List<String> received = new ArrayList<>();

    private final Queue<WebSocketFrame> vertxQueue = new ArrayDeque<>();
    private final List<WebSocketFrame> sent = new ArrayList<>();
    private final FrameTransport.Receiver receiver = new Stub()
            .run("onDataReceived", none -> received.add("|"))
            .run("onText", given -> onText((Buffer) given[0]))
            .as(FrameTransport.Receiver.class);
    private final InboundFrameHandler handler = new InboundFrameHandler(InboundFrameHandlerTest::runTurn, receiver);
    private final EmbeddedChannel channel = new EmbeddedChannel(handler, new ChannelInboundHandlerAdapter() {
        @Override
        public void channelRead(ChannelHandlerContext network, Object frame) {
            vertxQueue.add((WebSocketFrame) frame);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext network, Throwable fault) {
            received.add(fault.getMessage());
        }
    });

    /** Reports an exception and goes on, as Vert.x does. */
    private static void runTurn(Runnable action) {
        try {
            action.run();
        } catch (IllegalStateException expected) {
            assertThat(expected).hasMessage(FAIL);
        }
    }

    private void onText(Buffer utf8) {
        received.add(utf8.toString());
        if (utf8.toString().equals(PAUSE)) {
            handler.pauseReading();
        } else if (utf8.toString().equals(FAIL)) {
            throw new IllegalStateException(FAIL);
        }
    }

    private void read(WebSocketFrame... frames) {
        sent.addAll(List.of(frames));
        channel.writeInbound((Object[]) frames);
    }

    private static TextWebSocketFrame text(String text) {
        return new TextWebSocketFrame(text);
    }

    private void deliverFromVertx() {
        for (WebSocketFrame next = vertxQueue.poll(); next != null; next = vertxQueue.poll()) {
            handler.onFrameFromVertx();
            received.add("*" + next.content().toString(StandardCharsets.UTF_8));
            next.release();
        }
    }

    private void assertReceived(String... expected) {
        assertThat(received).containsExactly(expected);
        assertThat(sent).allMatch(frame -> frame.refCnt() == 0);
    }

    @Test
    void textsReadTogether_areHandledInOneTurn() {
        read(text("a"), text("b"));
        read(text("c"));
        assertReceived("|", "a", "b", "|", "c");
    }

    @Test
    void textsOverTurnLimit_takeSeveralTurns() {
        read(Collections.nCopies(InboundFrameHandler.TEXTS_PER_TURN_MAX + 1, "a").stream()
                .map(InboundFrameHandlerTest::text)
                .toArray(WebSocketFrame[]::new));
        assertThat(received).hasSize(InboundFrameHandler.TEXTS_PER_TURN_MAX + 3).endsWith("a", "|", "a");
    }

    @Test
    void textBehindAFrameInVertx_keepsItsOrder() {
        read(text("a"), new PingWebSocketFrame(), text("b"));
        assertThat(received).containsExactly("|", "a");
        deliverFromVertx();
        read(text("c"));
        assertReceived("|", "a", "*", "*b", "|", "c");
    }

    @Test
    void fragments_passThroughVertx() {
        read(new TextWebSocketFrame(false, 0, "a"), new ContinuationWebSocketFrame(true, 0, "b"), text("c"));
        deliverFromVertx();
        read(text("d"));
        assertReceived("*a", "*b", "*c", "|", "d");
    }

    @Test
    void textPausesReading_laterTextsWaitInVertx() {
        read(text(PAUSE), text("b"));
        read(text("c"));
        assertThat(received).containsExactly("|", PAUSE);
        handler.resumeReading();
        read(text("d"));
        deliverFromVertx();
        read(text("e"));
        assertReceived("|", PAUSE, "*b", "*c", "*d", "|", "e");
    }

    @Test
    void textFails_othersAreStillHandled() {
        read(text("a"), text(FAIL), text("b"));
        assertReceived("|", "a", FAIL, "|", "b");
    }

    @Test
    void textsBeforeAnException_areHandledFirst() {
        channel.pipeline().fireChannelRead(text("a"));
        channel.pipeline().fireExceptionCaught(new IllegalStateException("no frame"));
        assertReceived("|", "a", "no frame");
    }
}
