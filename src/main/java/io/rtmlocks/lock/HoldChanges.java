// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.List;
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
            if (context.journal.covers(grant.lock.channelKey())) {
                changes.add(Views.hold(grant, null));
            }
        } else if (context.knows(FormatVersion.JOURNAL)) {
            grant.holdStart = Views.holdStart(former);
            changes.removeIf(hold -> hold.end() != null
                    && hold.fencingToken() == former.fencingToken
                    && hold.channel().equals(former.lock.channelKey()));
        } else if (former.isKept()) {
            // Formats without a journal cannot store when the hold began, so each grant counts as a separate hold.
            onEnded(former, LockEvent.Cause.LOGOUT);
        }
    }

    /** Records the end of a hold. It is not called when a session leaves a {@linkplain Keep kept} lock, because that hold continues. */
    void onEnded(Grant grant, LockEvent.Cause cause) {
        changes.add(Views.hold(grant, new Hold.End(context.moment.utcMillis(), cause, isCommit, context.revocation)));
    }

    /** Runs the steps, and marks the holds that they end as committed. */
    void commit(Runnable steps) {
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
