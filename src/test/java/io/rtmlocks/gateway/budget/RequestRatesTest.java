// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.config.Config;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.RequestFrame;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rate limits of a session with their defaults, while no time passes. */
class RequestRatesTest {

    private final RequestRates rates = new RequestRates(Config.of(Map.of()).limits(), () -> 0);

    @Test
    void listThatIsRefusedAsTooLong_leavesRoomForAShorterOne() throws BadFrameException {
        String names = IntStream.range(0, 5_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
        String text = "{'id':1,'op':'acquireLock','channel':'c','lockNames':[" + names + "]}";
        RequestFrame frame = RequestFrame.read(text.replace('\'', '"'));
        assertThat(rates.draw(frame.operation(), frame.lockCount())).isZero();
        assertThatThrownBy(frame::toRequest).hasMessageEndingWith("but has 5000");

        assertThat(rates.draw(Operation.ACQUIRE_LOCK, 100)).isZero();
    }
}
