// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The clock and event loop of the in-memory service. */
class TestClockTest {
    private final TestClock clock = new TestClock();

    @Test
    void taskThatThrows_failsItsCaller_andTheOtherTasksStillRun() {
        List<String> ran = new ArrayList<>();
        Runnable failing = () -> {
            clock.execute(() -> ran.add("queued"));
            throw new IllegalStateException("planted");
        };

        assertThatThrownBy(() -> clock.execute(failing)).hasMessage("planted");
        clock.execute(() -> ran.add("later"));

        assertThat(ran).containsExactly("queued", "later");
    }

    @Test
    void time_neverGoesBack() {
        clock.advance(5_000);
        clock.advance(-1_000);

        assertThat(clock.nowMillis()).isEqualTo(5_000);
    }
}
