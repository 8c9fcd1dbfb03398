// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Reply;
import java.util.HashMap;
import java.util.Map;

/**
 * The lock events of a channel are numbered without gaps, and every view of the channel has the last number
 * (protocol/events.md). A channel without locks may be evicted; its numbers may be higher then, never lower.
 */
final class SeqWithoutGaps implements Invariant {

    private final Map<ChannelKey, Long> lastSeqs = new HashMap<>();
    private final Map<ChannelKey, Integer> locks = new HashMap<>();

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.LockEventPublished published) {
            ChannelKey channel = published.event().channel();
            expect(channel, lastSeq(channel) + 1, published.event().seq());
            lastSeqs.put(channel, published.event().seq());
            locks.merge(channel, lockCountChange(published.event().type()), Integer::sum);
        } else if (effect instanceof Effect.SubscriptionStarted snapshot) {
            expect(snapshot.channel(), lastSeq(snapshot.channel()), snapshot.seq());
        } else if (effect instanceof Effect.ChannelRead read) {
            beforeEffect(read.snapshot(), applied, observed);
        } else if (effect instanceof Effect.Replied replied
                && replied.stampedReply().reply() instanceof Reply.Subscribed subscribed) {
            expect(subscribed.channel(), lastSeq(subscribed.channel()), subscribed.seq());
        } else if (effect instanceof Effect.Replied replied
                && replied.stampedReply().reply() instanceof Reply.LockList locks) {
            expect(locks.channel(), lastSeq(locks.channel()), locks.seq());
        }
    }

    private static int lockCountChange(LockEvent.Type type) {
        return switch (type) {
            case SET -> 1;
            case REMOVED -> -1;
            default -> 0;
        };
    }

    private long lastSeq(ChannelKey channel) {
        return lastSeqs.getOrDefault(channel, 0L);
    }

    private void expect(ChannelKey channel, long expected, long seq) {
        boolean mayBeHigher = locks.getOrDefault(channel, 0) == 0;
        if (mayBeHigher ? seq < expected : seq != expected) {
            fail("%s: seq %d where %d comes", channel, seq, expected);
        }
    }
}
