// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(VertxExtension.class)
class GatewayStreamsTest {

    /** A message that was stuck on a broken link must not end a newer subscription. */
    @ParameterizedTest
    @CsvSource({"7, 2, false", "7, 1, true", "6, 9, true"})
    void noSubscribers_countsOnlyIfNoLaterBatchHasArrived(long stream, long sent, boolean isOvertaken, Vertx vertx) {
        GatewayStreams streams = new GatewayStreams(0, new NodeBus(vertx, "leader"));
        for (int number = 0; number < 2; number++) {
            streams.acceptNext(new CommandBatch(0, "node.b", 7, number, List.of(), List.of(), null, 0));
        }
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");

        assertThat(streams.isOvertaken(new CommandBatch.NoSubscribers(0, "node.b", channel, stream, sent)))
                .isEqualTo(isOvertaken);
    }
}
