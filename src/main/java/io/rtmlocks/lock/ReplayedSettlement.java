// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.version.FormatVersion;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replays commands that were logged before {@link FormatVersion#EXPLICIT_GRANTS}, which must have the same outcome as when they were first
 * applied. In those formats, waiters get their locks in the middle of the command (steps 1 to 3 of {@link Settlement}), and no waiter
 * overtakes others to resolve a cycle (step 4).
 */
final class ReplayedSettlement extends Settlement {

    ReplayedSettlement(ApplyContext context) {
        super(context);
    }

    @Override
    void touch(Lock lock) {
        lock.grantToWaiters(context);
    }

    @Override
    void serveFirst(Lock lock, @Nullable Waiter waiter) {
        if (waiter != null) {
            waiter.grantLocks(lock, context);
        }
    }

    @Override
    void onTakeOverDue(TakeOver takeOver) {
        if (takeOver.complete(context)) {
            touch(takeOver.caller.lock);
        }
    }

    @Override
    void scheduleCycleCheck(Session session) {
        if (!context.replay.reportsNoDeadlocks()) {
            super.scheduleCycleCheck(session);
        }
    }

    @Override
    void run() {
        grantTouchedLocks();
        reportCycles(WaitGraph.around(changedSessions, Set.of(), false));
    }
}
