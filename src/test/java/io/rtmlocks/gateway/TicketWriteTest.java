// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A backend writes to the storage of a channel with the ticket of a user (protocol/channels.md). */
class TicketWriteTest {
    private static final String SECRET = "0123456789012345678901234567890123456789";
    private static final int TICKET_REFUSED = -12008;
    private static final int FORBIDDEN = -12020;
    private static final int MALFORMED = -10014;

    private static String ticketOf(TestClient owner) {
        owner.callLock("acquireLock", "l", "create", true);
        return owner.callLock("getTicket", "l").getString("ticket");
    }

    private static JsonObject write(TestClient backend, String channel, String ticket) {
        return backend.request(
                "setChannelMetadata", "channel", channel, "data", MetadataItems.of("k", "v"), "ticket", ticket);
    }

    private static TestClient loginWithRights(RunningNode node, String user, String rights) {
        String token = new TokenBuilder(user, Instant.now().plusSeconds(60))
                .allow(List.of(rights))
                .sign(TokenKey.ofSecret(SECRET));
        TestClient client = node.connect();
        client.callSuccessfully("login", "userId", user, "token", token);
        return client;
    }

    @Test
    void backendWithATicket_writesInTheNameOfTheOwner_untilTheLockIsReleased() {
        try (RunningNode node = RunningNode.with()) {
            TestClient alice = node.login("alice");
            TestClient backend = node.login("backend");
            String ticket = ticketOf(alice);

            JsonObject written = backend.call(write(backend, "c", ticket));

            assertThat(written.getInteger("errorCode")).as(written.encode()).isZero();
            assertThat(written.getJsonObject("metadata").getJsonObject("k").getString("authorUid"))
                    .isEqualTo("alice");
            alice.callLock("releaseLock", "l");
            assertThat(backend.callRefused(TICKET_REFUSED, write(backend, "c", ticket))
                            .getString("reason"))
                    .contains("outdated");
        }
    }

    @Test
    void ticketThatIsNotForTheWrite_isRefused() {
        try (RunningNode node = RunningNode.with()) {
            TestClient alice = node.login("alice");
            TestClient backend = node.login("backend");
            String ticket = ticketOf(alice);
            String loginToken =
                    new TokenBuilder("alice", Instant.now().plusSeconds(60)).sign(TokenKey.ofSecret(SECRET));

            assertThat(backend.callRefused(TICKET_REFUSED, write(backend, "c", ""))
                            .getString("reason"))
                    .isEqualTo("the ticket was refused: it is empty");
            for (String wrong : List.of("x", ticket.substring(0, ticket.length() - 8) + "AAAAAAAA", loginToken)) {
                backend.callRefused(TICKET_REFUSED, write(backend, "c", wrong));
            }
            backend.callRefused(TICKET_REFUSED, write(backend, "d", ticket));
            backend.callRefused(TICKET_REFUSED, write(backend, "c", ticket).put("channelType", 2));
            backend.callRefused(MALFORMED, write(backend, "c", ticket).put("lockName", "l"));
        }
    }

    @Test
    void userAndBackend_bothNeedTheRightToWrite() {
        try (RunningNode node = RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", SECRET)) {
            TestClient reader = loginWithRights(node, "reader", "c=acquire,set,release,storage.read");
            TestClient writer = loginWithRights(node, "writer", "c=*");
            TestClient backend = loginWithRights(node, "backend", "c=storage.write");
            TestClient otherBackend = loginWithRights(node, "other", "d=storage.write");

            String ticketOfReader = ticketOf(reader);
            backend.callRefused(FORBIDDEN, write(backend, "c", ticketOfReader));
            reader.callLock("releaseLock", "l");

            String ticketOfWriter = ticketOf(writer);
            otherBackend.callRefused(FORBIDDEN, write(otherBackend, "c", ticketOfWriter));
            assertThat(backend.call(write(backend, "c", ticketOfWriter)).getInteger("errorCode"))
                    .isZero();
        }
    }
}
