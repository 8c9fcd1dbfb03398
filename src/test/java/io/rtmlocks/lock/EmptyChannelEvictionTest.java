// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import org.junit.jupiter.api.Test;

/** A table evicts empty channels, and their event numbers and tokens never repeat. */
class EmptyChannelEvictionTest {

    private static final int CHANNELS = 25_000;
    private static final Moment NOW = new Moment(1_800_000_000_000L, 1);

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private long index;
    private long lastRequestId;
    private long lastSeq;
    private long lastToken;

    private void apply(Command command) {
        for (Effect effect : table.apply(++index, NOW, command)) {
            if (effect instanceof Effect.LockEventPublished published) {
                lastSeq = published.event().seq();
                lastToken = published.event().fencingToken();
            }
        }
    }

    private Caller nextCaller() {
        return new Caller("s", 1, ++lastRequestId);
    }

    private void acquire(ChannelKey channel) {
        apply(new Command.ClientRequest(nextCaller(), Requests.acquire(channel, "lock")));
    }

    private void acquireAndRemove(ChannelKey channel) {
        acquire(channel);
        apply(new Command.ClientRequest(nextCaller(), new Request.RemoveLock(channel, "lock", false, 0, 0)));
    }

    private static ChannelKey channel(int number) {
        return new ChannelKey(ChannelType.MESSAGE, "c" + number);
    }

    @Test
    void emptyChannelsOverLimit_areEvictedAndSeqAndTokenKeepIncreasing() {
        apply(new Command.SessionOnline("s", 1, "alice", "g"));
        acquire(channel(0));
        acquireAndRemove(channel(1));
        long seqBefore = lastSeq;
        long tokenBefore = lastToken;
        for (int i = 2; i <= CHANNELS; i++) {
            acquireAndRemove(channel(i));
        }

        assertThat(table.counts().channels()).isEqualTo(1);
        assertThat(table.snapshot().channels()).hasSize(1 + TableLimits.STANDARD.emptyChannelsMax());
        acquire(channel(1));
        assertThat(lastSeq).isGreaterThan(seqBefore);
        assertThat(lastToken).isGreaterThan(tokenBefore);
    }
}
