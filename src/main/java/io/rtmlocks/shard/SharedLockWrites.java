// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.log.ShardLog;
import io.rtmlocks.time.Slices;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guard of a storage write over HTTP whose user owns a shared lock, but is not its first owner. In the stored format, a table
 * compares such a guard only with the first grant, and all replicas and every replay must keep doing so.
 *
 * <p>The leader therefore checks the guard itself, and appends the write without it. That is exact only if the table has applied everything
 * that precedes the write in the log. So the leader appends no more commands of gateways until the log has drained, which takes one commit
 * for all waiting writes together. Confined to the shard's context.
 */
final class SharedLockWrites {

    private static final int POLL_MILLIS = 1;

    /** A log that is this slow is stalled. The writes are then dropped, and their gateways report a timeout. */
    private static final int POLLS_MAX = Times.DELIVERY_MILLIS / POLL_MILLIS;

    private final LockTable table;
    private final ShardLog log;
    private final Slices timers;
    private final BiConsumer<CommandBatch, Command> append;
    private final Runnable onDone;
    private final List<CommandQueue.Entry> waiting = new ArrayList<>();

    /** @param onDone runs when the leader may append other commands again */
    SharedLockWrites(
            LockTable table, ShardLog log, Slices timers, BiConsumer<CommandBatch, Command> append, Runnable onDone) {
        this.table = table;
        this.log = log;
        this.timers = timers;
        this.append = append;
        this.onDone = onDone;
    }

    /** @return false for any other command, which the caller appends. It may overtake these writes, because calls have no order */
    boolean takes(CommandQueue.Entry entry) {
        if (withoutGuard(entry.command()) == null) {
            return false;
        }
        waiting.add(entry);
        if (waiting.size() == 1) {
            timers.schedule(POLL_MILLIS, () -> poll(POLLS_MAX));
        }
        return true;
    }

    /** Whether the log has to drain. */
    boolean areWaiting() {
        return !waiting.isEmpty();
    }

    void clear() {
        waiting.clear();
    }

    private void poll(int pollsLeft) {
        if (waiting.isEmpty()) {
            return;
        }
        if (log.status().pendingCommands() == 0
                && !log.isCatchingUp()
                && table.skipped().isSettled()) {
            // A write ends no grant, so the check stays exact for the later ones. The table refuses those that fail it.
            for (CommandQueue.Entry each : List.copyOf(waiting)) {
                append.accept(each.batch(), Objects.requireNonNullElse(withoutGuard(each.command()), each.command()));
            }
        } else if (pollsLeft > 0) {
            timers.schedule(POLL_MILLIS, () -> poll(pollsLeft - 1));
            return;
        }
        waiting.clear();
        onDone.run();
    }

    /** @return null unless the command is such a write, and its user has the grant now */
    private @Nullable Command withoutGuard(Command command) {
        return command instanceof Command.ClientRequest client
                        && client.call() != null
                        && client.request() instanceof Request.WriteMetadata write
                        && table.isGuardedByLaterOwner(write)
                ? new Command.ClientRequest(
                        client.caller(), write.inNameOf(write.guard().ticketUserId(), "", 0), client.call())
                : null;
    }
}
