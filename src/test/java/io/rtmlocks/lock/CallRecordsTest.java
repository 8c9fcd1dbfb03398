// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static io.rtmlocks.lock.TableFiller.channel;
import static io.rtmlocks.lock.TableFiller.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateQuota;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a table remembers of calls, and what it refuses when the room for that is short. */
class CallRecordsTest {

    private static final Request WRITE = write("c", 1, "v");
    private static final Request REFUSED = new Request.RemoveLock(channel("c"), "none", false, 0, 0);

    private final TableFiller filler = new TableFiller();
    private final CallRecords records = filler.table.callRecords();
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));

    private void limitRecordsTo(long bytes) {
        long none = Long.MAX_VALUE;
        filler.apply(new Command.QuotaChanged(new StateQuota(none, none, List.of(), none, none, none, bytes, 0, 0)));
    }

    @Test
    void finishedCalls_takeNothingOfTheStateBudget_andAnIdleTableDropsThem() {
        IntStream.range(0, 5_000).forEach(i -> filler.call("shop", "key" + i, REFUSED));

        assertThat(filler.table.ledger().bytes()).isZero();
        assertThat(records.size()).isEqualTo(5_000);

        filler.advance(Call.WITH_KEY_MILLIS + 5_000);
        assertThat(records.bytes()).isZero();
        assertThat(filler.table.nextTickMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void largeWrite_takesNoMoreRoomThanASmallOne_andItsRetryGetsTheSameReply() {
        filler.call("shop", "small", WRITE);
        long bytes = records.bytes();
        Reply first = filler.call("shop", "large", write("c", 400, "v"));

        assertThat(records.bytes() - bytes).isLessThanOrEqualTo(bytes);
        assertThat(filler.call("shop", "large", write("c", 400, "v"))).isEqualTo(first);
    }

    /** Sends writes with new keys until one is refused, and returns how many were accepted. */
    private int flood(String userId) {
        int count = 0;
        while (filler.call(userId, userId + count, WRITE).rejection() == null) {
            count++;
        }
        return count;
    }

    private Reply call(String sender, String request) {
        return filler.apply(commands.command(sender, new ScriptLine("call " + request))).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void flood_isRefused_andEveryRetryGetsItsFirstReply() {
        limitRecordsTo(20_000);
        Reply first = filler.call("mallory", "first", WRITE);

        int accepted = flood("mallory");
        filler.advance(Call.WITH_KEY_MILLIS - 1);

        assertThat(records.bytes()).isBetween(20_000L, 21_000L);
        assertThat(filler.call("mallory", "first", WRITE)).isEqualTo(first);
        assertThat(filler.call("mallory", "mallory" + accepted, WRITE).rejection())
                .isEqualTo(Rejection.keysFull());
        assertThat(filler.call("shop", "order", WRITE).rejection()).isNull();
        filler.advance(1_000);
        assertThat(filler.call("mallory", "mallory" + accepted, WRITE).rejection())
                .isNull();
    }

    @Test
    void secondFlood_getsAnEighthOfTheFirst() {
        limitRecordsTo(80_000);

        int first = flood("mallory");

        assertThat(flood("malcolm")).isBetween(first / 8, first / 8 + 1);
    }

    @Test
    void fullTable_refusesTheKeysOfEverybody() {
        limitRecordsTo(20_000);
        flood("mallory");
        long none = Long.MAX_VALUE;

        filler.apply(new Command.QuotaChanged(new StateQuota(0, none, List.of(), none, none, none, 20_000, 0, 0)));

        assertThat(filler.call("shop", "order", WRITE).rejection()).isEqualTo(Rejection.keysFull());
    }

    @Test
    void floodOfExtensions_isNeverRefused_andTakesBoundedMemory() {
        call("shop/0", "lease A create seconds=900");
        limitRecordsTo(20_000);

        for (int i = 1; i < 250; i++) {
            filler.advance(1_000);
            assertThat(call("shop/" + i, "extendLease shop/0.1 seconds=900")).isInstanceOf(Lease.View.class);
        }

        assertThat(records.bytes()).isBetween(22_500L, 27_000L);
    }

    @Test
    void leasesWithoutKeys_leaveRoomForKeys() {
        limitRecordsTo(20_000);

        for (int i = 0; i < 200; i += 2) {
            filler.advance(2_000);
            assertThat(call("shop/" + i, "lease A create seconds=1 noKey")).isInstanceOf(Lease.View.class);
        }

        assertThat(filler.call("shop", "order", WRITE).rejection()).isNull();
    }

    /** Replicas of the previous release evict keys, and all replicas must have the same state. */
    @Test
    void tableOfThePreviousFormat_evictsKeysInstead() {
        LockTable table = new LockTable(TableLimits.STANDARD);
        table.raiseVersion(FormatVersion.RETRIES_ONCE - 1);
        long none = Long.MAX_VALUE;
        table.apply(
                1,
                new Moment(0, 0),
                new Command.QuotaChanged(new StateQuota(none, none, List.of(), none, none, none, 1, 0, 0)));
        Call call = new Call("shop", "g", Call.WITH_KEY_MILLIS, 0);

        table.apply(2, new Moment(0, 0), new Command.ClientRequest(new Caller("one", 1, 1), WRITE, call));
        table.apply(3, new Moment(0, 0), new Command.ClientRequest(new Caller("two", 1, 1), WRITE, call));
        assertThat(table.callRecords().size()).isEqualTo(2);

        assertThat(table.nextTickMillis()).isEqualTo(Call.WITHOUT_KEY_MILLIS);
        table.apply(4, new Moment(0, Call.WITHOUT_KEY_MILLIS), new Command.Tick());
        assertThat(table.callRecords().size()).isZero();
    }
}
