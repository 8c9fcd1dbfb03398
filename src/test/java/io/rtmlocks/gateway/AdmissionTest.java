// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway resumes few sessions at a time, and passes a shard's refusal on. The shard of these tests answers only when it is told to. */
class AdmissionTest {

    private static final long SECOND_LOGIN = 2 << 20;

    private GatewayWithFakeShards gateway = new GatewayWithFakeShards(60_000, 60_000);
    private long sentEffects;

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void tooManyResumes_urgentOnesGoFirstAndAbandonedOnesAreDropped() {
        List<TestClient> users = Stream.of("first", "second", "gone", "watcher", "owner")
                .map(this::userOfShard)
                .toList();
        resume(users.get(0), false);
        resume(users.get(1), false);
        awaitResumes(GatewayWithFakeShards.RESUMES_MAX);
        TestClient gone = resume(users.get(2), true);
        resume(users.get(3), false);
        resume(users.get(4), true);
        gone.disconnect();
        Awaitility.await()
                .until(() ->
                        gateway.counts().connections() == 7 && gateway.counts().queuedLogins() == 3);

        confirm(resumes().get(0));
        awaitResumes(3);
        confirm(resumes().get(1));

        assertThat(awaitResumes(4).subList(2, 4))
                .extracting(Command.SessionOnline::userId)
                .containsExactly("owner", "watcher");
    }

    @Test
    void replacedLogin_givesUpItsPlace() {
        gateway.close();
        gateway = new GatewayWithFakeShards(600_000, 600_000, Map.of(), 4);
        TestClient bob = userOfShard("bob");

        for (int logins = 1; logins <= 6; logins++) {
            resume(bob, true);
            awaitResumes(logins);
        }
    }

    @Test
    void manyResumesOfOneUser_leaveHalfOfThePlacesToOthers() {
        List<TestClient> ofBob =
                Stream.of("bob", "bob", "bob").map(this::userOfShard).toList();
        TestClient alice = userOfShard("alice");
        ofBob.forEach(each -> resume(each, true));
        Awaitility.await().until(() -> gateway.counts().queuedLogins() == 2);

        resume(alice, false);

        assertThat(awaitResumes(2)).extracting(Command.SessionOnline::userId).containsExactly("bob", "alice");
    }

    @Test
    void loginFailsAfterWaitingForItsTurn_itsConnectionEnds() {
        List<TestClient> ofBob = Stream.of("bob", "bob").map(this::userOfShard).toList();
        resume(ofBob.get(0), true);
        Command.SessionOnline first = awaitResumes(1).get(0);
        TestClient second = resume(ofBob.get(1), true);
        Awaitility.await().until(() -> gateway.counts().queuedLogins() == 1);
        gateway.failOnceIn("gateway.Login.findSession");

        confirm(first);

        assertThat(second.closeCode()).isEqualTo(1013);
    }

    @Test
    void loginFailsWhileItGetsItsSession_givesUpItsPlace() {
        TestClient moving = userOfShard("bob");
        gateway.close();
        gateway = new GatewayWithFakeShards(60_000, 60_000, Map.of("node.name", "other"));
        TestClient local = userOfShard("bob");
        gateway.failOnceIn("gateway.ClientConnection.logIn");
        assertThat(resume(moving, true).closeCode()).isEqualTo(1013);

        resume(local, true);

        assertThat(awaitResumes(1)).extracting(Command.SessionOnline::sessionId).containsExactly(local.sessionId);
    }

    @Test
    void timeoutOfLoginFails_itsConnectionEnds() {
        gateway.close();
        gateway = new GatewayWithFakeShards(500, 60_000);
        TestClient bob = userOfShard("bob");
        gateway.failOnceIn("gateway.Login.refuse");

        assertThat(resume(bob, true).closeCode()).isEqualTo(1013);
    }

    @Test
    @Tag(Tags.SLOW)
    void loginThatWaitsTooLong_isRefusedAndCostsTheShardsNothing() {
        List<TestClient> users =
                Stream.of("first", "second", "late").map(this::userOfShard).toList();
        resume(users.get(0), false);
        resume(users.get(1), false);
        awaitResumes(GatewayWithFakeShards.RESUMES_MAX);

        TestClient late = resume(users.get(2), false);

        assertOverloaded(late.take("the reply", frame -> frame.containsKey("errorCode")));
        assertThat(late.closeCode()).isEqualTo(1013);
        assertThat(resumes()).hasSize(GatewayWithFakeShards.RESUMES_MAX);
    }

    @Test
    void shardIsOverloaded_clientMayRetry() {
        TestClient alice = gateway.login("alice");
        long id = alice.send("acquireLock", "channel", "c", "lockName", "l");
        alice.awaitReplies();

        gateway.deliver(1, 0, new Effect.NotAccepted(alice.sessionId, id, true, false, null));

        assertOverloaded(alice.reply(id));
    }

    @ParameterizedTest
    @CsvSource({"false, -14009, DISK_FULL", "true, -14001, STATE_FULL"})
    void shardHasNoRoom_replyNamesWhatIsFull(boolean isStateFull, int code, String cause) {
        TestClient alice = gateway.login("alice");
        long id = alice.send("acquireLock", "channel", "c", "lockName", "l");
        alice.awaitReplies();

        gateway.deliver(1, 0, new Effect.NotAccepted(alice.sessionId, id, false, isStateFull, null));

        assertThat(TestClient.assertRefused(code, alice.reply(id))
                        .getJsonObject("detail")
                        .getString("cause"))
                .isEqualTo(cause);
    }

    /** The client repeats the wait as soon as it has the reply to its login, and that copy may be granted. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitIsRefusedAroundAResume_outcomeIsUnknown(boolean isBeforeResume) {
        TestClient former = gateway.login("alice");
        long id = former.send("acquireLock", "channel", "c", "lockName", "l", "retry", true);
        former.awaitReplies();
        former.disconnect();
        Awaitility.await().until(() -> gateway.counts().connections() == 0);
        Effect refusal = new Effect.NotAccepted(former.sessionId, id, true, false, null);

        if (isBeforeResume) {
            gateway.deliver(1, sentEffects++, refusal);
        }
        TestClient alice = resume(former, true);
        confirm(awaitResumes(1).get(0));
        if (!isBeforeResume) {
            // The first report lacks the wait, so the gateway asks again.
            confirm(awaitResumes(2).get(1));
            gateway.deliver(1, sentEffects++, refusal);
        }

        TestClient.assertRefused(-14002, alice.reply(id));
    }

    private static void assertOverloaded(JsonObject reply) {
        TestClient.assertRefused(-14009, reply);
        assertThat(reply.getBoolean("retryable")).isTrue();
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("OVERLOADED");
    }

    private TestClient userOfShard(String userId) {
        TestClient client = gateway.login(userId);
        client.send("acquireLock", "channel", "c", "lockName", "l");
        client.awaitReplies();
        return client;
    }

    private TestClient resume(TestClient former, boolean isUrgent) {
        TestClient client = gateway.connect();
        client.continueRequestIdsOf(former);
        String userId = former.loginReply.getString("userId");
        client.send("login", "userId", userId, "resumeToken", former.resumeToken, "urgent", isUrgent);
        return client;
    }

    private List<Command.SessionOnline> resumes() {
        return gateway.receivedCommands().stream()
                .filter(each -> each instanceof Command.SessionOnline online && online.epoch() > SECOND_LOGIN)
                .map(Command.SessionOnline.class::cast)
                .toList();
    }

    private List<Command.SessionOnline> awaitResumes(int count) {
        return Awaitility.await().until(this::resumes, resumes -> resumes.size() == count);
    }

    private void confirm(Command.SessionOnline online) {
        gateway.deliver(
                1,
                sentEffects++,
                new Effect.Resumed("node.n", online.sessionId(), online.epoch(), true, 0, List.of(), List.of(), false));
    }
}
