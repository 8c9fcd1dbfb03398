// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The period during which one user has a lock. A hold spans several grants if the lock passes from one session of the user to another, by
 * being kept for the user or moved, or if several sessions of the user share the lock.
 *
 * <p>The journal records holds instead of grants. Suppose that a shop reserves a seat with a lock that outlives its session. When the user
 * reloads the page, the lock gets a new grant. If the shop were told that the old grant had ended, it would restock the seat and sell it
 * twice.
 *
 * @param fencingToken the token of the hold's latest grant; once it has ended, of the grant that ended last
 * @param lease null unless the latest grant is part of a lease
 * @param end null while the hold lasts
 */
public record Hold(
        ChannelKey channel,
        String lockName,
        String userId,
        Start start,
        long fencingToken,
        boolean isShared,
        String note,
        @Nullable Lease lease,
        @Nullable End end)
        implements Described {

    public static final String STARTED = "hold.started";
    public static final String ENDED = "hold.ended";

    /** @param id the fencing token of the first grant, which identifies the hold in its channel */
    public record Start(long id, long utcMillis) {}

    /**
     * @param isCommitted whether the lock was released or removed by a {@link Commit}
     * @param revocation null unless the lock was revoked
     */
    public record End(
            long utcMillis,
            LockEvent.Cause cause,
            boolean isCommitted,
            @Nullable Revocation revocation) {}

    /** @return when the hold ended; for an ongoing hold, when it began */
    public long changedUtcMillis() {
        return end == null ? start.utcMillis : end.utcMillis;
    }

    /** @return how long the hold lasted, 0 if it has not ended */
    public long heldMillis() {
        return Math.max(0, changedUtcMillis() - start.utcMillis);
    }

    /** Whether the hold overlaps this period. */
    public boolean overlaps(JournalQuery.Period period) {
        return start.utcMillis <= period.toUtcMillis() && (end == null || end.utcMillis >= period.fromUtcMillis());
    }

    /** The estimated heap size of all its texts, see {@link TextBytes}. */
    public long textBytes() {
        long bytes = TextBytes.of(channel.name()) + TextBytes.of(lockName) + TextBytes.of(userId) + TextBytes.of(note);
        if (lease != null) {
            bytes += TextBytes.of(lease.id()) + TextBytes.of(lease.takenBy()) + TextBytes.of(lease.ref());
        }
        Revocation revocation = end == null ? null : end.revocation;
        return revocation == null ? bytes : bytes + TextBytes.of(revocation.by()) + TextBytes.of(revocation.reason());
    }

    /** The start or the end of the hold, as the journal and webhooks report it. */
    public Described asEvent() {
        return event(end == null ? STARTED : ENDED, changedUtcMillis(), this);
    }

    /** An event in the form that the Standard Webhooks specification recommends. */
    public static Described event(String type, long utcMillis, Described data) {
        return out -> out.text("type", type)
                .text("timestamp", Instant.ofEpochMilli(utcMillis).toString())
                .object("data", data);
    }

    @Override
    public void describe(FieldWriter out) {
        out.channel(channel)
                .text("lockName", lockName)
                .text("owner", userId)
                .number("holdId", start.id)
                .number("fencingToken", fencingToken)
                .optionalText("mode", isShared ? "shared" : "")
                .optionalText("note", note);
        if (lease != null) {
            out.text("leaseId", lease.id()).text("takenBy", lease.takenBy()).optionalText("ref", lease.ref());
        }
        out.number("from", start.utcMillis);
        if (end != null) {
            out.number("until", end.utcMillis)
                    .text("cause", end.isCommitted ? "COMMITTED" : end.cause.name())
                    .flag("expired", end.cause.isExpiry())
                    .fieldsOf(end.revocation);
        }
    }
}
