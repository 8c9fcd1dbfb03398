// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * What a table remembers of a {@link Call} that is over.
 *
 * @param id the session id of the call, which stands for its idempotency key
 * @param requestId stands for the content of its request
 * @param userId the sender; empty if the call had no idempotency key, so that only a gateway can retry it
 * @param madeMillis a monotonic time
 */
public record CallRecord(String id, long requestId, String userId, long madeMillis, CallOutcome outcome) {

    public boolean hasKey() {
        return !userId.isEmpty();
    }

    public long endMillis() {
        return madeMillis + (hasKey() ? Call.WITH_KEY_MILLIS : Call.WITHOUT_KEY_MILLIS);
    }

    public CallRecord with(String sameUserId, long newMadeMillis) {
        return new CallRecord(id, requestId, sameUserId, newMadeMillis, outcome);
    }
}
