// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeFeedsTest {
    private long budget = 100;
    private final NodeFeeds feeds = new NodeFeeds(() -> budget);

    @Test
    void copies_shareOneBudget_andAreGivenUpWhenItShrinks() {
        assertThat(feeds.reserveCopy(60)).isTrue();
        assertThat(feeds.reserveCopy(41)).isFalse();
        assertThat(feeds.reserveCopy(40)).isTrue();

        budget = 50;
        assertThat(feeds.reserveCopy(0)).isFalse();
        feeds.releaseCopy(60);
        assertThat(feeds.reserveCopy(10)).isTrue();
    }
}
