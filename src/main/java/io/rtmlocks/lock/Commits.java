// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Commit;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import java.util.List;

/** Applies a {@link Commit} to the grants of a session or of a lease. */
final class Commits {

    private Commits() {}

    /**
     * Writes to the storage, and then releases or removes each lock. The effects come in that order. If the write is rejected, the
     * locks are kept.
     *
     * @param grants the grants of one session in one channel. That session's user is the author of the write
     * @param caller the session that gets the reply
     */
    static void apply(Commit commit, List<Grant> grants, Session caller, ApplyContext context) {
        Session author = grants.getFirst().session;
        Channel channel = grants.getFirst().lock.channel();
        Grant shared = grants.stream()
                .filter(grant -> grant.terms.isShared())
                .findFirst()
                .orElse(null);
        Rejection illegalKey = Metadata.checkKeys(commit.items());
        if (shared != null) {
            context.reply(
                    caller,
                    new Reply.Rejected(
                            Operation.COMMIT_LOCK, channel.key, shared.lock.name(), Rejections.notCommittable(shared)));
        } else if (illegalKey != null) {
            context.reject(caller, illegalKey);
        } else if (channel.writeAndReply(commit.toWrite(channel.key), author.userId, caller, context)) {
            context.holds().runAsCommit(() -> grants.forEach(grant -> end(grant, commit.removes(), context)));
        }
    }

    private static void end(Grant grant, boolean removes, ApplyContext context) {
        if (removes) {
            Runnable alreadyReplied = () -> {};
            grant.lock.remove(grant.session, alreadyReplied, context);
        } else {
            grant.lock.endOwnership(grant, null, LockEvent.Cause.RELEASED, grant.session.userId, context);
        }
    }
}
