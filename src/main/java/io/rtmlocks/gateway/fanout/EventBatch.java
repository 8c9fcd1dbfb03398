// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.fanout;

import io.rtmlocks.gateway.socket.TextFrame;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.EventKind;
import io.rtmlocks.wire.FrameWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive events of a {@link FanOut}, which a subscriber gets in one write. They are encoded once for all subscribers. The batches of a
 * fan-out form a chain, and only the last one grows.
 */
final class EventBatch {

    /**
     * The size at which a batch is full. A slow client can only be detected between two writes, so one write must not be much larger than a
     * socket's queue.
     */
    private static final int BYTES_MAX = 64 * 1024;

    /** The position of this batch in the chain. */
    final long number;

    private final List<Effect.Published> events = new ArrayList<>(0);
    private final List<String> texts = new ArrayList<>(0);
    private int bytes;
    private long lastSeq;
    private @Nullable EventBatch next;
    private boolean isDropped;
    private @Nullable Encoding whole;

    /** The most recently encoded tail of the batch, for subscribers that already have its beginning. */
    private @Nullable Encoding rest;

    /** The number of subscribers whose cursor is currently in this batch. */
    int readers;

    /** When its first event was committed, see {@link io.rtmlocks.bus.EffectBatch}. */
    long committedNanos;

    /** The encoded events from {@code from} up to, but excluding, {@code to}, with the number of events of each kind. */
    record Encoding(int from, int to, TextFrame frame, Map<EventKind, Integer> countsByKind) {}

    EventBatch(long number) {
        this.number = number;
    }

    int size() {
        return events.size();
    }

    int bytes() {
        return bytes;
    }

    /** @return null for the last batch */
    @Nullable
    EventBatch next() {
        return next;
    }

    /** Whether the event may be added: the batch must have room, and its sequence numbers must stay consecutive. */
    boolean takes(Effect.Published event) {
        return bytes < BYTES_MAX && (event.seq() == 0 || lastSeq == 0 || event.seq() == lastSeq + 1);
    }

    void add(Effect.Published event, String text) {
        events.add(event);
        texts.add(text);
        bytes += text.length();
        lastSeq = Math.max(lastSeq, event.seq());
    }

    /** Ends this batch, and returns a new one that follows it in the chain and takes the later events. */
    EventBatch end() {
        next = new EventBatch(number + 1);
        return next;
    }

    /**
     * @param seq the number of the last lock event that a subscriber has
     * @return the number of the subscriber's last lock event once it has also received this batch from index {@code from} on; -1 if events
     *     are missing in between
     */
    long seqAfter(long seq, int from) {
        for (int i = from; lastSeq != 0 && i < events.size(); i++) {
            if (events.get(i).seq() != 0) {
                return events.get(i).seq() == seq + 1 ? lastSeq : -1;
            }
        }
        return seq;
    }

    /** @param mayPack whether several events may become one frame */
    Encoding encode(int from, boolean mayPack) {
        boolean isWhole = from == 0 && next != null;
        Encoding known = isWhole ? whole : rest;
        if (known != null && known.from == from && known.to == size()) {
            return known;
        }
        close(known);
        List<Effect.Published> part = events.subList(from, size());
        Map<EventKind, Integer> counts = new EnumMap<>(EventKind.class);
        part.forEach(event -> counts.merge(event.kind(), 1, Integer::sum));
        List<String> frames = mayPack && part.size() > 1
                ? List.of(FrameWriter.batch(part))
                : List.copyOf(texts.subList(from, size()));
        Encoding encoding = new Encoding(from, size(), new TextFrame(frames), counts);
        if (isWhole) {
            whole = encoding;
        } else {
            rest = encoding;
        }
        return encoding;
    }

    /** Frees the batch and leaves the chain. A subscriber that still needs it has fallen behind. */
    void drop() {
        isDropped = true;
        next = null;
        events.clear();
        texts.clear();
        close(whole);
        close(rest);
        whole = null;
        rest = null;
    }

    boolean isDropped() {
        return isDropped;
    }

    private static void close(@Nullable Encoding encoding) {
        if (encoding != null) {
            encoding.frame.close();
        }
    }
}
