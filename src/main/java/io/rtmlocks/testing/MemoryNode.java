// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The lock service in memory: no node, no port, several users in one test, and a clock that only the test moves. The locks follow the same
 * code as those of a node.
 *
 * <pre>{@code
 * try (MemoryNode node = new MemoryNode()) {
 *     Grant grant = node.connect("alice").acquire("room", "seat-12", AcquireOptions.CREATE);
 *     node.revoke("room", "seat-12");
 *     assertTrue(grant.validFor().isZero());
 * }
 * }</pre>
 *
 * <p>What a method changes has reached the clients and their listeners when it returns. Thread-safe.
 */
public final class MemoryNode implements AutoCloseable {
    private final TestClock clock = new TestClock();
    private final MemoryGateway gateway = new MemoryGateway(clock);
    private final List<LocksClient> clients = new ArrayList<>();

    /** A client of this user that is logged in. Each call makes another one. */
    public LocksClient connect(String userId) {
        return connect(LocksClient.builder("ws://in-memory/rtm", userId));
    }

    /** The same with options of your own. Nodes and tokens do not matter. */
    public LocksClient connect(ClientBuilder options) {
        LocksClient client = options.connect(clock.loopOfClient(), gateway);
        synchronized (clients) {
            clients.add(client);
        }
        return client;
    }

    /** An operator takes a lock from its owner; the next waiter gets it. */
    public void revoke(String channel, String lockName) {
        run(() -> gateway.revoke(channel, lockName));
    }

    /** Breaks the connections of a user, and lets no other one through before {@link #reconnect}. The ttl of its locks runs. */
    public void disconnect(String userId) {
        run(() -> gateway.disconnect(userId));
    }

    /** The network is back. Clients connect again within 5 seconds: {@link #advance} the clock. */
    public void reconnect(String userId) {
        run(() -> gateway.reconnect(userId));
    }

    /**
     * Refuses the next request of this kind. The client repeats by itself what may still succeed, such as after -14009.
     *
     * @param operation as on the wire, such as {@code acquireLock}
     * @param errorCode one of protocol.md, such as -14010
     */
    public void refuseNext(String operation, int errorCode) {
        ErrorCode error = Stream.of(ErrorCode.values())
                .filter(each -> each.number() == errorCode)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such error: " + errorCode));
        run(() -> gateway.refuseNext(operation, error));
    }

    /** Moves the clock, and does what is due, each thing at its time. */
    public void advance(Duration duration) {
        clock.advance(duration.toMillis());
    }

    private void run(Runnable task) {
        clock.execute(task);
        clock.settle();
    }

    /** Closes all clients. */
    @Override
    public void close() {
        synchronized (clients) {
            for (LocksClient client : clients) {
                var unused = client.closeAsync();
            }
            clients.clear();
        }
        clock.settle();
    }
}
