// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.SessionTakeover;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.FrameWriter;
import org.junit.jupiter.api.Test;

/** What a session's next gateway does with the frames that were queued at the former one. */
class FrameDeliveryTest {

    private static final SessionTakeover TAKEOVER = new SessionTakeover("s", 2, "node.next", 0, 1);

    @Test
    void waitThatTheFormerGatewayHasAnswered_getsNoSecondReply() {
        String unknown =
                FrameWriter.failure(10, 1, Operation.ACQUIRE_LOCK, ErrorCode.OUTCOME_UNKNOWN, "overloaded", null);
        FrameDelivery former = new FrameDelivery();
        former.send(unknown);
        FrameDelivery next = new FrameDelivery();
        next.continueAfter(former.handOver(TAKEOVER, null));

        next.sendUnlessQueued(10, "the shard's reply to 10");
        next.sendUnlessQueued(1, "the shard's reply to 1");

        assertThat(next.handOver(TAKEOVER, null).queuedFrames()).containsExactly(unknown, "the shard's reply to 1");
    }
}
