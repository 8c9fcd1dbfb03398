// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link JournalQuery}.
 *
 * @param period the period of the query; null if the query asked for events
 * @param holds for a query of events, each hold as it was when it started or ended
 * @param cursor null unless the outcome is {@code FOUND}
 * @param hasMore whether there are more results, which can be read immediately
 * @param completeSinceUtcMillis the time since which the journal has the start and the end of every hold of the recorded locks
 * @param recordedUntilUtcMillis when the journal stopped recording the channel; 0 while it records
 */
@Since(15)
public record JournalPage(
        ChannelKey channel,
        JournalQuery.@Nullable Period period,
        Outcome outcome,
        List<Hold> holds,
        JournalQuery.@Nullable Cursor cursor,
        boolean hasMore,
        long completeSinceUtcMillis,
        @Since(22) long recordedUntilUtcMillis)
        implements Reply.OfJournal {

    public enum Outcome {
        FOUND,
        /** The journal does not record this channel or lock, and keeps no entries of it. */
        NO_JOURNAL,
        /** Entries after the cursor have been dropped. */
        CURSOR_EXPIRED,
        /** The cursor is from another channel, or the channel's journal has started over since the cursor was issued. */
        STARTED_OVER
    }

    public static JournalPage refused(JournalQuery query, Outcome outcome) {
        return new JournalPage(query.channel(), query.period(), outcome, List.of(), null, false, 0, 0);
    }

    @Override
    public void describeResult(FieldWriter out) {
        if (cursor == null) {
            out.text("cause", outcome.name());
            return;
        }
        if (period == null) {
            out.list("events", holds.stream().map(Hold::asEvent).toList());
        } else {
            out.list("holds", holds).flag("complete", covers(period));
        }
        out.text("cursor", cursor.text())
                .flag("hasMore", hasMore)
                .number("completeSince", completeSinceUtcMillis)
                .optionalNumber("recordedUntil", recordedUntilUtcMillis);
    }

    /** Whether the journal has every hold of the period. Once it has stopped, it lacks the holds that ended afterwards. */
    public boolean covers(JournalQuery.Period wanted) {
        return wanted.fromUtcMillis() >= completeSinceUtcMillis && recordedUntilUtcMillis == 0;
    }
}
