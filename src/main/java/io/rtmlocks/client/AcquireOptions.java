// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** How to acquire a lock. Immutable: each method returns a copy. */
public final class AcquireOptions {
    /** Alone, without a time limit, and only if the lock exists. */
    public static final AcquireOptions EXISTING = new AcquireOptions(Map.of(), null, Listeners.NONE);

    /** As {@link #EXISTING}, and a missing lock is created. It is removed some minutes after its last use. */
    public static final AcquireOptions CREATE = EXISTING.with("create", true);

    /** Nodes of an earlier release do not know this field. The caller then holds the lock itself. */
    static final String MIN_HOLD = "minHoldSeconds";

    static final String TAKE_OVER = "takeOver";

    /** The times that a renewal starts anew, while nobody waits. */
    private static final List<String> TIMES = List.of("maxHoldSeconds", "keepSeconds", MIN_HOLD);

    private final Map<String, Object> fields;
    private final @Nullable Duration timeout;
    private final Listeners listeners;

    /** The listeners of one call. */
    record Listeners(Consumer<QueuePlace> onWaiting, Consumer<LockWanted> onWanted, Consumer<LockEnding> onEnding) {
        private static final Listeners NONE = new Listeners(place -> {}, wanted -> {}, ending -> {});

        void onOwnerEvent(Grant grant, Frame event) {
            if (event.text("type").equals("LOCK_WANTED")) {
                onWanted.accept(LockWanted.of(grant, event));
            } else {
                onEnding.accept(LockEnding.of(grant, event));
            }
        }
    }

    private AcquireOptions(Map<String, Object> fields, @Nullable Duration timeout, Listeners listeners) {
        this.fields = fields;
        this.timeout = timeout;
        this.listeners = listeners;
    }

    private AcquireOptions with(String name, Object value) {
        Map<String, Object> copy = new LinkedHashMap<>(fields);
        copy.put(name, value);
        return new AcquireOptions(copy, timeout, listeners);
    }

    private AcquireOptions with(Listeners next) {
        return new AcquireOptions(fields, timeout, next);
    }

    /** Gives up after this time. */
    public AcquireOptions timeout(Duration limit) {
        return new AcquireOptions(fields, limit, listeners);
    }

    /** Shares the lock with other clients that ask for the same. */
    public AcquireOptions shared() {
        return with("mode", "shared");
    }

    /** How many clients may share a lock that is created. */
    public AcquireOptions maxHolders(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException(limit + " clients cannot share a lock");
        }
        return with("maxHolders", limit);
    }

    /** The ttl of a lock that is created: how long it waits for an owner that is offline. Whole seconds. */
    public AcquireOptions ttl(Duration ttl) {
        return with("ttl", seconds(ttl));
    }

    /** The service takes the lock back after this time, and the grant ends 2 % earlier. Whole seconds. */
    public AcquireOptions maxHold(Duration limit) {
        return with("maxHoldSeconds", seconds(limit));
    }

    /**
     * For so long the lock is the user's, whatever becomes of this client. When the client is closed, or loses its connection for good, the
     * next client of the user that acquires the lock has it at once, before all who wait. Whole seconds, at most a day. Not for a shared
     * lock.
     */
    public AcquireOptions keep(Duration time) {
        return with("keepSeconds", seconds(time));
    }

    /**
     * For so long nobody else has the lock, also when it is released at once: for a job that ends before other machines have asked for the
     * lock. Whole seconds, at most a day. Not for a shared lock, nor with {@link #keep}. Nodes of an earlier release do not do this: then
     * {@link Grant#keptFor} is zero.
     */
    public AcquireOptions minHold(Duration time) {
        return with(MIN_HOLD, seconds(time));
    }

    /** A text for everybody who sees the lock, at most 200 characters. {@link Grant#renew} changes it. */
    public AcquireOptions note(String text) {
        return with("note", text);
    }

    /** Is called with the place in the queue, at once and when it changes. 1 is next. */
    public AcquireOptions onPosition(IntConsumer listener) {
        return onWaiting(place -> listener.accept(place.position()));
    }

    /** As {@link #onPosition}, and the listener also gets an estimate of the time that is left. Of the two, the last one counts. */
    public AcquireOptions onWaiting(Consumer<QueuePlace> listener) {
        return with("withPosition", true).with(new Listeners(listener, listeners.onWanted, listeners.onEnding));
    }

    /** While this client has the lock, the listener gets who waits for it: whenever that changes, at most 4 times a second. */
    public AcquireOptions onWanted(Consumer<LockWanted> listener) {
        return with("withWaiters", true).with(new Listeners(listeners.onWaiting, listener, listeners.onEnding));
    }

    /**
     * While this client has the lock, the listener learns when it will lose the lock: because the longest time to hold ends, or
     * because somebody {@linkplain #takeOver takes it over}.
     */
    public AcquireOptions onEnding(Consumer<LockEnding> listener) {
        return with(new Listeners(listeners.onWaiting, listeners.onWanted, listener));
    }

    /**
     * Takes the lock from its owner, before all who wait for it. The user needs the right {@code revoke}. A call of this client that waits
     * for the lock comes first: {@linkplain LocksClient#promoteWait promote} that one instead.
     *
     * @param notice how long the owner keeps the lock to finish its work; zero to take it at once. Whole seconds, at most a minute
     * @param reason a text for the owner, at most 200 characters; may be empty
     */
    public AcquireOptions takeOver(Duration notice, String reason) {
        if (notice.isNegative()) {
            throw new IllegalArgumentException("a notice of " + notice + " would end before it begins");
        }
        return with(TAKE_OVER, Map.of("noticeSeconds", notice.toSeconds(), "reason", reason));
    }

    /** These options with the take-over of the other ones, or without one if they have none. */
    AcquireOptions withTakeOverOf(AcquireOptions other) {
        Map<String, Object> copy = new LinkedHashMap<>(fields);
        copy.compute(TAKE_OVER, (name, former) -> other.fields.get(name));
        return new AcquireOptions(copy, timeout, listeners);
    }

    boolean takesOver() {
        return fields.containsKey(TAKE_OVER);
    }

    private static long seconds(Duration duration) {
        if (duration.toSeconds() < 1) {
            throw new IllegalArgumentException(duration + " is less than a second");
        }
        return duration.toSeconds();
    }

    Map<String, Object> fields() {
        return fields;
    }

    /** The ttl, or 0 if the options do not name it. */
    long ttlSeconds() {
        return fields.get("ttl") instanceof Long seconds ? seconds : 0;
    }

    /** The longest time to hold, or 0 if the options do not name it. */
    long maxHoldMillis() {
        return fields.get("maxHoldSeconds") instanceof Long seconds ? TimeUnit.SECONDS.toMillis(seconds) : 0;
    }

    /** Whether the options name a time that counts from the grant. */
    boolean haveTimes() {
        return TIMES.stream().anyMatch(fields::containsKey);
    }

    /** The fields with which an owner acquires the lock again. */
    Map<String, Object> renewalFields() {
        Map<String, Object> renewal = new LinkedHashMap<>(fields);
        renewal.keySet().removeIf(name -> !TIMES.contains(name) && !name.equals("note"));
        return renewal;
    }

    boolean isShared() {
        return "shared".equals(fields.get("mode"));
    }

    String mode() {
        return isShared() ? "shared" : "exclusive";
    }

    @Nullable
    Duration timeout() {
        return timeout;
    }

    Listeners listeners() {
        return listeners;
    }
}
