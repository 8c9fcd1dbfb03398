// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.version.FormatVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Hold}s that one command starts and ends. They are reported when the command is complete, because only then is it known whether
 * another session of the user goes on with a grant that has ended.
 */
final class HoldChanges {

    private final ApplyContext context;
    private final List<Hold> changes = new ArrayList<>();
    private boolean isCommit;

    HoldChanges(ApplyContext context) {
        this.context = context;
    }

    /** @param former the grant of the user that this one goes on with, null for none */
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
            // An earlier format has no room for the start of the hold, so each grant counts as one.
            onEnded(former, LockEvent.Cause.LOGOUT);
        }
    }

    /** The grant has ended, and the lock is not kept. */
    void onEnded(Grant grant, LockEvent.Cause cause) {
        changes.add(Views.hold(grant, new Hold.End(context.moment.utcMillis(), cause, isCommit, context.revocation)));
    }

    /** The holds that these steps end are committed. */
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
