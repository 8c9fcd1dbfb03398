// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Reading the journal of one node. {@link ApiClient} holds every response to the OpenAPI description. */
class JournalApiTest {

    private static RunningNode node;
    private static ApiClient shop;

    @BeforeAll
    static void start() {
        node = RunningNode.withoutRateLimits(
                "auth.mode",
                "jwt",
                "auth.hmacSecret",
                ApiClient.SECRET,
                "journal.channels",
                "hall-*",
                "journal.bytesPerShard",
                "16384");
        shop = new ApiClient(node.port(), ApiClient.token("shop", "*=*"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** @return the path of the lease */
    private static String take(String channel, String seat, String user) {
        JsonObject terms =
                JsonObject.of("lockName", seat, "seconds", 900, "create", true, "for", user, "ref", "order-" + user);
        return shop.post("channels/" + channel + "/leases", terms).expect(201).location();
    }

    private static JsonObject read(String path) {
        return shop.get("channels/" + path).expect(200).json();
    }

    private static Stream<JsonObject> objects(JsonObject page, String name) {
        return page.getJsonArray(name).stream().map(JsonObject.class::cast);
    }

    @Test
    void events_areReadFromACursor() {
        String lease = take("hall-1", "7", "alice");
        take("hall-1", "8", "bob");
        shop.post(lease + "/commit", new JsonObject()).expect(200);

        JsonObject first = read("hall-1/journal?lock=7&limit=1&after=");
        JsonObject second = read("hall-1/journal?lock=7&after=" + first.getString("cursor"));

        assertThat(objects(first, "events").map(event -> event.getString("type")))
                .containsExactly("hold.started");
        assertThat(first.getBoolean("hasMore")).isTrue();
        assertThat(objects(second, "events")
                        .map(event -> event.getJsonObject("data").getMap()))
                .singleElement()
                .satisfies(hold -> assertThat(hold)
                        .containsEntry("owner", "alice")
                        .containsEntry("ref", "order-alice")
                        .containsEntry("cause", "COMMITTED")
                        .containsEntry("leaseId", lease.substring(lease.lastIndexOf('/') + 1)));
        assertThat(read("hall-1/journal?after=" + second.getString("cursor")).getJsonArray("events"))
                .isEmpty();
        assertThat(shop.get("channels/hall-2/journal?after=" + second.getString("cursor"))
                        .expect(410)
                        .json()
                        .getString("cause"))
                .isEqualTo("STARTED_OVER");
    }

    @Test
    void holds_ofAPeriod_includeThoseThatBeganBeforeAndStillLast() {
        shop.send("DELETE", take("hall-3", "7", "alice"), null).expect(204);
        take("hall-3", "7", "bob");

        JsonObject all = read("hall-3/journal/holds?lock=7");
        JsonObject later = read("hall-3/journal/holds?lock=7&from=2999-03-03T00:00:00+01:00&to=2999-03-04T00:00:00Z");

        assertThat(objects(all, "holds").map(hold -> hold.getString("owner"))).containsExactly("alice", "bob");
        assertThat(all.getBoolean("complete")).isFalse();
        assertThat(objects(later, "holds").map(hold -> hold.getString("owner"))).containsExactly("bob");
        assertThat(later.getBoolean("complete")).isTrue();
        assertThat(read("hall-3/journal/holds?to=1000000000000").getJsonArray("holds"))
                .isEmpty();
    }

    @Test
    void cursorBeforeDroppedEvents_hasExpired() {
        String cursor = read("hall-4/journal").getString("cursor");
        for (int i = 0; i < 15; i++) {
            shop.send("DELETE", take("hall-4", "7", "alice"), null).expect(204);
        }

        assertThat(shop.get("channels/hall-4/journal?after=" + cursor)
                        .expect(410)
                        .json()
                        .getString("cause"))
                .isEqualTo("CURSOR_EXPIRED");
    }

    @Test
    void badRequests_areRefused() {
        assertThat(shop.get("channels/documents/journal").expect(404).json().getString("cause"))
                .isEqualTo("NO_JOURNAL");
        for (String query : List.of(
                "?after=1",
                "?limit=0",
                "?limit=1001",
                "?lock=",
                "/holds?from=Tuesday",
                "/holds?from=1800000000002&to=1800000000001",
                "/holds?to=1800000000")) {
            shop.get("channels/hall-5/journal" + query).expect(400);
        }
    }

    @Test
    void tokenOfAPage_cannotReadTheJournal() {
        new ApiClient(node.port(), ApiClient.token("alice", "hall-*=*"))
                .get("channels/hall-6/journal")
                .expect(403);
        ApiClient support = new ApiClient(node.port(), ApiClient.token("support", "hall-6=journal"));
        support.get("channels/hall-6/journal/holds").expect(200);
        support.get("channels/hall-7/journal").expect(403);
    }
}
