// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.config.HeapShares;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RawClient;
import io.rtmlocks.memory.ConnectionMemory;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Random pages of different users, each within its own limits. The seed decides what is typical of the crowd, such as long names or many
 * rights, and each page varies that.
 */
final class HonestCrowd implements AutoCloseable {

    static final int HALLS = 3;

    private static final String RIGHTS = "=subscribe,get,create,acquire,release";

    /** What a node may answer: success, an outcome to retry, or that its state is full. */
    private static final String[] EXPECTED_REPLIES = {"\"errorCode\":0,", "\"retryable\":true", "STATE_FULL"};

    private final Random random;
    private final List<RawClient> pages = new ArrayList<>();
    private final int rulesMax;
    private final int subscriptionsMax;
    private final String padding;
    private final String wildcard;
    private int users;

    HonestCrowd(Random random) {
        this.random = random;
        rulesMax = random.nextInt(20, 250);
        subscriptionsMax = random.nextInt(40, 100);
        padding = (random.nextBoolean() ? "x" : "ł").repeat(random.nextBoolean() ? 1 : 100);
        wildcard = random.nextBoolean() ? "*" : "";
    }

    /** @return about how much memory the page has asked for, whether or not it got it */
    long openPage(int port) {
        String user = "user-" + users++;
        List<String> rules = new ArrayList<>(List.of("hall-*" + RIGHTS, "document-*" + RIGHTS));
        IntStream.range(0, random.nextInt(rulesMax)).forEach(i -> rules.add(user + "-" + i + wildcard + "=get"));
        List<JsonObject> requests = new ArrayList<>();
        int subscriptions = random.nextInt(subscriptionsMax);
        for (int i = 0; i < subscriptions; i++) {
            String channel = "document-" + (random.nextInt(10) == 0 ? "" : user) + padding + i;
            requests.add(JsonObject.of("op", "subscribe", "channel", channel, "withQueue", random.nextBoolean()));
        }
        requests.add(JsonObject.of(
                "op",
                "acquireLock",
                "channel",
                "document-" + user,
                "lockName",
                "l",
                "create",
                true,
                "mode",
                random.nextBoolean() ? "shared" : "exclusive"));
        String hall = "hall-" + random.nextInt(HALLS);
        JsonObject ofHall = JsonObject.of("op", random.nextInt(4) == 0 ? "subscribe" : "getLock", "channel", hall);
        int kind = random.nextInt(10);
        RawClient page = logIn(port, user, rules);
        if (page != null && ask(page, 2, requests)) {
            switch (kind) {
                case 0 -> page.close();
                // On a slow line, the replies stay unread.
                case 1 -> send(page, 200, Collections.nCopies(10, ofHall));
                case 2, 3 -> ask(page, 200, Collections.nCopies(3, ofHall));
                default -> {}
            }
        }
        return HeapShares.CONNECTION_BYTES
                + Rights.of(rules).bytes()
                + (long) subscriptions * (ConnectionMemory.SUBSCRIPTION_BYTES + ConnectionMemory.CHANNEL_BYTES);
    }

    /** @return null if the node refuses the page */
    private @Nullable RawClient logIn(int port, String user, List<String> rules) {
        RawClient page = RawClient.upgraded(port);
        if (!ask(
                page,
                1,
                List.of(JsonObject.of(
                        "op",
                        "login",
                        "userId",
                        user,
                        "token",
                        ApiClient.token(user, rules.toArray(String[]::new)))))) {
            page.close();
            return null;
        }
        pages.add(page);
        return page;
    }

    private static void send(RawClient page, int firstId, List<JsonObject> requests) {
        for (int i = 0; i < requests.size(); i++) {
            page.write(RawClient.text(requests.get(i).put("id", firstId + i).encode()));
        }
    }

    /** @return false if the node has closed the connection */
    private static boolean ask(RawClient page, int firstId, List<JsonObject> requests) {
        send(page, firstId, requests);
        for (int replies = 0; replies < requests.size(); ) {
            RawClient.Received frame = page.nextFrame();
            if (frame.outcome().equals("end") || frame.outcome().equals("close 1013")) {
                return false;
            }
            if (frame.opcode() == RawClient.TEXT && frame.text().startsWith("{\"id\"")) {
                assertThat(frame.text()).containsAnyOf(EXPECTED_REPLIES);
                replies++;
            }
        }
        return true;
    }

    /** All pages ask for a hall at the same moment, as they would after an event. */
    void listAtOnce() {
        pages.forEach(page -> send(
                page,
                300,
                Collections.nCopies(3, JsonObject.of("op", "getLock", "channel", "hall-" + random.nextInt(HALLS)))));
    }

    @Override
    public void close() {
        pages.forEach(RawClient::close);
    }
}
