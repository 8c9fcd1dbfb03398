// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.List;

/**
 * Writes to the storage and ends some exclusive grants, in one atomic step (protocol/channels.md#storage).
 *
 * @param items the items to write; may be empty
 * @param majorRevision the revision that the storage as a whole must have, as in {@link Request.WriteMetadata}
 * @param removes true to remove the locks, false to release them
 */
@Since(15)
public record Commit(List<Metadata.Change> items, long majorRevision, boolean removes) {

    /** The part of the commit that concerns the storage. */
    public Request.WriteMetadata toWrite(ChannelKey channel) {
        Request.LockGuard none = new Request.LockGuard("", 0, false, "");
        return new Request.WriteMetadata(channel, Operation.SET_METADATA, items, majorRevision, none);
    }
}
