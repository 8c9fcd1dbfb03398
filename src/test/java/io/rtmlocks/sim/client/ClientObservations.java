// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Records the frames that a client gets in its session, and checks them against the protocol (protocol/README.md). */
public final class ClientObservations {

    private final Simulation simulation;
    private final Client client;
    private final Map<Long, Integer> requestCounts = new HashMap<>();
    private final Map<Long, Integer> replyCounts = new HashMap<>();
    private final Map<Long, String> outcomeById = new HashMap<>();
    private final Set<HeldLocks.Grant> lostGrants = new HashSet<>();
    private final Map<ChannelKey, Long> lastSeqs = new HashMap<>();
    private final Map<ChannelKey, Long> lastRevisions = new HashMap<>();
    private final Map<ChannelKey, JsonObject> storages = new HashMap<>();

    ClientObservations(Simulation simulation, Client client) {
        this.simulation = simulation;
        this.client = client;
    }

    /** A new session starts. */
    void onNewSession() {
        requestCounts.clear();
        replyCounts.clear();
        outcomeById.clear();
        lostGrants.clear();
    }

    /** A new connection starts without subscriptions. Events that were sent to the former one may come again. */
    void onNewConnection() {
        requestCounts.replaceAll((id, times) -> replyCounts.containsKey(id) ? times + 1 : times);
        lastSeqs.clear();
        lastRevisions.clear();
    }

    void onUnsubscribed(ChannelKey channel) {
        lastSeqs.remove(channel);
        lastRevisions.remove(channel);
        simulation.notifyInvariants(invariant -> invariant.onUnsubscribed(client, channel));
    }

    void onRequest(long id) {
        requestCounts.merge(id, 1, Integer::sum);
    }

    /** A request has one reply for each time that it was sent. */
    void onReply(long id, String text) {
        int replyCount = replyCounts.merge(id, 1, Integer::sum);
        if (requestCounts.containsKey(id) && replyCount > requestCounts.get(id)) {
            throw new InvariantViolation(
                    "OneReply", client.name() + " asked " + requestCounts.get(id) + " times and heard also: " + text);
        }
    }

    void onOutcome(long id, String text) {
        outcomeById.put(id, text);
    }

    /** A repeated request gets the same reply. */
    void checkSameOutcome(long id, String text) {
        String first = outcomeById.get(id);
        if (first != null && !first.equals(text)) {
            throw new InvariantViolation(
                    "OneOutcome", client.name() + " heard " + first + ", and when it asked again " + text);
        }
    }

    /** Whether the client has seen the last event of each channel. */
    public boolean hasAllEvents() {
        return Simulation.CHANNELS.stream()
                .allMatch(channel ->
                        lastSeq(channel) == simulation.historyOf(channel).lastSeq(channel));
    }

    void onLockLost(HeldLocks.Grant endedGrant) {
        lostGrants.add(endedGrant);
    }

    /** The grants that the client did not release itself. */
    public Set<HeldLocks.Grant> lostGrants() {
        return lostGrants;
    }

    void onLockEvent(ChannelKey channel, JsonObject event, String text) {
        long seq = event.getLong("seq");
        lastSeqs.put(channel, seq);
        if (event.getString("eventType").equals("SNAPSHOT")) {
            simulation.count("snapshots seen");
            simulation.notifyInvariants(invariant -> invariant.onSnapshot(client, channel, seq, text));
        } else {
            simulation.count("events seen");
            simulation.notifyInvariants(invariant -> invariant.onEvent(client, channel, seq, text));
        }
    }

    /** The {@code seq} of the last event it got, -1 for none. */
    public long lastSeq(ChannelKey channel) {
        return lastSeqs.getOrDefault(channel, -1L);
    }

    /** After a snapshot, each revision of a channel's storage comes exactly once. */
    void onStorageEvent(ChannelKey channel, JsonObject event, String text) {
        long revision = event.getLong("majorRevision");
        boolean isSnapshot = event.getString("eventType").equals("SNAPSHOT");
        Long previousRevision = lastRevisions.put(channel, revision);
        if (!isSnapshot && (previousRevision == null || previousRevision + 1 != revision)) {
            throw new InvariantViolation(
                    "StorageInOrder", client.name() + " heard after " + previousRevision + ": " + text);
        }
        boolean isWhole = !event.getString("eventType").equals("CHANGES");
        JsonObject copy = (isWhole ? new JsonObject() : storages.get(channel)).mergeIn(event.getJsonObject("metadata"));
        event.getJsonArray("removed", new JsonArray())
                .forEach(item -> copy.remove(((JsonObject) item).getString("key")));
        storages.put(channel, copy);
    }

    /** The revision of each item, in the copy of the storage that the client keeps. */
    public Map<String, Long> itemRevisions(ChannelKey channel) {
        Map<String, Long> revisions = new HashMap<>();
        JsonObject copy = storages.getOrDefault(channel, new JsonObject());
        copy.fieldNames()
                .forEach(key -> revisions.put(key, copy.getJsonObject(key).getLong("revision")));
        return revisions;
    }

    /** @return -1 for none */
    public long lastRevision(ChannelKey channel) {
        return lastRevisions.getOrDefault(channel, -1L);
    }
}
