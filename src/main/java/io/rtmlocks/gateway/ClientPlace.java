// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.bus.ConnectionMemory;
import io.rtmlocks.bus.ConnectionMemory.Priority;
import io.rtmlocks.gateway.session.SessionBytes;
import io.rtmlocks.gateway.socket.ConnectionLimits;
import io.rtmlocks.telemetry.Limit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * What one client's connection takes of its node: one of {@code limits.connections}, and a part of the {@link ConnectionMemory}. A new
 * connection may use the headroom of both, because only its login shows whether it is an owner's. Confined to the gateway's context.
 */
final class ClientPlace {

    private final ConnectionMemory memory;
    private final AtomicInteger clients;
    private final int clientsMax;

    /** Connections that arrive later cannot take the place away before the login. */
    private final int clientsAtArrival;

    private long reservedBytes;
    private boolean isLeft;

    /** @param clients of the whole node; includes this one until {@link #leave} */
    ClientPlace(ConnectionMemory memory, AtomicInteger clients, int clientsMax) {
        this.memory = memory;
        this.clients = clients;
        this.clientsMax = clientsMax;
        this.clientsAtArrival = clients.incrementAndGet();
    }

    /**
     * Checks that the node has room for the whole connection at this priority, and reserves what is not reserved yet.
     *
     * @param access null before the login
     * @return the limit that refuses the connection, or null
     */
    @Nullable
    Limit take(@Nullable Access access, Priority priority) {
        if (isBeyondLimit(priority)) {
            return Limit.CONNECTIONS;
        }
        return resize(bytesOf(access), priority) ? null : Limit.CONNECTION_MEMORY;
    }

    boolean isBeyondLimit(Priority priority) {
        return Math.min(clientsAtArrival, clients.get())
                > clientsMax + priority.partOf(clientsMax / ConnectionLimits.HEADROOM_DIVISOR);
    }

    /** @return false if there is no room for a new login token. There always is for one that is no larger than an earlier one */
    boolean renew(Access access, Priority priority) {
        long bytes = bytesOf(access);
        return resize(bytes, priority) || bytes <= reservedBytes;
    }

    private static long bytesOf(@Nullable Access access) {
        return ConnectionMemory.CLIENT_BYTES + (access == null ? 0 : SessionBytes.ofLogin(access));
    }

    private boolean resize(long bytes, Priority priority) {
        boolean fits = !isLeft && memory.reserve(bytes - reservedBytes, priority);
        reservedBytes = fits ? bytes : reservedBytes;
        return fits;
    }

    /** Does nothing when it is called again. */
    void leave() {
        if (!isLeft) {
            isLeft = true;
            clients.decrementAndGet();
            memory.release(reservedBytes);
        }
    }
}
