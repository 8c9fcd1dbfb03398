// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;

/**
 * What a request is about. Two requests of a session count as the same one if they have the same id and the same subject
 * (protocol/locks.md#resending-a-request). A client can reuse an id, so the id alone does not show which request an answer is for. A shard
 * therefore includes the subject in each answer.
 *
 * @param lockName one of the locks that the request names, or an empty string
 */
@Since(18)
public record Subject(Operation operation, ChannelKey channel, String lockName) {

    public static Subject of(Request request) {
        return new Subject(request.operation(), request.channel(), request.lockName());
    }

    /** The subject of the wait that ends with this reply. */
    public static Subject ofWait(Reply outcome) {
        String lockName = outcome instanceof Reply.LocksGranted list
                ? list.locks().getFirst().lockName()
                : outcome.lockName();
        return new Subject(Operation.ACQUIRE_LOCK, outcome.channel(), lockName);
    }

    public boolean isOf(Request request) {
        return operation == request.operation() && channel.equals(request.channel()) && request.names(lockName);
    }
}
