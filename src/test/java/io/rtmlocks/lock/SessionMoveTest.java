// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A move to another node delays the expiry of a session's locks. Up to format 19, so does a move between the gateways of one node. */
class SessionMoveTest {
    @ParameterizedTest
    @CsvSource({"20, 1.node.a, 0", "20, 1.node.b, 1", "19, 1.node.a, 1"})
    void ownerMovesAndGoesOffline_locksHeldAfterTheTtl(int format, String gateway, int held) {
        LockTable table = new LockTable(TableLimits.STANDARD);
        table.raiseVersion(format);
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");
        Moment start = new Moment(0, 0);
        table.apply(1, start, new Command.SessionOnline("s", 1, "alice", "node.a"));
        table.apply(
                2, start, new Command.ClientRequest(new Caller("s", 1, 1), Requests.acquire(channel, "l", false, 10)));
        table.apply(3, start, new Command.SessionOnline("s", 2, "alice", gateway));
        table.apply(4, start, new Command.SessionOffline("s", 2, 0));

        table.apply(5, new Moment(11_000, 11_000), new Command.Tick());

        assertThat(table.counts().held()).isEqualTo(held);
    }
}
