// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Queue;

/** Periodically reads a channel of each shard through one node, and records the times and results. */
final class Prober {

    private static final long PERIOD_MS = 150;
    private static final long RECONNECT_MS = 100;

    /**
     * One request and its reply.
     *
     * @param code the error code; 0 for success
     */
    record Probe(int node, int shard, long sentNanos, long repliedNanos, int code) {}

    private final ClientNetwork network;
    private final int node;
    private final List<String> channels;
    private final Queue<Probe> probes;
    private volatile boolean isStopped;
    private volatile Connection connection;
    private long lastId;

    /** @param channels one channel for each shard, in the order of the shards */
    Prober(ClientNetwork network, int node, List<String> channels, Queue<Probe> probes) {
        this.network = network;
        this.node = node;
        this.channels = channels;
        this.probes = probes;
    }

    /** Connects, and reconnects after a failure until {@link #stop}. */
    void connect() {
        network.vertx()
                .executeBlocking(
                        () -> Connection.to(network.directAddress(node), network.webSockets(), this::onEvent), false)
                .onSuccess(this::login)
                .onFailure(failure -> reconnectLater());
    }

    private void reconnectLater() {
        if (!isStopped) {
            network.vertx().setTimer(RECONNECT_MS, id -> connect());
        }
    }

    private void onEvent(JsonObject event) {
        if ("heartbeat".equals(event.getString("event")) && connection != null) {
            connection.send(new JsonObject().put("op", "heartbeat").put("n", event.getLong("n")));
        }
    }

    private synchronized long nextId() {
        return ++lastId;
    }

    private void login(Connection newConnection) {
        connection = newConnection;
        String user = "prober" + node;
        JsonObject request = new JsonObject()
                .put("id", nextId())
                .put("op", "login")
                .put("userId", user)
                .put("token", ClientNetwork.loginToken(user));
        newConnection.request(request).whenComplete((welcome, failure) -> {
            if (failure != null || welcome.getInteger("errorCode") != 0) {
                newConnection.drop();
                reconnectLater();
                return;
            }
            for (int shard = 0; shard < channels.size(); shard++) {
                probe(newConnection, shard);
            }
        });
    }

    private void probe(Connection probedConnection, int shard) {
        if (isStopped) {
            probedConnection.close();
            return;
        }
        long sentNanos = System.nanoTime();
        JsonObject request = new JsonObject()
                .put("id", nextId())
                .put("op", "getLock")
                .put("channel", channels.get(shard))
                .put("channelType", 1);
        probedConnection.request(request).whenComplete((reply, failure) -> {
            if (failure == null) {
                probes.add(new Probe(node, shard, sentNanos, System.nanoTime(), reply.getInteger("errorCode")));
            } else if (shard == 0 && probedConnection == connection) {
                connection = null;
                reconnectLater();
            }
        });
        network.vertx().setTimer(PERIOD_MS, id -> {
            if (probedConnection == connection) {
                probe(probedConnection, shard);
            }
        });
    }

    void stop() {
        isStopped = true;
    }
}
