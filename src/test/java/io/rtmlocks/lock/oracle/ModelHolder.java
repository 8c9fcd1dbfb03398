// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Mode;
import io.rtmlocks.lock.model.Profile;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A grant. */
final class ModelHolder {
    ModelLock lock;
    ModelSession session;
    boolean isShared;
    long fencingToken;
    long acquireId;

    /** The requests that were answered before the grant, and the releases of its lock since then. */
    final List<Long> answeredIds = new ArrayList<>();

    /** The last reply that was dropped while it was that of {@link #acquireId}. */
    @Nullable
    CachedReply droppedReply;

    long sinceUtcMillis;
    int ttlSeconds;
    long maxHoldSeconds;
    boolean withWaiters;
    boolean leftChannel;
    String note = "";
    long previousToken;

    @Nullable
    Profile profile;

    @Nullable
    Lease lease;

    /** Its session does not have the lock any more, and the timer "keep" runs. */
    boolean isLeft;

    /** Who has the lock then: the user, or nobody. */
    boolean isForUser;

    ModelHolder(ModelLock lock, ModelSession session, boolean isShared) {
        this.lock = lock;
        this.session = session;
        this.isShared = isShared;
        this.ttlSeconds = lock.ttlSeconds;
    }

    Mode mode() {
        return isShared ? Mode.SHARED : Mode.EXCLUSIVE;
    }

    boolean isOnline() {
        return lease != null || (session.online && !leftChannel && !isLeft);
    }
}
