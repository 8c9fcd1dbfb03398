// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;

/**
 * The limits of one lock, which {@code setLock} sets.
 *
 * <p>{@code isFixed} is a setting of the lock rather than an option of the acquire, because the user whom it is meant to limit could simply
 * omit an option. A maximum hold time is renewable by default, because jobs rely on renewing it.
 *
 * @param maxHoldSeconds how long an owner may keep the lock, 0 for no limit
 * @param maxHolders how many sessions may share the lock, 0 for no limit
 * @param isFixed whether the maximum hold time is a deadline that no owner can restart; see {@code HoldRemainder}
 * @param isModerated whether only an admission grants the lock; see {@code Moderation}
 */
public record LockLimits(
        long maxHoldSeconds,
        long maxHolders,
        @Since(15) boolean isFixed,
        @Since(22) boolean isModerated) implements Described {

    public static final LockLimits NONE = new LockLimits(0, 0);

    public LockLimits(long maxHoldSeconds, long maxHolders) {
        this(maxHoldSeconds, maxHolders, false, false);
    }

    /** How many sessions may own the lock at a time, 0 for no limit. */
    public long seats() {
        return isModerated ? Math.max(1, maxHolders) : maxHolders;
    }

    /** These limits with the changes that the request names. */
    public LockLimits changedBy(Request.SetLock request) {
        return new LockLimits(
                request.maxHoldSeconds() == 0 ? maxHoldSeconds : Math.max(0, request.maxHoldSeconds()),
                request.maxHolders() == 0 ? maxHolders : Math.max(0, request.maxHolders()),
                request.fixedHold() == 0 ? isFixed : request.fixedHold() > 0,
                isModerated || request.moderation() > 0);
    }

    @Override
    public void describe(FieldWriter out) {
        writeFixed(
                        out.optionalNumber("maxHoldSeconds", maxHoldSeconds).optionalNumber("maxHolders", maxHolders),
                        isFixed)
                .optionalFlag("moderated", isModerated);
    }

    static FieldWriter writeFixed(FieldWriter out, boolean isFixed) {
        return isFixed ? out.flag("renewable", false) : out;
    }
}
