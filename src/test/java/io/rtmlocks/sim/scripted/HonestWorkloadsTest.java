// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.Limit;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The busiest honest programs that we know, on a node with default limits and in virtual time. None of them meets a refusal or a delay,
 * or loses a lock, although several of them spend more than the allowance of a user. {@code -Drtm.seed} draws other delays of messages and
 * disks, and {@code -Drtm.honest.scale=10} makes the long ones ten times as long.
 */
@Tag(Tags.SLOW)
@Tag(Tags.SIMULATION)
class HonestWorkloadsTest {

    private static final int SCALE = Integer.getInteger("rtm.honest.scale", 1);

    private final List<TestClient> clients = new ArrayList<>();
    private SimulatedCluster cluster;

    private void start(String... settings) {
        cluster = SimulatedCluster.of(1, settings);
    }

    @AfterEach
    void noGuardHasActed() {
        Scrape metrics = cluster.metrics(0);
        for (Limit limit : Limit.values()) {
            String label = "{limit=\"" + Label.lowerCaseName(limit) + "\"}";
            assertThat(metrics.valueOrZero("rtm_refusals_total" + label))
                    .as(label)
                    .isZero();
            assertThat(metrics.valueOrZero("rtm_delays_total" + label))
                    .as(label)
                    .isZero();
        }
        assertThat(clients).noneMatch(TestClient::isClosed);
        assertThat(clients.stream().flatMap(client -> client.received().stream()))
                .noneMatch(
                        frame -> "LOCK_LOST".equals(frame.getString("type")) || frame.getInteger("errorCode", 0) != 0);
    }

    private List<TestClient> sessions(int count, IntFunction<String> userId) {
        List<TestClient> sessions = IntStream.range(0, count)
                .mapToObj(i -> cluster.login(0, userId.apply(i)))
                .toList();
        clients.addAll(sessions);
        return sessions;
    }

    /** Sends a request from each client at once, and waits for all replies. */
    private static void all(List<TestClient> senders, String op, IntFunction<List<Object>> fields) {
        long[] ids = IntStream.range(0, senders.size())
                .mapToLong(i -> senders.get(i).send(op, fields.apply(i).toArray()))
                .toArray();
        for (int i = 0; i < ids.length; i++) {
            JsonObject reply = senders.get(i).reply(ids[i]);
            assertThat(reply.getInteger("errorCode")).as(reply::encode).isZero();
        }
    }

    private static List<Object> lock(String channel, String name) {
        return List.of("channel", channel, "lockName", name, "create", true);
    }

    private void assertAllowanceWasExceeded(String userId) {
        long work = cluster.admin(0, HttpMethod.GET, "users/" + userId)
                .getJsonObject("user")
                .getLong("work");
        assertThat(work).isGreaterThan(15_000);
    }

    private void fillHall(List<TestClient> pool) {
        List<TestClient> senders = IntStream.range(0, 2_000)
                .mapToObj(i -> pool.get(i % pool.size()))
                .toList();
        all(senders, "setLock", seat -> List.of("channel", "hall", "lockName", "seat-" + seat));
    }

    @Test
    void poolOnAnUnevenDisk() {
        start("data.dir", "simulated");
        List<TestClient> pool = sessions(30, i -> "service");
        all(pool, "acquireLock", i -> lock("partitions", "partition-" + i));
        for (int round = 0; round < 80 * SCALE; round++) {
            String channel = "work-" + round % 32;
            all(pool, "acquireLock", i -> lock(channel, "item-" + i));
            all(pool, "releaseLock", i -> lock(channel, "item-" + i));
            cluster.runFor(100);
        }
        all(pool, "releaseLock", i -> lock("partitions", "partition-" + i));
    }

    @Test
    void workersThatAskForTheTicketTogetherWithTheLock() {
        start("cluster.secret", "s".repeat(32), "data.dir", "simulated");
        List<TestClient> workers = sessions(150, i -> "worker");
        for (int job = 0; job < 20 * SCALE; job++) {
            String prefix = "job-" + job + "-";
            for (int i = 0; i < workers.size(); i++) {
                workers.get(i).send("acquireLock", lock("jobs", prefix + i).toArray());
            }
            all(workers, "getTicket", i -> List.of("channel", "jobs", "lockName", prefix + i, "afterAcquire", true));
            all(workers, "releaseLock", i -> lock("jobs", prefix + i));
        }
    }

    @Test
    void clientForEachJob() {
        start();
        for (int job = 0; job < 100 * SCALE; job++) {
            TestClient worker = cluster.login(0, "worker");
            all(Collections.nCopies(25, worker), "acquireLock", i -> lock("jobs", "item-" + i));
            worker.callSuccessfully("logout");
        }
    }

    @ParameterizedTest
    @CsvSource({"70, 150, 10000", "1000, 10, 1000"})
    void editorWithViewers(int viewerCount, int saves, int textLength) {
        start();
        List<TestClient> viewers = sessions(viewerCount, i -> "viewer" + i);
        all(viewers, "subscribe", i -> List.of("channel", "text", "withStorage", true));
        TestClient editor = sessions(1, i -> "editor").get(0);
        for (int save = 1; save <= saves; save++) {
            JsonArray text = MetadataItems.of("text", save + "x".repeat(textLength));
            editor.callSuccessfully("setChannelMetadata", "channel", "text", "data", text);
            editor.callLock("acquireLock", "field" + save, "create", true);
            for (TestClient viewer : viewers) {
                assertThat(viewer.storageEvent("UPDATE").getLong("majorRevision"))
                        .isEqualTo(save);
            }
        }
    }

    @Test
    void kioskAccountOnTwoHundredDevices() {
        start();
        List<TestClient> devices = sessions(200, i -> "kiosk");
        all(devices, "subscribe", i -> List.of("channel", "board"));
        all(devices, "acquireLock", i -> lock("board", "device-" + i));
        for (int round = 0; round < 8; round++) {
            all(devices, "getLock", i -> List.of("channel", "board"));
        }
        all(devices, "releaseLock", i -> lock("board", "device-" + i));
        assertAllowanceWasExceeded("kiosk");
        assertThat(devices)
                .allMatch(device -> device.received().stream()
                                .filter(frame -> "ACQUIRED".equals(frame.getString("eventType")))
                                .count()
                        == 200);
    }

    @Test
    void thirtyTabsOnAFullHall() {
        start();
        List<TestClient> tabs = sessions(30, i -> "alice");
        fillHall(tabs);
        all(tabs, "subscribe", i -> List.of("channel", "hall"));
        all(tabs, "getLock", i -> List.of("channel", "hall"));
        all(Collections.nCopies(500, tabs.get(0)), "getLock", i -> List.of("channel", i == 499 ? "hall" : "page" + i));
    }

    @Test
    void serviceAccountThatDoesAllBackendWork() {
        start();
        for (int round = 0; round < 30 * SCALE; round++) {
            String hall = "hall" + round;
            JsonObject sale = JsonObject.of("storage", MetadataItems.of("sold", "yes"));
            List<Future<JsonObject>> checkouts = IntStream.range(0, 100)
                    .mapToObj(seat -> JsonObject.of(
                            "lockName", "seat" + seat, "create", true, "seconds", 60, "for", "buyer" + seat))
                    .map(terms -> cluster.startApiCall(0, "POST", hall, "leases", terms)
                            .compose(lease -> cluster.startApiCall(
                                    0, "POST", hall, "leases/" + lease.getString("id") + "/commit", sale)))
                    .toList();
            assertThat(checkouts)
                    .allMatch(checkout -> cluster.resultOf(checkout).getInteger("httpStatus") == 200);
            cluster.runFor(100);
        }
        assertAllowanceWasExceeded("backend");
    }

    /** At the scale of 10, these are 200,000 documents in the budget of a node with 512 MiB of heap. */
    @Test
    void documentsWithAChannelEach_usedOverTime() {
        start("limits.stateBytes", "" + 13_400_000L * SCALE, "cluster.shards", "4");
        for (int batch = 0; batch < 40; batch++) {
            List<TestClient> workers = IntStream.range(0, SCALE)
                    .mapToObj(i -> cluster.login(0, "archive"))
                    .toList();
            List<TestClient> senders = IntStream.range(0, 500 * SCALE)
                    .mapToObj(i -> workers.get(i % SCALE))
                    .toList();
            String prefix = "document-" + batch + "-";
            all(senders, "acquireLock", i -> lock(prefix + i, "edit"));
            all(senders, "releaseLock", i -> lock(prefix + i, "edit"));
            workers.forEach(worker -> worker.callSuccessfully("logout"));
            cluster.runFor(90_000);
        }
    }
}
