// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

/**
 * The limits of one lock, which {@code setLock} sets.
 *
 * @param maxHoldSeconds how long an owner may keep the lock, 0 for no limit
 * @param maxHolders how many sessions may share the lock, 0 for no limit
 */
public record LockLimits(long maxHoldSeconds, long maxHolders) implements Described {

    static final LockLimits NONE = new LockLimits(0, 0);

    @Override
    public void describe(FieldWriter out) {
        out.optionalNumber("maxHoldSeconds", maxHoldSeconds).optionalNumber("maxHolders", maxHolders);
    }
}
