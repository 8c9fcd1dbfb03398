// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Request;
import java.util.Comparator;

/** The pause after a loss: when it starts and ends, and which requests have to wait for its end. */
final class PauseRules {

    private final Oracle oracle;
    private final Model model;
    private long startedUtcMillis;

    /** Whether the pause was on before the current command. */
    boolean wasOn;

    PauseRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    boolean isOn() {
        return model.hasTimer("pause", this);
    }

    void change(Command.PauseChanged change) {
        boolean isLater = change.startedUtcMillis() > startedUtcMillis;
        if (isLater || (change.startedUtcMillis() == startedUtcMillis && wasOn)) {
            startedUtcMillis = change.startedUtcMillis();
            model.cancelTimer("pause", this);
            if (change.leftMillis() > 0) {
                model.setTimer(change.leftMillis(), "pause", this);
            } else if (wasOn) {
                resume();
            }
        }
    }

    void resume() {
        model.locks.stream()
                .sorted(Comparator.comparing(
                        lock -> lock.channel,
                        Comparator.comparing(ChannelKey::name).thenComparing(ChannelKey::type)))
                .forEach(oracle.settlement::touch);
    }

    boolean refuses(Request request, ModelSession sender) {
        return isOn()
                && (beginsGrant(request, sender)
                        || confirmsUnattendedGrant(request)
                        || reliesOnNoOtherOwner(request, sender));
    }

    void refuse() {
        model.effects.add(Effect.NotAccepted.duringPause(
                (Command.ClientRequest) model.command, Math.max(1, model.leftMillis("pause", this))));
    }

    private boolean beginsGrant(Request request, ModelSession sender) {
        return switch (request) {
            case Request.AcquireLock _ ->
                model.findHolder(model.findLock(request.channel(), request.lockName()), sender) == null
                        && model.findWaiter(sender, model.caller().requestId()) == null;
            case Request.ReleaseLock release -> !release.to().isEmpty();
            case Request.ChangeWait _ -> request.takeOver() != null;
            default -> request instanceof Request.AdmitWaiter;
        };
    }

    private boolean confirmsUnattendedGrant(Request request) {
        return switch (request) {
            case Lease.Get _ -> false;
            case Lease.End end when end.keepSeconds() == 0 -> false;
            case Request.OfLease named ->
                !oracle.leases
                        .holdersOfLease(request.channel(), named.leaseId())
                        .isEmpty();
            case Request.WriteMetadata write ->
                model.holdersOf(model.findLock(request.channel(), write.guard().lockName())).stream()
                        .filter(holder -> holder.isLeft || holder.lease != null)
                        .anyMatch(holder -> holder.fencingToken == write.guard().fencingToken()
                                && holder.session.userId.equals(write.guard().ticketUserId()));
            default -> false;
        };
    }

    private static boolean reliesOnNoOtherOwner(Request request, ModelSession sender) {
        return switch (request) {
            case Request.RemoveLock removal when sender.userId.equals("_admin") -> removal.unusedSinceUtcMillis() != 0;
            case Request.RemoveLock removal ->
                removal.onlyIfFree() || removal.fencingToken() != 0 || removal.unusedSinceUtcMillis() != 0;
            case Request.RemoveChannel removal -> removal.unusedSinceUtcMillis() != 0;
            default -> false;
        };
    }
}
