// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** A connection that was not read for a while is read again. */
class ConnectionBuffersTest implements ConnectionBuffers.Intake {

    private boolean isFull;
    private int reads;

    @Override
    public void onBytes(int count) {}

    @Override
    public long heldBytes() {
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
        ConnectionBuffers buffers =
                new ConnectionBuffers(channel, new BufferBudget(1 << 20, () -> 0), this, ConnectionGuard.NONE);
        channel.pipeline().addLast(buffers);
        isFull = true;
        buffers.update();
        reads = 0;

        channel.config().setAutoRead(true);
        assertThat(reads).isZero();
        isFull = false;
        buffers.update();

        assertThat(reads).isPositive();
    }
}
