// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static io.rtmlocks.lock.TableFiller.channel;
import static io.rtmlocks.lock.TableFiller.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateQuota;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a table remembers of calls, and what it gives up when the room for that is short. */
class CallRecordsTest {

    private static final Request WRITE = write("c", 1, "v");
    private static final Request REFUSED = new Request.RemoveLock(channel("c"), "none", false);

    private final TableFiller filler = new TableFiller();
    private final CallRecords records = filler.table.callRecords();

    private void limitRecordsTo(long bytes) {
        long none = Long.MAX_VALUE;
        filler.apply(new Command.QuotaChanged(new StateQuota(none, none, List.of(), none, none, none, bytes)));
    }

    private boolean isRemembered(String key) {
        return records.get(key, filler.table.lastMonotonicMillis) != null;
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

    @Test
    void flood_shortensOnlyTheKeysOfItsOwnUser() {
        limitRecordsTo(20_000);
        filler.call("shop", "order", WRITE);
        for (int i = 0; i < 200; i++) {
            filler.advance(1_000);
            filler.call("mallory", "flood" + i, WRITE);
        }

        assertThat(isRemembered("order")).isTrue();
        assertThat(isRemembered("flood100")).isFalse();
        assertThat(isRemembered("flood190")).isTrue();
        assertThat(records.bytes()).isBetween(19_000L, 20_000L);
        assertThat(records.counts(200_000).keptMillis()).isBetween(20_000L, 60_000L);
        assertThat(records.counts(600_000).keptMillis()).isEqualTo(Call.WITH_KEY_MILLIS);
    }

    @Test
    void noRoomAtAll_anEffectIsRememberedWhileAGatewayMayRepeatIt() {
        limitRecordsTo(1);
        filler.call("shop", "write", WRITE);
        filler.call("shop", "refused", REFUSED);
        assertThat(isRemembered("refused")).isFalse();

        filler.advance(Call.WITHOUT_KEY_MILLIS - 1);
        filler.apply(new Command.Tick());
        assertThat(isRemembered("write")).isTrue();

        filler.advance(1_000);
        assertThat(isRemembered("write")).isFalse();
    }
}
