// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.history.History;
import io.rtmlocks.history.ObservedEvent;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Subscribes to all channels and records their events. Subscribes again after each reconnect. */
final class Subscriber {

    private static final long POLL_MILLIS = 200;

    private final LoadClient client;
    private final History history;
    private final List<String> channels;
    private final Map<String, Long> lastSeqByChannel = new ConcurrentHashMap<>();
    private volatile boolean isStopped;

    Subscriber(ClientNetwork network, History history, int node, List<String> channels) {
        this.history = history;
        this.channels = channels;
        client = new LoadClient(network, history, "watcher" + node, node, this::onEvent);
    }

    /** The number of the last event of the channel; -1 before the first. */
    long lastSeqByChannel(String channel) {
        return lastSeqByChannel.getOrDefault(channel, -1L);
    }

    private void onEvent(JsonObject event) {
        if (!"lock".equals(event.getString("event"))) {
            return;
        }
        Map<String, ObservedEvent.LockOwner> snapshot = new HashMap<>();
        if (event.getJsonArray("snapshot") != null) {
            event.getJsonArray("snapshot").forEach(each -> {
                JsonObject lock = (JsonObject) each;
                snapshot.put(
                        lock.getString("lockName"),
                        new ObservedEvent.LockOwner(lock.getString("owner"), lock.getLong("fencingToken")));
            });
        }
        String channel = event.getString("channel");
        history.add(new ObservedEvent(
                client.user + "#" + client.connectionCount(),
                channel,
                event.getString("eventType"),
                event.getLong("seq"),
                event.getString("lockName", ""),
                event.getString("owner", ""),
                event.getLong("fencingToken", 0L),
                snapshot));
        lastSeqByChannel.put(channel, event.getLong("seq"));
    }

    void run() throws Exception {
        int subscribedConnection = 0;
        while (!isStopped) {
            if (client.isCutOff()) {
                client.reconnect();
            }
            // A request that is sent again may have changed the connection.
            if (client.connectionCount() != subscribedConnection) {
                subscribedConnection = client.connectionCount();
                for (String channel : channels) {
                    client.requestUntilDecided(
                            (from, to, reply) -> {}, "subscribe", "channel", channel, "channelType", 1);
                }
            }
            RealTime.sleepMillis(POLL_MILLIS);
        }
        client.close();
    }

    void stop() {
        isStopped = true;
    }
}
