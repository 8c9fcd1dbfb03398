// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a restart without data nobody gets a lock while a client may trust a grant from before, whoever asks. */
class HeldGrantsTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final long HELD_UNTIL_MILLIS = 10_000;

    private final LockTable table = new LockTable(TableLimits.STANDARD);

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void takeOver_isGrantedFirstWhenGrantsBegin(long noticeSeconds) {
        table.pauseGrantsUntil(HELD_UNTIL_MILLIS);
        assertThat(acquire("waiter", true, null)).isEmpty();

        assertThat(acquire("chief", true, new Request.TakeOverTerms(noticeSeconds, "")))
                .isEmpty();
        assertThat(tick(HELD_UNTIL_MILLIS - 1)).isEmpty();
        assertThat(tick(HELD_UNTIL_MILLIS)).containsExactly("chief");
    }

    @Test
    void takeOverThatDoesNotWait_isRefused() {
        table.pauseGrantsUntil(HELD_UNTIL_MILLIS);

        assertThat(acquire("chief", false, new Request.TakeOverTerms(0, ""))).containsExactly("chief BUSY");
    }

    private List<String> acquire(String session, boolean retry, Request.TakeOverTerms takeOver) {
        apply(0, new Command.SessionOnline(session, 1, session, "g"));
        Caller caller = new Caller(session, 1, 1);
        return apply(
                0,
                new Command.ClientRequest(
                        caller,
                        new Request.AcquireLock(
                                CHANNEL,
                                "l",
                                List.of(),
                                GrantTerms.DEFAULT,
                                new Request.WaitTerms(retry, 0, false),
                                new Request.NewLock(true, 0, 0),
                                takeOver)));
    }

    private List<String> tick(long millis) {
        return apply(millis, new Command.Tick());
    }

    /** @return who gets a reply, and the cause of a refusal */
    private List<String> apply(long millis, Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(millis, millis), command).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(Effect.Replied.class::cast)
                .map(replied -> {
                    Rejection rejection = replied.stampedReply().reply().rejection();
                    return replied.sessionId()
                            + (rejection == null ? "" : " " + rejection.detail().cause());
                })
                .toList();
    }
}
