// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Hold}s that one command starts and ends. They are reported only when the command is complete, because until then another
 * session of the user might still continue a grant that has ended.
 */
final class HoldChanges {

    private final ApplyContext context;
    private final List<Hold> changes = new ArrayList<>();
    private boolean isCommit;

    HoldChanges(ApplyContext context) {
        this.context = context;
    }

    /** @param former the user's earlier grant that this one continues, null for none */
    void onGranted(Grant grant, @Nullable Grant former) {
        if (former == null) {
            Grant shared = otherSessionGrants(grant).findFirst().orElse(null);
            if (shared != null) {
                grant.holdStart = Views.holdStart(shared);
            } else if (context.journal.covers(grant.lock.channelKey(), grant.lock.name())) {
                changes.add(Views.hold(grant, null));
            }
        } else if (!context.replay.endsHoldsWithGrants()) {
            grant.holdStart = Views.holdStart(former);
            changes.removeIf(hold -> hold.end() != null
                    && hold.fencingToken() == former.fencingToken
                    && hold.channel().equals(former.lock.channelKey()));
        } else if (former.isKept()) {
            onEnded(former, LockEvent.Cause.LOGOUT);
        }
    }

    /**
     * Records the end of a hold, unless another grant is still part of it. The caller removes the grant before it ends the next one. This
     * is not called when a session leaves a {@linkplain Keep kept} lock, because that hold continues.
     */
    void onEnded(Grant grant, LockEvent.Cause cause) {
        Hold hold = Views.hold(grant, new Hold.End(context.moment.utcMillis(), cause, isCommit, context.revocation));
        if (otherSessionGrants(grant).noneMatch(other -> Views.holdStart(other).equals(hold.start()))) {
            changes.add(hold);
        }
    }

    /**
     * The grants with which this one can form a hold, the oldest first. A shared lease is a hold of its own, because a backend may take
     * several for one user, and relies on an event with the id of each.
     */
    private Stream<Grant> otherSessionGrants(Grant grant) {
        if (!grant.terms.isShared() || grant.terms.lease() != null || !context.knows(FormatVersion.SHARED_HOLDS)) {
            return Stream.empty();
        }
        return grant.lock
                .grants
                .ofUser(grant.session.userId)
                .filter(other -> other != grant && other.terms.lease() == null);
    }

    /** Runs the steps, and marks the holds that they end as committed. */
    void runAsCommit(Runnable steps) {
        isCommit = true;
        steps.run();
        isCommit = false;
    }

    void report() {
        for (Hold hold : changes) {
            if (hold.end() != null) {
                context.effects.add(new Effect.HoldEnded(hold));
            }
            context.journal.add(hold);
        }
    }
}
