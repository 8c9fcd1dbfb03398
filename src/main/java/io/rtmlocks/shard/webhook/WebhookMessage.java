// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.webhook;

import io.rtmlocks.lock.journal.JournalEntry;
import io.rtmlocks.lock.journal.WebhookBacklog;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.wire.FrameWriter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The content of a request to a receiver.
 *
 * @param id the same in every attempt and under every leader. It contains a time, so a shard that starts over reuses no id
 * @param body JSON
 */
public record WebhookMessage(String id, String body) {

    private static final Pattern ENTRY_ID = Pattern.compile("msg_([0-9]{1,9})_[0-9]{1,18}_([0-9]{1,18})");

    /** The shard and the journal entry that an event's id refers to. */
    public record Place(int shard, long seq) {

        /** @return null if the text is not an event id */
        public static @Nullable Place of(String id) {
            Matcher parts = ENTRY_ID.matcher(id);
            return parts.matches() ? new Place(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2))) : null;
        }
    }

    public static String idOf(int shard, JournalEntry entry) {
        return "msg_" + shard + '_' + entry.utcMillis() + '_' + entry.seq();
    }

    static WebhookMessage of(int shard, JournalEntry entry) {
        return new WebhookMessage(
                idOf(shard, entry), FrameWriter.event(entry.hold().asEvent()));
    }

    /** Creates a batch. Its events keep their individual ids, and its own id is derived from the first and the last event. */
    static WebhookMessage ofBatch(int shard, List<JournalEntry> entries) {
        List<Described> events = entries.stream()
                .<Described>map(entry -> out ->
                        out.text("id", idOf(shard, entry)).fieldsOf(entry.hold().asEvent()))
                .toList();
        JournalEntry last = entries.getLast();
        return new WebhookMessage(
                "batch_" + shard + '_' + last.utcMillis() + '_'
                        + entries.getFirst().seq() + '_' + last.seq(),
                FrameWriter.event(
                        Hold.event("batch", last.hold().changedUtcMillis(), out -> out.list("events", events))));
    }

    static WebhookMessage of(int shard, WebhookBacklog.Gap gap) {
        return new WebhookMessage(
                "gap_" + shard + '_' + gap.untilUtcMillis() + '_' + gap.seq(), FrameWriter.event(gap.asEvent(shard)));
    }
}
