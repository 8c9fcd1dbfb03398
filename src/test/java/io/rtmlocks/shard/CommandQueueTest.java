// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.RequestFrame;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which requests a leader takes when its log has room for two commands. */
class CommandQueueTest implements ShardLog {

    private static final CommandBatch BATCH = new CommandBatch(0, "g", 1, 0, List.of(), List.of(), null, 0);

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final CommandQueue queue = new CommandQueue(table, this, () -> 0);
    private long lastId;

    @BeforeEach
    void fillTable() throws BadFrameException {
        append("", new Command.VersionRaised(FormatVersion.CURRENT));
        List.of("owner", "waiter", "stranger").forEach(id -> append("g", new Command.SessionOnline(id, 1, id, "g")));
        append("g", request("owner", "acquireLock", true));
        append("g", request("waiter", "acquireLock", true));
    }

    @ParameterizedTest
    @CsvSource({
        "stranger, acquireLock, true",
        "stranger, setLock, true",
        "stranger, getLock, true",
        "stranger, cancelAcquire, false",
        "stranger, releaseLock, false",
        "stranger, revokeLock, false",
        "owner, acquireLock, false",
        "owner, getLock, false",
        "waiter, askForLock, false"
    })
    void fullBacklog_refusesOnlyNewWork(String session, String op, boolean isRefused) throws BadFrameException {
        Command.ClientRequest request = request(session, op, false);
        queue.add(BATCH, new Command.Tick());
        assertThat(queue.refusalOf(request)).isNull();

        queue.add(BATCH, new Command.Tick());

        assertThat(queue.refusalOf(request)).isEqualTo(isRefused ? new Effect.NotAccepted(request, true, false) : null);
    }

    @Test
    void fullBacklog_takesTheRetryOfAnAppliedRequest() throws BadFrameException {
        Command.ClientRequest request = request("stranger", "setLock", false);
        append("g", request);
        queue.add(BATCH, new Command.Tick());
        queue.add(BATCH, new Command.Tick());

        assertThat(queue.refusalOf(request)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "stranger, acquireLock, false, true",
        "owner, getLock, false, true",
        "stranger, acquireLock, true, false",
        "owner, acquireLock, false, false",
        "owner, releaseLock, false, false"
    })
    void timedOutRequest_isDroppedUnlessItWaitsOrKeepsOrFrees(
            String session, String op, boolean waits, boolean isDropped) throws BadFrameException {
        CommandQueue.Entry entry = new CommandQueue.Entry(BATCH, request(session, op, waits), 0);

        assertThat(queue.isAbandoned(entry, Times.REPLY_MILLIS - 1)).isFalse();
        assertThat(queue.isAbandoned(entry, Times.REPLY_MILLIS)).isEqualTo(isDropped);
    }

    private Command.ClientRequest request(String session, String op, boolean waits) throws BadFrameException {
        JsonObject frame = JsonObject.of(
                "id",
                ++lastId,
                "op",
                op,
                "channel",
                "c",
                "lockName",
                "l",
                "create",
                true,
                "retry",
                waits,
                "owner",
                "owner");
        Request request = RequestFrame.read(frame.encode()).toRequest();
        return new Command.ClientRequest(new Caller(session, 1, lastId), request);
    }

    @Override
    public AppendResult append(String gateway, Command command) {
        table.apply(table.lastIndex() + 1, new Moment(1, 1), command);
        return AppendResult.ACCEPTED;
    }

    @Override
    public int room() {
        return 2;
    }

    @Override
    public void start() {}

    @Override
    public boolean isLeader() {
        return true;
    }
}
