// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.List;

/**
 * Acquire, and release when the grant is there, over and over, each on a lock that nobody else wants. An operation is a pair; the
 * latency is that of the acquire.
 *
 * @param locksPerClient locks of each client, and so the requests it has under way
 */
record Pairs(String name, int clients, int locksPerClient) implements Workload {

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        return open(stage, stage.servers(program));
    }

    Work open(BenchmarkEnvironment stage, Servers servers) throws Exception {
        return SocketWork.ofStayingClients(stage, servers, clients, script());
    }

    SocketWork.ClientScript script() {
        return (sessions, window) -> new Loops(window, sessions);
    }

    @Override
    public String driverCommand() {
        return "pairs clients=" + clients + " inflight=" + locksPerClient;
    }

    /** All loops of one window. */
    private final class Loops {
        private final SocketWork.Window window;
        private int activeLoops;

        Loops(SocketWork.Window window, List<LoadSession> sessions) {
            this.window = window;
            activeLoops = sessions.size() * locksPerClient;
            for (LoadSession session : sessions) {
                for (int slot = 0; slot < locksPerClient; slot++) {
                    new Loop(session, slot).acquire();
                }
            }
        }

        private final class Loop {
            private final LoadSession session;
            private final int slot;
            private final String acquire;
            private final String release;
            private long requestNanos;

            Loop(LoadSession session, int slot) {
                this.session = session;
                this.slot = slot;
                String lock = ",\"channel\":\"c-" + session.user + "\",\"lockName\":\"l" + slot + '"';
                acquire = "\"op\":\"acquireLock\"" + lock + ",\"create\":true";
                release = "\"op\":\"releaseLock\"" + lock;
            }

            void acquire() {
                requestNanos = System.nanoTime();
                session.send(slot, acquire, this::onGrant);
            }

            private void onGrant(String reply) {
                window.result.latencies.recordValue(System.nanoTime() - requestNanos);
                session.send(slot, release, this::onReleased);
            }

            private void onReleased(String reply) {
                window.result.countOperation();
                if (!window.isOver()) {
                    acquire();
                } else if (--activeLoops == 0) {
                    window.done();
                }
            }
        }
    }
}
