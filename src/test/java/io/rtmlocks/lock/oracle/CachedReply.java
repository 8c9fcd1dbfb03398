// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.StampedReply;

/** A reply that a retry of its request gets again. */
record CachedReply(
        ModelSession session,
        long requestId,
        Operation operation,
        ChannelKey channel,
        String lockName,
        long repliedAtMillis,
        StampedReply stampedReply) {
    CachedReply repliedAt(long millis) {
        return new CachedReply(session, requestId, operation, channel, lockName, millis, stampedReply);
    }
}
