// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The first reply of a call that is over; for one that has taken a lease, that lease.
 *
 * @param promisedMillis how long the table must remember the call, even if memory is short
 */
record ModelCall(
        String id,
        long requestId,
        long madeMillis,
        long keptMillis,
        long promisedMillis,
        @Nullable Reply reply,
        @Nullable ModelLease lease,
        boolean isCommitted) {
    ModelCall later(long millis) {
        return new ModelCall(id, requestId, madeMillis + millis, keptMillis, promisedMillis, reply, lease, isCommitted);
    }
}
