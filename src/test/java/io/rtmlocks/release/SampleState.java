// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.version.FormatVersion;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * The owners, waiters, leases, rooms, storage and journal in a {@linkplain RecordedFolders recorded folder}. They are written and checked
 * through the public protocols. Each exists twice: in the shard's snapshot, and in the log entries that follow it.
 *
 * @param facts what the release that wrote them has replied
 */
public record SampleState(JsonObject facts) {

    private static final int TTL_SECONDS = 277;
    private static final int LEASE_SECONDS = 3_600;

    /** Together, these writes are more than a log holds before it takes a snapshot. */
    private static final int PADDING_WRITES = 560;

    private static final String PADDING = "x".repeat(8_000);

    private static final int FIRST_FORMAT_WITH_ROOMS = 22;

    /** Leases and the HTTP API came with the same format as the journal. */
    static boolean hasJournal(int format) {
        return format >= FormatVersion.JOURNAL;
    }

    /** @param prefix begins the names of all locks and stored items */
    static SampleState write(NodeClients node, int format, String prefix) {
        JsonObject inSnapshot = writePart(node, format, prefix + "-snapshot");
        TestClient writer = node.login("writer");
        for (int i = 0; i < PADDING_WRITES; i++) {
            store(writer, "padding", PADDING);
        }
        store(writer, "padding", "");
        JsonObject inLog = writePart(node, format, prefix + "-log");

        JsonObject facts = JsonObject.of("parts", JsonArray.of(inSnapshot, inLog), "storage", storageOf(writer));
        if (hasJournal(format)) {
            facts.put("journal", node.get("journal"));
        }
        return new SampleState(facts);
    }

    private static JsonObject writePart(NodeClients node, int format, String name) {
        TestClient owner = node.login("alice");
        store(owner, name, "saved ✓");
        owner.callLock("setLock", name, "ttl", TTL_SECONDS);
        owner.callLock("acquireLock", name);
        owner.callLock("releaseLock", name);
        long token = owner.callLock("acquireLock", name).getLong("fencingToken");
        TestClient waiter = node.login("bob");
        long waitId = waiter.queueFor(name);

        JsonObject part = new JsonObject()
                .put("name", name)
                .put("fencingToken", token)
                .put("owner", owner.resumeToken)
                .put("waiter", waiter.resumeToken)
                .put("waitId", waitId);
        if (format >= FIRST_FORMAT_WITH_ROOMS) {
            part.put("stage", writeStage(node, name + "-stage"));
            part.put("removedRevision", storeIn(owner, name + "-removed"));
            owner.callSuccessfully("removeChannel", "channel", name + "-removed");
        }
        return hasJournal(format) ? part.put("lease", takeLease(node, name)) : part;
    }

    /** A moderated lock whose host has admitted the second waiter, and moved the third ahead of the first. */
    private static JsonObject writeStage(NodeClients node, String name) {
        TestClient host = node.login("host");
        host.callLock("setLock", name, "moderated", true, "ttl", TTL_SECONDS);
        List.of("carol", "dave", "erin").forEach(userId -> node.login(userId).queueFor(name));
        host.callLock("admitWaiter", name, "userId", "dave");
        host.callLock("moveWaiter", name, "userId", "erin", "position", 1);
        JsonArray queue = JsonArray.of(JsonObject.of("userId", "erin"), JsonObject.of("userId", "carol"));
        return JsonObject.of("lockName", name, "moderated", true, "owner", "dave", "queue", queue);
    }

    /** @return the revision of the channel's storage after a write */
    private static long storeIn(TestClient client, String channel) {
        JsonArray data = JsonArray.of(JsonObject.of("key", "k", "value", "v"));
        return client.callSuccessfully("setChannelMetadata", "channel", channel, "data", data)
                .getLong("majorRevision");
    }

    private static void store(TestClient client, String key, String value) {
        JsonArray data = JsonArray.of(JsonObject.of("key", key, "value", value));
        client.callSuccessfully("setChannelMetadata", "channel", "c", "data", data);
    }

    private static JsonObject storageOf(TestClient client) {
        JsonObject reply = client.callSuccessfully("getChannelMetadata", "channel", "c");
        return JsonObject.of("majorRevision", reply.getValue("majorRevision"), "metadata", reply.getValue("metadata"));
    }

    /** A second call is a retry, because it has the same idempotency key. */
    private static JsonObject takeLease(NodeClients node, String name) {
        JsonObject body = JsonObject.of("lockName", name + "-leased", "create", true, "seconds", LEASE_SECONDS);
        JsonObject lease = node.post("leases", name, body);
        return JsonObject.of(
                "id", lease.getString("id"), "owner", lease.getString("owner"), "locks", lease.getValue("locks"));
    }

    private List<JsonObject> parts() {
        return facts.getJsonArray("parts").stream().map(JsonObject.class::cast).toList();
    }

    /** Checks a node that has opened the folder in place. Everything is there, and each waiter gets its lock from the owner. */
    void assertContinuedBy(NodeClients node) {
        TestClient reader = node.login("reader");
        assertHas(storageOf(reader), facts.getValue("storage"), "storage");
        if (facts.containsKey("journal")) {
            JsonObject journal = facts.getJsonObject("journal");
            assertThat(journal.getJsonArray("events")).isNotEmpty();
            assertHas(node.get("journal").getValue("events"), journal.getValue("events"), "journal");
            assertThat(node.get("journal?after=" + journal.getString("cursor")).getJsonArray("events"))
                    .isEmpty();
        }
        for (JsonObject part : parts()) {
            if (part.containsKey("lease")) {
                JsonObject lease = part.getJsonObject("lease");
                assertHas(node.get("leases/" + lease.getString("id")), lease, "lease");
                assertHas(takeLease(node, part.getString("name")), lease, "retried lease");
            }
            if (part.containsKey("stage")) {
                JsonObject stage = part.getJsonObject("stage");
                assertHas(reader.lockView(stage.getString("lockName")), stage, "stage");
                assertThat(storeIn(reader, part.getString("name") + "-removed"))
                        .isGreaterThan(part.getLong("removedRevision"));
            }
            assertHandOver(node, reader, part);
        }
    }

    private static void assertHandOver(NodeClients node, TestClient reader, JsonObject part) {
        String name = part.getString("name");
        long token = part.getLong("fencingToken");
        assertHas(reader.lockView(name), JsonObject.of("owner", "alice", "ttl", TTL_SECONDS, "waiters", 1), name);

        TestClient owner = resume(node, "alice", part.getString("owner"));
        assertThat(owner.loginReply.getJsonArray("held")).hasSize(1);
        JsonObject held = owner.loginReply.getJsonArray("held").getJsonObject(0);
        assertHas(held, JsonObject.of("lockName", name, "fencingToken", token), "held");

        TestClient waiter = resume(node, "bob", part.getString("waiter"));
        JsonObject wait = waiter.lockRequest("acquireLock", name, "retry", true).put("id", part.getLong("waitId"));
        // An id that the owner's session has not used.
        owner.callSuccessfully(owner.lockRequest("releaseLock", name).put("id", 1_000_000));
        assertThat(waiter.callSuccessfully(wait).getLong("fencingToken")).isGreaterThan(token);
    }

    /** Logs in again until every shard has reported what the session holds. */
    private static TestClient resume(NodeClients node, String userId, String resumeToken) {
        TestClient client = Awaitility.await("a login")
                .until(
                        () -> {
                            TestClient next = node.connect();
                            next.login(userId, resumeToken);
                            return next;
                        },
                        next -> !next.loginReply.containsKey("partial"));
        assertThat(client.loginReply.getBoolean("resumed"))
                .as(client.loginReply.encode())
                .isTrue();
        return client;
    }

    /** Checks a node that was restored from a backup. The storage and the locks are there, but the sessions are not. */
    public void assertRestoredBy(NodeClients node) {
        TestClient reader = node.login("reader");
        JsonObject items = storageOf(reader).getJsonObject("metadata");
        JsonObject recorded = facts.getJsonObject("storage").getJsonObject("metadata");
        assertThat(items.fieldNames()).containsExactlyInAnyOrderElementsOf(recorded.fieldNames());
        for (String key : recorded.fieldNames()) {
            assertThat(items.getJsonObject(key).getString("value"))
                    .isEqualTo(recorded.getJsonObject(key).getString("value"));
        }
        assertLocksRestoredBy(node);
    }

    /** Each lock has its ttl, and is granted with a higher fencing token than its owner in the backup had. */
    public void assertLocksRestoredBy(NodeClients node) {
        TestClient reader = node.login("reader");
        for (JsonObject part : parts()) {
            String name = part.getString("name");
            assertThat(reader.lockView(name).getInteger("ttl")).isEqualTo(TTL_SECONDS);
            assertThat(reader.callLock("acquireLock", name).getLong("fencingToken"))
                    .isGreaterThan(part.getLong("fencingToken"));
            if (part.containsKey("stage")) {
                assertHas(reader.lockView(name + "-stage"), JsonObject.of("moderated", true), "stage");
            }
        }
    }

    /** Compares two JSON values. An object may have further fields, which later releases have added. */
    private static void assertHas(Object actual, Object recorded, String path) {
        if (recorded instanceof JsonObject object && actual instanceof JsonObject other) {
            object.fieldNames().forEach(key -> assertHas(other.getValue(key), object.getValue(key), path + "." + key));
        } else if (recorded instanceof JsonArray array && actual instanceof JsonArray other) {
            assertThat(other).as(path).hasSameSizeAs(array);
            for (int i = 0; i < array.size(); i++) {
                assertHas(other.getValue(i), array.getValue(i), path + "[" + i + "]");
            }
        } else {
            assertThat(actual).as(path).isEqualTo(recorded);
        }
    }
}
