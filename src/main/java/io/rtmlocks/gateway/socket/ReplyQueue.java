// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.support.time.TimerWheel;
import io.rtmlocks.support.time.TimerWheel.Timer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the long replies for one connection, and all later frames, which must not overtake them. A {@link SharedReply} is not copied while
 * it waits. It is written when the client has read the previous reply and the {@link WritePacer} allows another write. The queue counts
 * towards the buffer budget.
 *
 * <p>Heartbeats, grants and {@code LOCK_LOST} events wait here too. That delay must not make a client lose a lock, so the long replies to
 * an owner or a waiter are replaced by short refusals once they have waited for {@value #OWNER_WAIT_MILLIS_MAX} ms. Confined to the
 * gateway's context.
 */
final class ReplyQueue {

    /** An entry that other connections share counts only in part towards this connection's queue limit: its length is divided by this. */
    private static final int SHARED_DIVISOR = 64;

    private static final int ENTRY_BYTES = 64;
    private static final int OWNER_WAIT_MILLIS_MAX = 2_000;

    /** How often the queue's memory is recounted. Its share of a reply grows as other connections finish with that reply. */
    private static final int RECOUNT_MILLIS = 250;

    /**
     * One of three things: a reply with the id of its request, frames that other connections get as well, or a text.
     *
     * @param addedBytes what the buffer budget has counted for it before any recount
     */
    private record Entry(
            @Nullable SharedReply reply,
            long id,
            @Nullable TextFrame frames,
            String text,
            int addedBytes,
            long sinceMillis) {

        int weight() {
            return reply != null
                    ? reply.length() / SHARED_DIVISOR
                    : frames != null ? frames.length() / SHARED_DIVISOR : text.length();
        }

        int bytes() {
            return reply != null ? reply.bytesPerUser() : frames != null ? frames.bytesPerUser() : text.length();
        }
    }

    private final FrameTransport transport;
    private final TimerWheel timers;
    private final Consumer<Runnable> scope;
    private final Runnable onRefused;
    private final Queue<Entry> entries = new ArrayDeque<>(1);
    private Timer recountTimer = Timer.NONE;
    private boolean awaitsTurn;
    private long weight;
    private long countedBytes;

    /** @param scope runs a step, and closes the connection if it fails */
    ReplyQueue(FrameTransport transport, TimerWheel timers, Consumer<Runnable> scope, Runnable onRefused) {
        this.transport = transport;
        this.timers = timers;
        this.scope = scope;
        this.onRefused = onRefused;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** What counts towards {@code limits.queuedBytesPerConnection}. */
    long weight() {
        return weight;
    }

    /** @param hasLocks whether the session owns a lock, waits for one, or has just lost one */
    void add(SharedReply reply, long id, BooleanSupplier hasLocks) {
        if (entries.isEmpty()) {
            recountTimer = timers.every(RECOUNT_MILLIS, () -> scope.accept(() -> onTick(hasLocks)));
        }
        // The first queue that gets a reply counts all of it, until the next recount.
        add(new Entry(reply.retain(), id, null, "", reply.takeUncountedBytes(), timers.millis()));
        proceed();
    }

    /** Adds a text that must not overtake the queued replies. Call this only while the queue is not empty. */
    void add(String text) {
        add(new Entry(null, 0, null, text, text.length(), timers.millis()));
    }

    /** Like {@link #add(String)}, for frames that are shared with other connections. */
    void add(TextFrame frames) {
        add(new Entry(null, 0, frames.retain(), "", frames.bytesPerUser(), timers.millis()));
    }

    private void add(Entry entry) {
        entries.add(entry);
        weight += entry.weight();
        count(countedBytes + ENTRY_BYTES + entry.addedBytes);
    }

    private void onTick(BooleanSupplier hasLocks) {
        if (!entries.isEmpty()
                && timers.millis() - entries.element().sinceMillis >= OWNER_WAIT_MILLIS_MAX
                && hasLocks.getAsBoolean()) {
            onRefused.run();
            while (!entries.isEmpty()) {
                sendNext(false);
            }
        }
        count(entries.stream().mapToLong(each -> ENTRY_BYTES + each.bytes()).sum());
    }

    private void count(long bytes) {
        long change = bytes - countedBytes;
        countedBytes = bytes;
        transport.addRequestBytes(change);
    }

    /** Call this when the client has read what was queued. */
    void proceed() {
        SharedReply next = entries.isEmpty() ? null : entries.element().reply;
        if (next != null && !awaitsTurn && isWritable()) {
            awaitsTurn = true;
            next.pacer().write(next.length(), () -> scope.accept(this::onTurn));
        }
    }

    private boolean isWritable() {
        return transport.isOpen() && !transport.isWriteQueueFull();
    }

    private void onTurn() {
        for (boolean isFirst = true;
                !entries.isEmpty() && (isFirst || entries.element().reply == null);
                isFirst = false) {
            sendNext(true);
        }
        awaitsTurn = false;
        proceed();
    }

    /** The connection is closing. Replies that would have to wait are refused. */
    void close() {
        while (!entries.isEmpty()) {
            sendNext(isWritable());
        }
    }

    private void sendNext(boolean withReply) {
        Entry next = entries.remove();
        weight -= next.weight();
        if (entries.isEmpty()) {
            recountTimer.cancel();
        }
        count(entries.isEmpty() ? 0 : Math.max(0, countedBytes - ENTRY_BYTES - next.addedBytes));
        try (SharedReply reply = next.reply;
                TextFrame frames = next.frames) {
            if (!transport.isOpen()) {
                return;
            }
            if (frames != null) {
                transport.write(frames);
            } else if (reply == null) {
                transport.write(next.text);
            } else if (withReply) {
                transport.write(reply, next.id);
            } else {
                transport.write(reply.refusalFor(next.id, timers.utcMillis()));
            }
        }
    }
}
