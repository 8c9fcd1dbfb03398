// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatorViewTest {

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final OperatorView view = new OperatorView(table);
    private long lastRequestId;
    private long utcMillis;

    private static ChannelKey channel(int number) {
        return new ChannelKey(ChannelType.MESSAGE, String.format(Locale.ROOT, "c%04d", number));
    }

    private void apply(Command command) {
        table.apply(table.lastIndex() + 1, new Moment(utcMillis, 0), command);
    }

    private void request(Request request) {
        apply(new Command.ClientRequest(new Caller("s", 1, ++lastRequestId), request));
    }

    private Reply replyTo(Request request) {
        Command command = new Command.ClientRequest(new Caller("s", 1, ++lastRequestId), request);
        return table.apply(table.lastIndex() + 1, new Moment(utcMillis, 0), command).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }

    private void set(ChannelKey channel, String lockName, boolean isModerated) {
        request(new Request.SetLock(channel, lockName, 0, true, false, 0, 0, 0, false, isModerated ? 1 : 0));
    }

    private static Selection unusedSince(long utcMillis) {
        return new Selection(Selection.ALL.names(), utcMillis, 0, "");
    }

    private List<String> locksUnusedSince(long time) {
        return view.walk().locks(unusedSince(time), null).entries().stream()
                .map(entry -> entry.position().lockName())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"set", "owned", "released", "awaited", "cancelled"})
    void lockThatIsUsedAfterItWasFound_isNeitherFoundAgainNorRemoved(String use) {
        utcMillis = 1_000;
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        boolean isWait = use.equals("awaited") || use.equals("cancelled");
        set(channel(1), "used", isWait);
        set(channel(1), "idle", false);
        assertThat(locksUnusedSince(999)).isEmpty();
        assertThat(locksUnusedSince(1_000)).containsExactly("used", "idle");

        utcMillis = 2_000;
        if (use.equals("set")) {
            set(channel(1), "used", false);
        } else {
            request(Requests.acquire(channel(1), "used", true, 0));
        }
        if (use.equals("released")) {
            request(Requests.release(channel(1), "used"));
        } else if (use.equals("cancelled")) {
            request(new Request.CancelAcquire(channel(1), "used", 0));
        }

        assertThat(locksUnusedSince(1_000)).containsExactly("idle");
        assertThat(replyTo(new Request.RemoveLock(channel(1), "used", false, 0, 1_000))
                        .rejection())
                .isNotNull();
        assertThat(replyTo(new Request.RemoveLock(channel(1), "idle", false, 0, 1_000)))
                .isInstanceOf(Reply.Removed.class);
    }

    @Test
    void unknownLastUse_isNotOld() {
        utcMillis = 1_000;
        apply(new Command.VersionRaised(FormatVersion.LAST_USE - 1));
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        set(channel(1), "l", false);

        assertThat(view.walk().locks(Selection.ALL, null).entries()).hasSize(1);
        assertThat(locksUnusedSince(Long.MAX_VALUE)).isEmpty();
        assertThat(view.walk().channels(unusedSince(Long.MAX_VALUE), null).entries())
                .isEmpty();
    }

    @Test
    void walk_continuesWhereItStopped_orBeginsAgainIfThatChannelHasGone() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        for (int i = 0; i < 1_500; i++) {
            set(channel(i), "l", false);
        }

        TableWalk.Step first = view.walk().channels(Selection.ALL, null);
        assertThat(first.entries()).hasSize(1_000);
        assertThat(first.next()).isEqualTo(channel(1_000));
        assertThat(first.limit(7).next()).isEqualTo(channel(7));
        TableWalk.Step second = view.walk().channels(Selection.ALL, first.next());
        assertThat(second.entries()).hasSize(500);
        assertThat(second.next()).isNull();

        request(new Request.RemoveChannel(channel(1_000), 0));
        assertThat(view.walk().channels(Selection.ALL, first.next()).next()).isEqualTo(channel(1_001));
    }

    @Test
    void largeTable_isListedInSlicesWhileItChanges() {
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        for (int i = 3_000; i > 0; i--) {
            request(Requests.acquire(channel(i), "l"));
            request(Requests.release(channel(i), "l"));
        }
        OperatorView.Listing listing =
                view.locks(new OperatorView.ListQuery(null, "", false, false, Selection.ALL, null, 2));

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
