// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/** A lock changes and all subscribers of its channel hear of it. The latency is from the request until the last has the event. */
record FanOut(String name, int subscribers) implements Workload {
    private static final String CHANNEL = ",\"channel\":\"fan\"";
    private static final String LOCK = CHANNEL + ",\"lockName\":\"l\"";
    private static final String ACQUIRE = "\"op\":\"acquireLock\"" + LOCK + ",\"create\":true";
    private static final String RELEASE = "\"op\":\"releaseLock\"" + LOCK;

    @Override
    public Work open(BenchmarkEnvironment stage, Program program) throws Exception {
        return SocketWork.open(stage, stage.servers(program), subscribers + 1, new LockChanges());
    }

    /** The first client changes, all others hear. */
    private static final class LockChanges implements SocketWork.ClientScript {
        private LoadSession owner;
        private int subscriberCount;
        private int pendingSubscribers;
        private boolean isReplied;
        private Runnable onAllReceived = () -> {};

        @Override
        public Future<?> prepare(List<LoadSession> sessions) {
            owner = sessions.get(0);
            subscriberCount = sessions.size() - 1;
            pendingSubscribers = subscriberCount;
            isReplied = true;
            Promise<Void> snapshots = Promise.promise();
            onAllReceived = snapshots::tryComplete;
            return owner.send(ACQUIRE).compose(v -> owner.send(RELEASE)).compose(v -> {
                for (LoadSession session : sessions.subList(1, sessions.size())) {
                    session.onEvent(event -> onEvent());
                    session.send(0, "\"op\":\"subscribe\"" + CHANNEL, reply -> {});
                }
                return snapshots.future();
            });
        }

        private void onEvent() {
            pendingSubscribers--;
            completeIfAllReceived();
        }

        private void completeIfAllReceived() {
            if (pendingSubscribers == 0 && isReplied) {
                onAllReceived.run();
            }
        }

        @Override
        public void begin(List<LoadSession> sessions, SocketWork.Window window) {
            changeLock(window, true);
        }

        private void changeLock(SocketWork.Window window, boolean shouldAcquire) {
            pendingSubscribers = subscriberCount;
            isReplied = false;
            long startNanos = System.nanoTime();
            onAllReceived = () -> {
                window.result.countOperation(System.nanoTime() - startNanos);
                if (shouldAcquire || !window.isOver()) {
                    changeLock(window, !shouldAcquire);
                } else {
                    window.done();
                }
            };
            owner.send(0, shouldAcquire ? ACQUIRE : RELEASE, reply -> {
                isReplied = true;
                completeIfAllReceived();
            });
        }
    }
}
