// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.List;

/**
 * One lock is handed round among clients that all wait for it. Each holds it for a moment, so that the others really wait. The
 * latency is from the release until the next holder knows.
 */
record HandOff(String name, int waiters) implements Workload {
    private static final long HOLD_MILLIS = 2;

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        return SocketWork.open(
                stage, stage.servers(program), waiters + 1, (sessions, window) -> new Rotation(window, sessions));
    }

    /** The going round of one window. The lock is another one in each, so that no node has an advantage. */
    private static final class Rotation {
        private static final int ACQUIRE = 0;
        private static final int RELEASE = 1;
        private final SocketWork.Window window;
        private final String lock;
        private int activeClients;
        private LoadSession previousHolder;
        private long releasedNanos;

        Rotation(SocketWork.Window window, List<LoadSession> sessions) {
            this.window = window;
            lock = ",\"channel\":\"hand-" + window.number + "\",\"lockName\":\"l\"";
            activeClients = sessions.size();
            sessions.forEach(this::acquire);
        }

        private void acquire(LoadSession session) {
            session.send(
                    ACQUIRE,
                    "\"op\":\"acquireLock\"" + lock + ",\"retry\":true,\"create\":true",
                    reply -> onGrant(session));
        }

        private void onGrant(LoadSession holder) {
            if (previousHolder != null) {
                window.result.countOperation(System.nanoTime() - releasedNanos);
                queueAgainOrStop(previousHolder);
            }
            previousHolder = holder;
            window.after(HOLD_MILLIS, () -> {
                releasedNanos = System.nanoTime();
                holder.send(RELEASE, "\"op\":\"releaseLock\"" + lock, this::onReleased);
            });
        }

        private void queueAgainOrStop(LoadSession session) {
            if (!window.isOver()) {
                acquire(session);
            } else {
                activeClients--;
            }
        }

        private void onReleased(String reply) {
            if (activeClients == 1 && window.isOver()) {
                window.done();
            }
        }
    }
}
