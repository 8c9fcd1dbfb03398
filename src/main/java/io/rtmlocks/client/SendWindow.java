// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the requests that are on their way, so that the client hears of a rate limit before it has sent a whole batch, and heartbeats
 * never wait behind one.
 *
 * <p>An acquire that waits in a lock's queue has no reply, but must not take up room for long. If the window stays full, the client sends a
 * ping. A node handles frames in order, so the ping's reply shows that the node has accepted the acquires before it. Confined to the event
 * loop.
 */
final class SendWindow {
    private static final int REQUESTS_MAX = 256;
    private static final long PING_AFTER_MILLIS = 100;

    private final EventLoop loop;
    private final Supplier<CompletableFuture<?>> ping;
    private final Runnable onRoom;
    private final Set<Requests.Request> requests = new HashSet<>();
    private long departures;
    private boolean isProbing;

    /** @param onRoom is called when a request has left the window */
    SendWindow(EventLoop loop, Supplier<CompletableFuture<?>> ping, Runnable onRoom) {
        this.loop = loop;
        this.ping = ping;
        this.onRoom = onRoom;
    }

    boolean isFull() {
        return requests.size() >= REQUESTS_MAX;
    }

    void add(Requests.Request request) {
        requests.add(request);
    }

    void remove(Requests.Request request) {
        if (requests.remove(request)) {
            departures++;
            onRoom.run();
        }
    }

    /** The requests and the ping have ended with their connection. */
    void clear() {
        requests.clear();
        departures++;
        isProbing = false;
    }

    /** Called while requests are waiting for room. */
    void probeIfStuck() {
        if (isProbing) {
            return;
        }
        isProbing = true;
        long departuresBefore = departures;
        loop.schedule(PING_AFTER_MILLIS, () -> {
            List<Requests.Request> queued = requests.stream()
                    .filter(request -> request.mayBeQueued() && request.isInFlight())
                    .toList();
            if (departures != departuresBefore || queued.isEmpty()) {
                endProbe(List.of());
            } else {
                var unused =
                        ping.get().whenComplete((reply, failure) -> endProbe(failure == null ? queued : List.of()));
            }
        });
    }

    private void endProbe(List<Requests.Request> accepted) {
        isProbing = false;
        accepted.forEach(this::remove);
        onRoom.run();
    }
}
