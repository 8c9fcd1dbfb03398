// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.rtmlocks.gateway.budget.BufferBudget.Allocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BufferBudgetTest {

    private final List<String> evicted = new ArrayList<>();
    private long nowMillis;
    private final BufferBudget budget = new BufferBudget(1_000, () -> nowMillis);

    private Allocation hold(String name, boolean isLoggedIn, int bytes) {
        Allocation allocation = budget.newAllocation(() -> evicted.add(name));
        allocation.setLoggedIn(isLoggedIn);
        allocation.hold(BufferBudget.FREE_BYTES + bytes);
        return allocation;
    }

    @Test
    void tightBudget_stopsReadingFromThoseThatHoldSomething_untilThereIsRoom() {
        Allocation idle = hold("idle", false, 0);
        Allocation small = hold("small", true, 50);
        Allocation large = hold("large", true, 700);
        assertThat(List.of(idle, small, large)).allMatch(Allocation::mayRead);
        large.hold(BufferBudget.FREE_BYTES + 701);
        assertThat(List.of(idle, small, large)).filteredOn(Allocation::mayRead).containsExactly(idle);
        large.hold(0);
        assertThat(List.of(idle, small, large)).allMatch(Allocation::mayRead);
        assertThat(evicted).isEmpty();
    }

    @Test
    void budgetThatStaysTight_closesTheLargest() {
        Allocation small = hold("small", true, 300);
        hold("large", true, 500);
        nowMillis += 499;
        small.hold(BufferBudget.FREE_BYTES + 300);
        assertThat(evicted).isEmpty();
        nowMillis++;
        small.hold(BufferBudget.FREE_BYTES + 300);
        assertThat(evicted).containsExactly("large");
        assertThat(small.mayRead()).isTrue();
    }

    @Test
    void usedUpBudget_closesThoseWithoutALoginFirst() {
        hold("user", true, 400);
        hold("small", false, 50);
        hold("medium", false, 200);
        hold("large", false, 351);
        assertThat(evicted).containsExactly("large", "medium");
        assertThat(budget.usedBytes()).isEqualTo(450);
    }

    /** Otherwise one snapshot for a crowd would use up the budget. */
    @Test
    void bufferThatManyConnectionsSend_countsOnce() {
        ByteBuf snapshot = ByteBufAllocator.DEFAULT.directBuffer(400_000).writeZero(400_000);
        List<ByteBuf> writes =
                Stream.generate(snapshot::retainedDuplicate).limit(100).toList();
        snapshot.release();
        assertThat(writes.stream().mapToInt(ConnectionBuffers::shareOf).sum()).isEqualTo(400_000);
        writes.subList(1, 100).forEach(ByteBuf::release);
        assertThat(ConnectionBuffers.shareOf(writes.get(0))).isEqualTo(400_000);
        writes.get(0).release();
    }

    @Test
    void randomUse_staysWithinTheBudget_andLeavesNothing() {
        Random random = new Random(1);
        List<Allocation> allocations = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            allocations.add(hold("h" + i, random.nextBoolean(), random.nextInt(300)));
            allocations
                    .get(random.nextInt(allocations.size()))
                    .hold(BufferBudget.FREE_BYTES + random.nextInt(900) - 300);
            nowMillis += random.nextInt(200);
            assertThat(budget.usedBytes()).isBetween(0L, 1_000L);
        }
        allocations.forEach(Allocation::close);
        assertThat(budget.usedBytes()).isZero();
        assertThat(evicted).isNotEmpty().doesNotHaveDuplicates();
    }
}
