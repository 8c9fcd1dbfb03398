// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The frames of the service in memory. */
class MemoryGatewayTest {
    private final TestClock clock = new TestClock();
    private final MemoryGateway gateway = new MemoryGateway(clock);

    private RawConnection logIn(String userId, String fields) {
        RawConnection connection = new RawConnection(gateway);
        connection.send("login", "'userId': '" + userId + "'" + fields);
        return connection;
    }

    private RawConnection resume(String token, int attempt) {
        return logIn("alice", ", 'resumeToken': '%s', 'attempt': %s".formatted(token, attempt));
    }

    private static JsonObject acquire(RawConnection client, String lockName) {
        return client.ask("acquireLock", lock(lockName) + ", 'retry': true, 'create': true");
    }

    private static String lock(String name) {
        return "'channel': 'room', 'lockName': '" + name + "'";
    }

    @Test
    void sessionsThatWaitForEachOther_areTold() {
        RawConnection alice = logIn("alice", "");
        RawConnection bob = logIn("bob", "");
        acquire(alice, "a");
        acquire(bob, "b");
        acquire(alice, "b");
        acquire(bob, "a");

        assertThat(alice.frames)
                .filteredOn(frame -> "DEADLOCK".equals(frame.getString("type")))
                .singleElement()
                .asString()
                .contains("\"lockName\":\"b\",\"requestId\":3,\"owner\":\"bob\"");
        assertThat(bob.frames)
                .filteredOn(frame -> "DEADLOCK".equals(frame.getString("type")))
                .hasSize(1);
    }

    @Test
    void ticketAfterAnAcquire_followsTheGrant() {
        RawConnection alice = logIn("alice", "");
        RawConnection bob = logIn("bob", "");
        acquire(alice, "a");
        acquire(bob, "a");
        bob.ask("getTicket", lock("a") + ", 'afterAcquire': true");
        alice.ask("releaseLock", lock("a"));

        assertThat(bob.last().getString("ticket")).isNotEmpty();
    }

    @Test
    void grantAndTicket_stateTheLatestEnd() {
        RawConnection alice = logIn("alice", "");
        assertThat(alice.ask("acquireLock", lock("a") + ", 'create': true, 'maxHoldSeconds': 60")
                        .getMap())
                .containsEntry("mode", "exclusive")
                .containsEntry("endsInMs", 60_000);
        clock.advance(1_000);
        assertThat(alice.ask("getTicket", lock("a")).getLong("endsInMs")).isEqualTo(59_000);
    }

    @Test
    void heartbeat_listsTheGrants_ifTheLoginAsks() {
        RawConnection alice = logIn("alice", ", 'withHeld': true");
        RawConnection bob = logIn("bob", "");
        long token = acquire(alice, "a").getLong("fencingToken");
        acquire(alice, "b");
        alice.send("releaseLock", lock("b"));
        clock.advance(5_000);

        assertThat(alice.last().getJsonArray("held"))
                .containsExactly(JsonObject.of(
                        "channel", "room", "channelType", "MESSAGE", "lockName", "a", "fencingToken", token));
        assertThat(bob.last().getMap()).containsKey("acked").doesNotContainKey("held");
    }

    @Test
    void lateLogin_isRefused_andALaterOneTakesTheSessionOver() {
        RawConnection first = logIn("alice", "");
        String token = first.last().getString("resumeToken");
        RawConnection second = resume(token, 2);
        assertThat(second.last().getBoolean("resumed")).isTrue();
        assertThat(first.closedWith).isEqualTo(4409);

        RawConnection late = resume(token, 1);

        assertThat(late.last().getJsonObject("detail").getString("cause")).isEqualTo("OUTDATED_LOGIN");
        assertThat(late.closedWith).isEqualTo(1013);
        assertThat(second.closedWith).isZero();
        assertThat(resume(second.last().getString("resumeToken"), 1).last().getBoolean("resumed"))
                .isTrue();
    }

    @Test
    void sessionKey_resumesTheSessionOfItsUserOnly() {
        acquire(logIn("alice", ", 'sessionKey': 'k', 'attempt': 1"), "a");

        JsonObject ofBob = logIn("bob", ", 'sessionKey': 'k', 'attempt': 2").last();
        JsonObject ofAlice =
                logIn("alice", ", 'sessionKey': 'k', 'attempt': 2").frames.get(0);

        assertThat(ofBob.getBoolean("resumed")).isFalse();
        assertThat(ofAlice.getJsonArray("held")).hasSize(1);
    }

    @Test
    void sessionThatLoggedOut_isNotResumed() {
        RawConnection alice = logIn("alice", "");
        String token = alice.last().getString("resumeToken");
        alice.send("logout", "'unknown': 1");
        assertThat(alice.closedWith).isEqualTo(1000);
        assertThat(resume(token, 1).last().getBoolean("resumed")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "false, 1000, 0",
        "false, 1001, 2000",
        "false, 4000, 10000",
        "true, 1000, 10000",
        "true, 1001, 10000",
        "true, 4001, 2000"
    })
    void closeCode_decidesWhenTheLockIsFree(boolean announcesLeave, int code, long freeAfterMillis) {
        RawConnection alice = logIn("alice", ", 'announcesLeave': " + announcesLeave);
        RawConnection bob = logIn("bob", "");
        acquire(alice, "a");
        acquire(bob, "a");

        alice.close(code);
        clock.advance(20_000);

        assertThat(bob.frames)
                .filteredOn(frame -> frame.containsKey("waitedMs"))
                .extracting(frame -> frame.getLong("waitedMs"))
                .containsExactly(freeAfterMillis);
    }
}
