// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.version.Since;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The time after a loss of data in which a table grants no lock, because clients may still rely on grants that it does not know.
 *
 * <pre>
 * state  | input                                        | next   | effects
 * -------+----------------------------------------------+--------+--------------------------------------------------
 * any    | PauseChanged with a later start, and time    | PAUSED |
 * PAUSED | a request that needs to know all owners      | PAUSED | not accepted; a retry is executed anew
 * PAUSED | a lock has room, or a notice period ends     | PAUSED | (waiters keep their places, and owners their locks)
 * PAUSED | PauseChanged with the same start, and time   | PAUSED | (it now ends after that time)
 * PAUSED | the time is over, or PauseChanged says so    | OVER   | waiters get the locks that have room
 * any    | PauseChanged with an earlier start           |        | (from a leader that has not heard of the later one)
 * </pre>
 *
 * <p>Every grant begins in {@link Lock#grantTo}, which throws during the pause. So a way to get a lock that {@link #refuses} and
 * {@link Settlement} overlook fails, instead of giving the lock a second owner.
 */
public final class Pause {

    private static final Comparator<ChannelKey> BY_NAME =
            Comparator.comparing(ChannelKey::name).thenComparing(ChannelKey::type);

    private long startedUtcMillis;

    /** Null while locks are granted. */
    private @Nullable Deadline end;

    /** The stored form. */
    @Since(23)
    public record State(long startedUtcMillis, Snapshot.@Nullable DeadlineState end) {}

    Pause(@Nullable State state, Deadline.Queue deadlines) {
        if (state != null) {
            startedUtcMillis = state.startedUtcMillis;
            end = deadlines.restore(state.end, endAction());
        }
    }

    /** @return null if the table has never paused */
    @Nullable
    State state() {
        return startedUtcMillis == 0 ? null : new State(startedUtcMillis, end == null ? null : end.state());
    }

    public boolean isOn() {
        return end != null;
    }

    /** Whether the command reports a later pause than the table knows. */
    public boolean isOlderThan(Command.PauseChanged change) {
        return startedUtcMillis < change.startedUtcMillis();
    }

    /** Whether the command reports the pause that is on. */
    public boolean isNamedBy(Command.PauseChanged change) {
        return isOn() && startedUtcMillis == change.startedUtcMillis();
    }

    void change(Command.PauseChanged change, ApplyContext context) {
        if (!isOlderThan(change) && !isNamedBy(change)) {
            return;
        }
        startedUtcMillis = change.startedUtcMillis();
        context.deadlines.cancel(end);
        if (change.leftMillis() > 0) {
            end = context.scheduleAfter(change.leftMillis(), endAction());
        } else if (isOn()) {
            resume(context);
        }
    }

    private Deadline.Action endAction() {
        return new Deadline.Action(null, this::resume);
    }

    /**
     * Has the {@link Settlement} catch up on all queues. No wait begins during a pause, so there are queues only after the rare pause that
     * starts while the table is serving.
     */
    private void resume(ApplyContext context) {
        end = null;
        List<Channel> awaited = new ArrayList<>(context.channels.totals.awaited);
        awaited.sort(Comparator.comparing(channel -> channel.key, BY_NAME));
        for (Channel channel : awaited) {
            channel.locks.values().forEach(context::touch);
            channel.waitCounts.keySet().forEach(context.settlement()::scheduleCycleCheck);
        }
    }

    /**
     * Refuses a new request if it has to wait for the end of the pause. The refusal is not cached, so the same request can succeed later.
     *
     * @return whether it was refused
     */
    boolean refuses(Command.ClientRequest command, Session sender, ApplyContext context) {
        if (end == null || !needsAllOwners(command, sender, context.channels, context.sessions)) {
            return false;
        }
        long leftMillis = Math.max(1, end.dueMillis() - context.moment.monotonicMillis());
        context.effects.add(Effect.NotAccepted.duringPause(command, leftMillis));
        return true;
    }

    /**
     * Whether the request could go wrong if a lock has an owner that the table does not know: it begins a grant, confirms one that may
     * have come from the backup, or relies on nobody else having had the lock.
     */
    static boolean needsAllOwners(
            Command.ClientRequest command, @Nullable Session sender, Channels channels, Sessions sessions) {
        return switch (command.request()) {
            case Request.AcquireLock acquire ->
                sender == null
                        || (channels.findGrant(acquire.channel(), acquire.lockName(), sender) == null
                                && sender.waiterOf(command.caller().requestId()) == null);
            case Request.AdmitWaiter _ -> true;
            case Request.ChangeWait change -> change.takeOver() != null;
            case Request.ReleaseLock release -> !release.to().isEmpty();
            case Lease.Extend extension -> Leases.exists(extension, sessions);
            case Lease.Finish commit -> Leases.exists(commit, sessions);
            case Lease.End release -> release.keepSeconds() > 0 && Leases.exists(release, sessions);
            case Request.WriteMetadata write -> isGuardedByLeasedOrKeptLock(write, channels);
            case Request.RemoveLock removal ->
                removal.unusedSinceUtcMillis() != 0 || (isGuardedByOwner(removal) && !isFromOperator(command));
            case Request.RemoveChannel removal -> removal.unusedSinceUtcMillis() != 0;
            case Request.SetLock _,
                    Request.AskForLock _,
                    Request.CancelAcquire _,
                    Request.CommitLock _,
                    Request.RevokeLock _,
                    Request.MoveWaiter _,
                    Request.DropWaiter _,
                    Request.GetLock _,
                    Request.GetMetadata _,
                    Request.Subscribe _,
                    Request.Unsubscribe _,
                    Request.OfJournal _,
                    Lease.Get _ -> false;
        };
    }

    private static boolean isGuardedByOwner(Request.RemoveLock removal) {
        return removal.onlyIfFree() || removal.fencingToken() != 0;
    }

    /**
     * An operator's guard only protects those who have got the lock since the admin page showed it. After a restore, the operator must be
     * able to remove the locks that have come back, before anybody can acquire them.
     */
    private static boolean isFromOperator(Command.ClientRequest command) {
        return command.call() != null && command.call().userId().equals(Eviction.OPERATOR);
    }

    private static boolean isGuardedByLeasedOrKeptLock(Request.WriteMetadata write, Channels channels) {
        Request.LockGuard guard = write.guard();
        Lock lock = channels.findLock(write.channel(), guard.lockName());
        return lock != null
                && lock.grants
                        .ofUser(guard.ticketUserId())
                        .anyMatch(grant ->
                                grant.kind != GrantKind.CONNECTED && grant.fencingToken == guard.fencingToken());
    }
}
