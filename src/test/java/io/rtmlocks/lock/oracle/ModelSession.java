// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Effect;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A session, or a call of the HTTP API. */
final class ModelSession {
    String id = "";
    String userId = "";
    String gateway = "";
    long epoch;
    boolean online;

    /** Above 0 for the session of a call. */
    long callRetentionMillis;

    long callRequestId;

    /** Who made the call. A lease can be for another user. */
    String senderId = "";

    final List<Call.Attempt> otherAttempts = new ArrayList<>();

    /** The lease that the call has taken, until it has ended. */
    @Nullable
    ModelLease lease;

    /** What it has stays until then. Null for no such time. */
    @Nullable
    Long keptUntilMillis;

    final List<Effect> pendingEffects = new ArrayList<>();
    List<Effect.Loss> sentLosses = new ArrayList<>();

    long absenceMillis(int ttlSeconds, long nowMillis) {
        long ttlMillis = ttlSeconds * Model.MILLIS_PER_SECOND;
        return keptUntilMillis == null ? ttlMillis : Math.max(ttlMillis, keptUntilMillis - nowMillis);
    }

    void addSentLoss(Effect.Loss loss) {
        sentLosses.add(loss);
        int from = Math.max(0, sentLosses.size() - 20);
        sentLosses = new ArrayList<>(sentLosses.subList(from, sentLosses.size()));
    }
}
