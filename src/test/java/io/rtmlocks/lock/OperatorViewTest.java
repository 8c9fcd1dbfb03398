// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class OperatorViewTest {

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private long lastRequestId;

    private static ChannelKey channel(int number) {
        return new ChannelKey(ChannelType.MESSAGE, String.format(Locale.ROOT, "c%04d", number));
    }

    private void apply(Command command) {
        table.apply(table.lastIndex() + 1, new Moment(0, 0), command);
    }

    private void request(Request request) {
        apply(new Command.ClientRequest(new Caller("s", 1, ++lastRequestId), request));
    }

    @Test
    void largeTable_isListedInSlicesWhileItChanges() {
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        for (int i = 3_000; i > 0; i--) {
            request(Requests.acquire(channel(i), "l"));
            request(Requests.release(channel(i), "l"));
        }
        OperatorView.Listing listing =
                new OperatorView(table).locks(new OperatorView.ListQuery(null, "", false, false, null, 2));

        assertThat(listing.searchSlice()).isFalse();
        request(new Request.RemoveLock(channel(2_000), "l", false));
        request(new Request.RemoveLock(channel(1), "l", false));
        assertThat(listing.searchSlice()).isFalse();
        assertThat(listing.searchSlice()).isTrue();

        assertThat(listing.entries())
                .map(entry -> ((OperatorView.LockSummary) entry).channel())
                .containsExactly(channel(2), channel(3));
    }
}
