// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The first reply of a call that is over; for one that has taken a lease, that lease.
 *
 * @param payer the user to whom the record counts; empty if it is kept only briefly
 * @param endMillis when the call is forgotten
 */
record ModelCall(
        String id,
        long requestId,
        String payer,
        long endMillis,
        long bytes,
        @Nullable Reply reply,
        @Nullable ModelLease lease,
        boolean isCommitted) {
    ModelCall later(long millis) {
        return new ModelCall(id, requestId, payer, endMillis + millis, bytes, reply, lease, isCommitted);
    }
}
