// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.gateway.budget.BufferBudget;
import io.rtmlocks.support.time.Slices;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Spreads the long replies of a gateway over the turns of its event loop. One read can answer thousands of requests. Writing them all at
 * once would block the loop, and would fill the memory before the buffer budget could act. Confined to the gateway's context.
 */
public final class WritePacer {

    /** Writing this many bytes takes about a millisecond. */
    private static final int BYTES_PER_TURN = 1 << 20;

    /**
     * The pause between turns while the buffer budget is more than half full. Over TLS or HTTP, each write copies the reply, and the pause
     * lets clients read their copies before the budget has to close connections.
     */
    private static final int SCARCE_PAUSE_MILLIS = 50;

    private record Write(int bytes, Runnable action) {}

    private final Slices timers;
    private final BufferBudget buffers;
    private final Queue<Write> waiting = new ArrayDeque<>();
    private long bytesOfTurn;
    private boolean isTurnScheduled;

    public WritePacer(Slices timers, BufferBudget buffers) {
        this.buffers = buffers;
        this.timers = timers;
    }

    /** Runs a write of about this size: at once if the turn has room, and otherwise after those that are waiting. */
    public void write(int bytes, Runnable action) {
        if (waiting.isEmpty() && bytesOfTurn < BYTES_PER_TURN) {
            run(bytes, action);
        } else {
            waiting.add(new Write(bytes, action));
        }
    }

    private void run(int bytes, Runnable action) {
        if (!isTurnScheduled) {
            timers.schedule(buffers.isHalfFull() ? SCARCE_PAUSE_MILLIS : Slices.PAUSE_MILLIS, this::nextTurn);
            isTurnScheduled = true;
        }
        bytesOfTurn += bytes;
        action.run();
    }

    private void nextTurn() {
        isTurnScheduled = false;
        bytesOfTurn = 0;
        while (!waiting.isEmpty() && bytesOfTurn < BYTES_PER_TURN) {
            Write next = waiting.remove();
            run(next.bytes, next.action);
        }
    }
}
