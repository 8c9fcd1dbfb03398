// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a connection that is not read for a while. */
class ConnectionBuffersTest implements ConnectionBuffers.Intake {

    private final BufferBudget budget = new BufferBudget(1 << 20, () -> 0);
    private boolean isFull;
    private int reads;
    private long decodedBytes;

    @Override
    public void onBytes(int count) {
        decodedBytes += count;
    }

    @Override
    public long bufferedBytes() {
        return 0;
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Test
    void vertxResumesWhileReadingIsStopped_readingStartsWhenTheStopEnds() {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {
                reads++;
            }
        });
        ConnectionBuffers buffers = install(channel);
        isFull = true;
        buffers.update();
        reads = 0;

        channel.config().setAutoRead(true);
        assertThat(reads).isZero();
        isFull = false;
        buffers.update();

        assertThat(reads).isPositive();
    }

    @Test
    void clientHangsUpWhileReadingIsStopped_littleOfItsBacklogIsDecoded() {
        EmbeddedChannel channel = new EmbeddedChannel();
        install(channel);
        isFull = true;

        readInOneTurn(channel, 1_000);

        assertThat(decodedBytes).isBetween(16_000L, 100_000L);
        assertThat(channel.isActive()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeReadThatWaitsForItsTurn_isDecodedAfterAHangUp_butNotAfterAReset(boolean isReset) {
        EmbeddedChannel channel = new EmbeddedChannel();
        ConnectionGuard busy = new ConnectionGuard() {
            @Override
            public void decodeInTurn(Runnable decoding) {}
        };
        channel.pipeline().addLast(new ConnectionBuffers(channel, new BufferBudget(1 << 20, () -> 0), this, busy));

        channel.writeInbound(Unpooled.wrappedBuffer(new byte[3_000]));
        assertThat(decodedBytes).isZero();
        assertThat(channel.config().isAutoRead()).isFalse();
        if (isReset) {
            channel.pipeline().fireExceptionCaught(new IOException("reset"));
        }
        channel.pipeline().fireChannelInactive();

        assertThat(decodedBytes).isEqualTo(isReset ? 0 : 3_000);
    }

    @Test
    void clientHangsUpWhileItIsRead_allOfItsBacklogIsDecoded() {
        EmbeddedChannel channel = new EmbeddedChannel();
        install(channel);

        readInOneTurn(channel, 1_000);

        assertThat(decodedBytes).isEqualTo(1_000_000);
    }

    @Test
    void singleReadsWhileReadingIsStopped_neverCloseTheConnection() {
        EmbeddedChannel channel = new EmbeddedChannel();
        install(channel);
        isFull = true;

        for (int i = 0; i < 100; i++) {
            readInOneTurn(channel, 4);
        }

        assertThat(decodedBytes).isEqualTo(400_000);
        assertThat(channel.isActive()).isTrue();
    }

    @Test
    void evictedConnectionsStillHoldTheWholeBudget_onlyThoseWithALoginAreDecoded() {
        EmbeddedChannel stranger = new EmbeddedChannel();
        EmbeddedChannel user = new EmbeddedChannel();
        EmbeddedChannel later = new EmbeddedChannel();
        install(stranger);
        install(user).setLoggedIn(true);
        install(later);
        BufferBudget.Allocation evicted = budget.newAllocation(() -> {});
        evicted.hold(2 << 20);

        readInOneTurn(stranger, 1);
        readInOneTurn(user, 2);
        evicted.close();
        readInOneTurn(later, 4);

        assertThat(decodedBytes).isEqualTo(6_000);
        assertThat(stranger.isActive()).isFalse();
    }

    private ConnectionBuffers install(EmbeddedChannel channel) {
        ConnectionBuffers buffers = new ConnectionBuffers(channel, budget, this, ConnectionGuard.NONE);
        channel.pipeline().addLast(buffers);
        return buffers;
    }

    private static void readInOneTurn(EmbeddedChannel channel, int kilobytes) {
        for (int i = 0; i < kilobytes; i++) {
            channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[1_000]));
        }
        channel.pipeline().fireChannelReadComplete();
    }
}
