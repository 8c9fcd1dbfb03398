// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateQuota;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A table never executes a request that it skips, because the request would throw again. */
class SkippedRequestTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final Moment NOW = new Moment(1_800_000_000_000L, 1);
    private static final long ROOM = 1L << 30;

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private long index;

    private void apply(Command command) {
        table.apply(++index, NOW, command);
    }

    private static Command request(long id, Request request) {
        return new Command.ClientRequest(new Caller("s", 1, id), request);
    }

    @Test
    void skippedRequestWithAnIdAmongDroppedReplies_isNotExecuted() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("s", 1, "alice", "g"));
        apply(request(1, Requests.acquire(CHANNEL, "l")));
        for (long id = 3; id < 30; id++) {
            apply(request(id, Requests.release(CHANNEL, "other")));
        }
        apply(new Command.QuotaChanged(new StateQuota(ROOM, ROOM, List.of(), 0, ROOM, 0, 0, 0, 0)));
        Request release = new Request.ReleaseLock(CHANNEL, "l", 0, List.of(), "", false, 1);

        List<Effect> effects = table.skip(++index, NOW, request(2, release));

        assertThat(table.counts().held()).isEqualTo(1);
        assertThat(effects).hasSize(1);
        Effect.Replied replied = (Effect.Replied) effects.get(0);
        assertThat(replied.stampedReply().reply().rejection()).isEqualTo(Rejection.internalError(true));
    }
}
