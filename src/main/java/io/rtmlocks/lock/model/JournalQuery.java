// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a page of a channel's {@code Journal}: its events, or the holds of a period.
 *
 * @param lockName empty for all locks
 * @param period null to ask for events instead of holds
 * @param after null for the first page
 * @param limit the maximum number of events or holds on the page
 */
@Since(15)
public record JournalQuery(
        ChannelKey channel,
        String lockName,
        @Nullable Period period,
        @Nullable Cursor after,
        int limit) implements Request.OfJournal {

    @Override
    public Operation operation() {
        return Operation.GET_LOCK;
    }

    /** A period of time, which includes both its start and its end. */
    public record Period(long fromUtcMillis, long toUtcMillis) {}

    /**
     * Where a page ended.
     *
     * @param origin a hash of the channel and of when its recording began. It reveals a cursor from another channel, or from before the
     *     journal started over
     * @param seq the next page starts after the entry with this number
     * @param holdId the next page lists only those ongoing holds that have a higher id
     */
    public record Cursor(long origin, long seq, long holdId) {

        private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,16})-([0-9a-f]{1,15})-([0-9a-f]{1,15})");
        private static final int RADIX = 16;

        /** @return null unless the argument has the format of {@link #text} */
        public static @Nullable Cursor parse(String text) {
            Matcher parts = TEXT.matcher(text);
            return parts.matches()
                    ? new Cursor(
                            Long.parseUnsignedLong(parts.group(1), RADIX),
                            Long.parseLong(parts.group(2), RADIX),
                            Long.parseLong(parts.group(3), RADIX))
                    : null;
        }

        public String text() {
            return String.format(Locale.ROOT, "%x-%x-%x", origin, seq, holdId);
        }
    }
}
