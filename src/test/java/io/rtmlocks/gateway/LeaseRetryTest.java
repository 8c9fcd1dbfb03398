// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static io.rtmlocks.gateway.GatewayWithFakeShards.CHANNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.gateway.api.ApiClient.Answer;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.StampedReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A retry gets the lease as it is now, also at a node that has been paused and has yet to read the reply to the first attempt. */
class LeaseRetryTest {

    private static final String LEASES = "channels/c/leases";
    private static final String TERMS = "{\"lockNames\":[\"l\"],\"seconds\":60}";
    private static final long STALE_END = 1_000;
    private static final long PRESENT_END = 2_000;

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(60_000, 60_000);
    private final ApiClient backend = new ApiClient(gateway.port(), null).withKey("order-1");
    private int messages;

    @BeforeEach
    void announceLeaders() {
        gateway.announceFirstLeaders();
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void firstAttemptStillWaits_eachGetsItsOwnReply() {
        CompletableFuture<Answer> first = backend.start("POST", LEASES, TERMS);
        awaitAttempt(1);
        CompletableFuture<Answer> retry = backend.start("POST", LEASES, TERMS);

        answerInOrder(awaitAttempt(2));

        assertThat(endOf(first)).isEqualTo(STALE_END);
        assertThat(endOf(retry)).isEqualTo(PRESENT_END);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"POST|" + LEASES + "|" + TERMS, "PATCH|" + LEASES + "/a.1|{\"seconds\":60}"})
    void firstAttemptWasAbandoned_itsReplyDoesNotAnswerTheRetry(String method, String path, String body)
            throws Exception {
        try (var _ = backend.sendRaw(method, path, body)) {
            awaitAttempt(1);
        }
        Awaitility.await()
                .until(() -> !gateway.received(Command.SessionOffline.class).isEmpty());
        CompletableFuture<Answer> retry = backend.start(method, path, body);

        answerInOrder(awaitAttempt(2));

        assertThat(endOf(retry)).isEqualTo(PRESENT_END);
    }

    @Test
    void barrierIsLostWithItsStream_retryGetsTheReplyOfTheNextLeader() {
        var _ = backend.start("POST", LEASES, TERMS);
        awaitAttempt(1);
        CompletableFuture<Answer> retry = backend.start("POST", LEASES, TERMS);
        Caller caller = awaitAttempt(2);

        gateway.announceLeader(2);
        gateway.deliver(2, 0, reply(caller, PRESENT_END));

        assertThat(endOf(retry)).isEqualTo(PRESENT_END);
    }

    @Test
    void attemptAtAnotherNodeTakesOverTheWait_callerIsToldToRetry() {
        CompletableFuture<Answer> retry = backend.start("POST", LEASES, TERMS);
        Caller caller = awaitAttempt(1);

        gateway.deliver(1, 0, new Effect.SessionTransferred("node.n", caller.sessionId(), caller.epoch(), 1));

        retry.join().expect(504);
    }

    /** The copy was sent in time, but may have reached the shard only after it had forgotten the first one. */
    @Test
    void lateRefusalOfARepeatedCommit_isAnUnknownOutcome() {
        CompletableFuture<Answer> commit =
                new ApiClient(gateway.port(), null).start("POST", LEASES + "/a.1/commit", "{}");
        awaitAttempt(1);
        gateway.announceLeader(2);
        Caller caller = awaitAttempt(2);

        gateway.pause(60_000);
        Reply gone = new Reply.Rejected(
                Operation.COMMIT_LOCK, CHANNEL, "", new Rejection(Rejection.Kind.NOT_OWNER, "ended", null));
        gateway.deliver(
                2,
                0,
                new Effect.Replied(
                        "node.n", caller.sessionId(), caller.requestId(), false, new StampedReply(1, gone), null));

        commit.join().expect(504);
    }

    /** The shard may have forgotten the first copy, and would answer another one with 410 although the seat is sold. */
    @Test
    void commitThatIsOverdueAfterAPause_isNotSentToTheNextLeader() {
        CompletableFuture<Answer> commit =
                new ApiClient(gateway.port(), null).start("POST", LEASES + "/a.1/commit", "{}");
        awaitAttempt(1);

        gateway.pause(60_000);
        gateway.announceLeader(2);

        commit.join().expect(504);
        assertThat(gateway.received(Command.ClientRequest.class)).hasSize(1);
    }

    private Caller awaitAttempt(int number) {
        return Awaitility.await()
                .until(() -> gateway.received(Command.ClientRequest.class), attempts -> attempts.size() >= number)
                .get(number - 1)
                .caller();
    }

    /** Answers the first attempt, what the gateway has sent after it, and the retry. */
    private void answerInOrder(Caller retry) {
        gateway.deliver(1, messages++, reply(retry, STALE_END));
        for (Command.SessionOffline offline : gateway.received(Command.SessionOffline.class)) {
            gateway.deliver(1, messages++, new Effect.OfflineApplied("", offline.sessionId(), offline.epoch()));
        }
        gateway.deliver(1, messages++, reply(retry, PRESENT_END));
    }

    private static Effect reply(Caller caller, long endUtcMillis) {
        Lease lease = new Lease("a.1", "backend", "", 1);
        Lease.View view = new Lease.View(CHANNEL, "backend", lease, endUtcMillis, List.of(new Lease.Member("l", 7)));
        return new Effect.Replied(
                "node.n", caller.sessionId(), caller.requestId(), false, new StampedReply(1, view), null);
    }

    private static long endOf(CompletableFuture<Answer> response) {
        return response.join().json().getLong("expiresAt");
    }
}
