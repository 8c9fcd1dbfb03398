// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.ForwardedRequest;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.gateway.session.Signatures;
import io.rtmlocks.gateway.socket.HttpConnections;
import io.rtmlocks.gateway.socket.HttpConnections.Response;
import io.rtmlocks.support.time.TimerWheel;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Forwards a client's HTTP request to the gateway that has its connection, and relays the response. If a part of the response is lost, or
 * that gateway is down, the client is told that its connection has ended. Confined to the gateway's context.
 *
 * <p>The id of a connection begins with the address of its gateway. Vert.x remembers every address to which it has sent a message, so a
 * client could fill the memory by inventing ids. Each id therefore ends with a signature, and a request is forwarded only if that signature
 * is valid.
 */
final class RequestForwarder implements HttpConnections.Gateways {

    private static final char SEPARATOR = '/';

    /** How long to wait for the other gateway. It is longer than any regular response stays open. */
    private static final int TIMEOUT_MILLIS = 30_000;

    private final NodeBus bus;
    private final SessionRegistry sessions;
    private final Signatures signatures;
    private final TimerWheel timers;
    private final Supplier<HttpConnections> connections;
    private final Map<Long, PendingResponse> pendingResponses = new HashMap<>();
    private long lastNumber;

    private static final class PendingResponse {
        private final String gateway;
        private final Response response;
        private final long deadlineMillis;
        private int nextPart;

        PendingResponse(String gateway, Response response, long deadlineMillis) {
            this.gateway = gateway;
            this.response = response;
            this.deadlineMillis = deadlineMillis;
        }
    }

    /** @param connections supplies the HTTP connections of this gateway */
    RequestForwarder(
            NodeBus bus,
            SessionRegistry sessions,
            Signatures signatures,
            TimerWheel timers,
            Supplier<HttpConnections> connections) {
        this.bus = bus;
        this.sessions = sessions;
        this.signatures = signatures;
        this.timers = timers;
        this.connections = connections;
    }

    @Override
    public String newConnectionId() {
        String name = bus.address() + SEPARATOR + sessions.newRandomId();
        return name + SEPARATOR + signatures.sign(signedPartOf(name));
    }

    /** Resume tokens are signed with the same secret. The prefix keeps the signature of an id from being valid for a token. */
    private static byte[] signedPartOf(String name) {
        return ("connection " + name).getBytes(StandardCharsets.UTF_8);
    }

    private boolean isIssued(String connection) {
        int end = connection.lastIndexOf(SEPARATOR);
        return signatures.isValid(signedPartOf(connection.substring(0, end)), connection.substring(end + 1));
    }

    @Override
    public boolean forward(String connection, Buffer body, Response response) {
        String receiver = connection.substring(0, Math.max(0, connection.indexOf(SEPARATOR)));
        if (receiver.equals(bus.address()) || !bus.liveNodes().isLive(receiver) || !isIssued(connection)) {
            return false;
        }
        long deadlineMillis = timers.millis() + TIMEOUT_MILLIS;
        pendingResponses.put(++lastNumber, new PendingResponse(receiver, response, deadlineMillis));
        bus.send(receiver, new ForwardedRequest(bus.address(), lastNumber, body.getBytes()));
        return true;
    }

    void onResponse(ForwardedRequest.Response part) {
        PendingResponse pending = pendingResponses.get(part.number());
        if (pending == null) {
            return;
        }
        boolean isComplete = part.part() == pending.nextPart++;
        if (!isComplete || part.isLast()) {
            pendingResponses.remove(part.number());
        }
        if (isComplete) {
            pending.response.write(part.lines(), part.isLast());
        } else {
            pending.response.write(HttpConnections.GONE, true);
        }
    }

    /** Serves the request of another gateway. */
    void serve(ForwardedRequest request) {
        connections.get().onForwarded(Buffer.buffer(request.body()), new Response() {
            private int nextPart;

            @Override
            public void write(String lines, boolean isLast) {
                bus.send(request.gateway(), new ForwardedRequest.Response(request.number(), nextPart++, lines, isLast));
            }
        });
    }

    /** Ends the responses that have timed out, or whose gateway is down. Called periodically. */
    void sweep() {
        for (Iterator<PendingResponse> all = pendingResponses.values().iterator(); all.hasNext(); ) {
            PendingResponse pending = all.next();
            if (timers.millis() > pending.deadlineMillis || !bus.liveNodes().isLive(pending.gateway)) {
                all.remove();
                pending.response.write(HttpConnections.GONE, true);
            }
        }
    }
}
