// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.SessionTransfer;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.wire.ErrorCode;
import io.rtmlocks.wire.FrameWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which of the frames that were queued for a session, here or at its former gateway, follow the reply to its login. */
class FrameDeliveryTest {

    private static final SessionTransfer TRANSFER = new SessionTransfer("s", 2, "node.next", 0, 1);
    private static final String EVENT = FrameWriter.event(out -> out.text("event", "lock"));

    private final FrameDelivery delivery = new FrameDelivery();

    private static String refusal(long id) {
        return FrameWriter.failure(id, 1, Operation.ACQUIRE_LOCK, ErrorCode.OUTCOME_UNKNOWN, "overloaded", null);
    }

    private static String grant(long id) {
        return FrameWriter.success(id, 2, out -> out.text("lockName", "l"));
    }

    private List<String> framesWhilePending(Long... ids) {
        delivery.dropSupersededReplies(List.of(ids)::contains);
        return delivery.transferOut(TRANSFER, null, List.of()).queuedFrames();
    }

    @Test
    void refusalAtTheFormerGateway_isReplacedByTheEndOfTheWait() {
        FrameDelivery former = new FrameDelivery();
        List.of(refusal(1), refusal(10)).forEach(former::send);
        delivery.send(grant(10));
        delivery.continueAfter(former.transferOut(TRANSFER, null, List.of()));

        assertThat(framesWhilePending()).containsExactly(refusal(1), grant(10));
    }

    @Test
    void refusalOfAWaitThatGoesOn_isDropped() {
        List.of(refusal(1), refusal(10)).forEach(delivery::send);

        assertThat(framesWhilePending(1L)).containsExactly(refusal(10));
    }

    @Test
    void repeatedGrant_staysAheadOfTheEventsThatFollowedIt() {
        List.of(grant(1), EVENT, EVENT, grant(1)).forEach(delivery::send);

        assertThat(framesWhilePending()).containsExactly(grant(1), EVENT, EVENT);
    }
}
