// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cluster.MemberReport.Changes;
import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Whatever happens to the reports, a member comes to know the status of the other one's shards, and never goes back to an older one. */
class StatusExchangeTest {

    private static final int SHARDS = 5;
    private static final Member SENDER = new Member("a", "first");
    private static final Member RECEIVER = new Member("b", "first");
    private static final List<Member> BOTH = List.of(SENDER, RECEIVER);

    private final StatusExchange sender = new StatusExchange();
    private final StatusExchange receiver = new StatusExchange();
    private final List<ShardStatus> statuses = new ArrayList<>(Collections.nCopies(SHARDS, ShardStatus.NONE));
    private final Map<Integer, ShardStatus> known = new TreeMap<>();

    StatusExchangeTest() {
        sender.onMembers(BOTH);
        receiver.onMembers(BOTH);
    }

    private void deliver(Changes changes) throws BadMessageException {
        Objects.requireNonNullElse(receiver.onChanges(SENDER, changes), Map.<Integer, ShardStatus>of())
                .forEach((shard, status) -> {
                    assertThat(status.term())
                            .isGreaterThanOrEqualTo(
                                    known.getOrDefault(shard, status).term());
                    known.put(shard, status);
                });
    }

    private void acknowledge() throws BadMessageException {
        sender.onChanges(RECEIVER, receiver.changesFor(SENDER, List.of()));
    }

    private void receiverForgetsSender() {
        receiver.onMembers(List.of(RECEIVER));
        receiver.onMembers(BOTH);
        known.clear();
    }

    @Test
    void reportsLostRepeatedAndReordered_oneRoundTripRepairsAll() throws BadMessageException {
        SplittableRandom random = new SplittableRandom(1);
        List<Changes> sent = new ArrayList<>(List.of(sender.changesFor(RECEIVER, statuses)));
        for (int step = 1; step <= 5_000; step++) {
            ShardBootstrap bootstrap = new ShardBootstrap("id" + random.nextInt(2), BOTH);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> statuses.set(random.nextInt(SHARDS), new ShardStatus(bootstrap, true, step, null));
                case 3, 4, 5 -> sent.add(sender.changesFor(RECEIVER, statuses));
                case 6, 7, 8 -> deliver(sent.get(sent.size() - 1 - random.nextInt(Math.min(4, sent.size()))));
                case 9 -> receiverForgetsSender();
                default -> acknowledge();
            }
            if (step % 50 == 0) {
                acknowledge();
                deliver(sender.changesFor(RECEIVER, statuses));
                assertThat(known.values()).containsExactlyElementsOf(statuses);
            }
        }
    }

    @Test
    void silentReceiver_getsEverythingAgain() throws BadMessageException {
        deliver(sender.changesFor(RECEIVER, statuses));
        acknowledge();
        assertThat(sender.changesFor(RECEIVER, statuses).shards()).isEmpty();
        receiverForgetsSender();

        for (int i = 0; i < 10; i++) {
            deliver(sender.changesFor(RECEIVER, statuses));
        }

        assertThat(known).hasSize(SHARDS);
    }
}
