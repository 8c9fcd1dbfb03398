// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.Seeds;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests for one lock take effect in the order in which they were made, whichever of them the service refuses for the moment. */
class LockOrderTest {
    private static final Map<String, Object> LOCK = Map.of("channel", "c", "lockName", "l");
    private static final List<Integer> TEMPORARY_REFUSALS = List.of(-10021, -14002, -14009);
    private static final Seeds SEEDS = new Seeds(500, 500, 5_000);

    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.loggedIn();

    @ParameterizedTest
    @ValueSource(ints = {-10021, -14002, -14009})
    void acquire_waitsForARefusedSetLock(int code) {
        client.request("setLock", LOCK);
        node.refuse(node.expect("setLock"), code);
        client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.loop.advance(1_000);

        JsonObject retry = node.expect("setLock");
        node.expectNothing();
        node.reply(retry, Map.of());
        node.expect("acquireLock");
    }

    @Test
    void acquire_waitsForTheAnswerToARemoval() {
        client.request("removeLock", LOCK);
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        node.refuse(node.expect("removeLock"), -10021);
        node.loop.advance(1_000);
        JsonObject removal = node.expect("removeLock");
        node.expectNothing();

        node.reply(removal, Map.of());

        node.grant(node.expect("acquireLock"), 8, 30);
        assertThat(grant.join().token()).isEqualTo(8);
    }

    @Test
    void acquire_thatOvertookASetLock_andFailed_isRepeated_andItsReleaseNamesTheNewId() {
        client.request("setLock", LOCK);
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.refuse(node.expect("setLock"), -10021);
        node.refuse(node.expect("acquireLock"), -14008);
        node.loop.advance(1_000);
        node.reply(node.expect("setLock"), Map.of());
        JsonObject repeat = node.expect("acquireLock");
        node.grant(repeat, 8, 30);

        grant.join().releaseAsync();

        assertThat(node.expect("releaseLock").getLong("acquireId")).isEqualTo(repeat.getLong("id"));
    }

    @Test
    void messageToTheOwner_followsTheRetryOfAWaitingAcquire_withoutWaitingForItsReply() {
        client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.refuse(node.expect("acquireLock"), -10021);
        client.request("askForLock", LOCK);
        node.expectNothing();
        node.loop.advance(1_000);

        node.expect("acquireLock");
        node.expect("askForLock");
    }

    @Test
    void renewal_waitsForARefusedRenewal_butAReleaseDoesNot() {
        Grant grant = node.acquire(client, 7, 300);
        grant.renewAsync(AcquireOptions.EXISTING.note("first"));
        node.refuse(node.expect("acquireLock"), -14009);
        grant.renewAsync(AcquireOptions.EXISTING.note("second"));
        node.expectNothing();

        grant.releaseAsync();
        node.expect("releaseLock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"removeLock", "revokeLock"})
    void irreversibleRequest_waitsForTheAnswerToAnAcquire(String operation) {
        client.tryAcquireAsync("c", "l", AcquireOptions.CREATE);
        client.request(operation, LOCK);
        JsonObject acquire = node.expect("acquireLock");
        node.expectNothing();

        node.refuse(acquire, -10021);
        node.loop.advance(1_000);
        node.grant(node.expect("acquireLock"), 7, 30);

        node.expect(operation);
    }

    @Test
    void waitingAcquire_thatARemovalOvertook_failsAndIsNotRetried() {
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("removeLock", LOCK);

        node.refuse(node.expect("acquireLock"), -10021);
        node.reply(node.expect("removeLock"), Map.of());
        node.loop.advance(1_000);

        node.expectNothing();
        assertRemoved(grant);
    }

    @ParameterizedTest
    @CsvSource({"removeLock, false", "removeLock, true", "removeChannel, false"})
    void acquireWithUnknownOutcome_thatARemovalOvertook_isRetriedWithoutCreatingTheLock(
            String operation, boolean isCancelled) {
        ScriptedNode upgraded = upgradedNode();
        LocksClient host = upgraded.loggedIn();
        CompletableFuture<Grant> grant = host.acquireAsync("c", "l", AcquireOptions.CREATE);
        JsonObject acquire = upgraded.expect("acquireLock");
        if (isCancelled) {
            grant.cancel(false);
            upgraded.expect("cancelAcquire");
        }
        host.request(operation, operation.equals("removeChannel") ? Map.of("channel", "c") : LOCK);
        JsonObject removal = upgraded.expect(operation);

        upgraded.refuse(acquire, -14002);
        upgraded.loop.advance(1_000);
        upgraded.expectNothing();
        upgraded.reply(removal, Map.of());

        if (!isCancelled) {
            upgraded.expect("cancelAcquire");
        }
        JsonObject retry = upgraded.expect("acquireLock");
        assertThat(retry.getLong("id")).isEqualTo(acquire.getLong("id"));
        assertThat(retry.getMap()).doesNotContainKey("create");
        assertThat(grant).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(ints = {-14002, -14008})
    void acquire_thatARefusedRemovalOvertook_isRetriedBeforeIt(int code) {
        client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("removeLock", LOCK);
        node.refuse(node.expect("acquireLock"), -14009);
        JsonObject removal = node.expect("removeLock");
        node.loop.advance(1_000);
        node.expectNothing();

        node.refuse(removal, code);
        node.loop.advance(1_000);

        assertThat(node.expect("acquireLock").getBoolean("create")).isTrue();
        node.expect("removeLock");
    }

    /** The client cannot tell whether the acquire was refused, and the removal has taken effect. */
    @ParameterizedTest
    @CsvSource({"removeLock, false", "removeLock, true", "removeChannel, false"})
    void acquire_waitsForARemovalWhoseReplyWasLost_andNoLongerCreatesTheLock(String operation, boolean isRefusalSeen) {
        node.abilities.put("guardsRemovals", true);
        resume();
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request(operation, operation.equals("removeChannel") ? Map.of("channel", "c") : LOCK);
        JsonObject acquire = node.expect("acquireLock");
        node.expect(operation);
        if (isRefusalSeen) {
            node.refuse(acquire, -14002);
        }
        resume();

        node.refuse(node.expect(operation), -10021);
        node.loop.advance(2_000);
        JsonObject removal = node.expect(operation);
        node.expectNothing();
        node.reply(removal, Map.of());

        node.expect("cancelAcquire");
        assertThat(node.expect("acquireLock").getMap()).doesNotContainKey("create");
        assertThat(grant).isCompletedExceptionally();
    }

    @Test
    void removal_withAFencingToken_isResentAfterTheAcquireThatMakesItFail() {
        node.abilities.put("guardsRemovals", true);
        resume();
        client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("removeLock", Map.of("channel", "c", "lockName", "l", "fencingToken", 7));
        node.expect("acquireLock");
        node.expect("removeLock");

        resume();

        node.expect("acquireLock");
        node.expect("removeLock");
    }

    @Test
    void removal_thatWasResentBeforeAnAcquire_andFailed_isRepeatedAfterIt() {
        client.acquireAsync("c", "l", AcquireOptions.CREATE);
        CompletableFuture<Frame> removed = client.request("removeLock", LOCK);
        node.expect("acquireLock");
        node.expect("removeLock");
        resume();

        node.refuse(node.expect("removeLock"), -14008);

        assertThat(node.expect("acquireLock").getBoolean("create")).isTrue();
        node.reply(node.expect("removeLock"), Map.of());
        assertThat(removed).isCompleted();
    }

    @Test
    void callThatWaitsInsideTheClient_doesNotBringARemovedLockBack() {
        node.acquire(client, 7, 300);
        CompletableFuture<Grant> next = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("removeLock", LOCK);
        JsonObject removal = node.expect("removeLock");

        node.lockLost("REMOVED", 7);
        node.reply(removal, Map.of());

        node.expectNothing();
        assertRemoved(next);
    }

    @Test
    void commitThatRemoves_failsEarlierCalls_butNotLaterOnes() {
        Grant grant = node.acquire(client, 7, 300);
        CompletableFuture<Grant> earlier = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        grant.commitAsync(Map.of(), true);
        CompletableFuture<Grant> later = client.acquireAsync("c", "l", AcquireOptions.CREATE);

        node.reply(node.expect("commitLock"), Map.of());
        node.grant(node.expect("acquireLock"), 8, 300);

        assertRemoved(earlier);
        assertThat(later).isCompleted();
    }

    private static void assertRemoved(CompletableFuture<Grant> call) {
        assertThat(call).isCompletedExceptionally();
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOfSatisfying(
                        LocksException.class, e -> assertThat(e.detail()).isEqualTo("REMOVED"));
    }

    @Test
    void revocation_doesNotOvertakeACallThatWaitsForARelease() {
        node.acquire(client, 7, 300).releaseAsync();
        client.tryAcquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("revokeLock", LOCK);
        JsonObject release = node.expect("releaseLock");
        node.expectNothing();

        node.reply(release, Map.of());
        node.grant(node.expect("acquireLock"), 8, 300);

        node.expect("revokeLock");
    }

    @Test
    void cancelledCallThatWaitsForARelease_holdsNothingBack() {
        node.acquire(client, 7, 300).releaseAsync();
        CompletableFuture<Grant> call = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("setLock", LOCK);
        node.expect("releaseLock");
        node.expectNothing();

        call.cancel(false);

        node.expect("setLock");
    }

    @Test
    void refusedCommit_isOvertakenByNeitherAReleaseNorTheLogout() {
        Grant grant = node.acquire(client, 7, 300);
        CompletableFuture<Void> committed = grant.commitAsync(Map.of("k", "v"), false);
        grant.releaseAsync();
        client.closeAsync();

        node.refuse(node.expect("commitLock"), -10021);
        node.expectNothing();
        node.loop.advance(1_000);
        node.reply(node.expect("commitLock"), Map.of());

        node.expect("logout");
        assertThat(committed).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"removeLock", "revokeLock"})
    void heldBackRemovalOrRevocation_isNotOvertakenByARelease(String operation) {
        Grant grant = node.acquire(client, 7, 300);
        client.request("setLock", LOCK);
        client.request(operation, LOCK);
        grant.releaseAsync();
        JsonObject set = node.expect("setLock");
        node.expectNothing();

        node.reply(set, Map.of());
        node.reply(node.expect(operation), Map.of());

        node.expect("releaseLock");
    }

    @Test
    void heldBackRemoval_isNotOvertakenByTheLogout() {
        client.request("setLock", LOCK);
        client.request("removeLock", LOCK);
        client.closeAsync();
        JsonObject set = node.expect("setLock");
        node.expectNothing();

        node.reply(set, Map.of());
        node.reply(node.expect("removeLock"), Map.of());

        node.expect("logout");
    }

    @Test
    void requestsBehindARevocation_allLeaveBeforeTheReleaseAndTheLogout() {
        node.acquire(client, 7, 300);
        client.request("revokeLock", LOCK);
        client.request("askForLock", LOCK);
        client.request("askForLock", LOCK);
        client.closeAsync();

        node.reply(node.expect("revokeLock"), Map.of());

        List.of("askForLock", "askForLock", "releaseLock", "logout").forEach(node::expect);
    }

    @Test
    void heldBackCommit_isNotOvertakenByReadsOrWrites() {
        Grant grant = node.acquire(client, 7, 300);
        List<Map<String, String>> data = List.of(Map.of("key", "k", "value", "second"));
        client.request("setLock", LOCK);
        grant.commitAsync(Map.of("k", "first"), false);
        client.request("setChannelMetadata", Map.of("channel", "c", "lockName", "l", "data", data));
        client.request("getChannelMetadata", Map.of("channel", "c"));
        JsonObject set = node.expect("setLock");
        node.expectNothing();

        node.reply(set, Map.of());
        node.reply(node.expect("commitLock"), Map.of());

        node.expect("setChannelMetadata");
        node.expect("getChannelMetadata");
    }

    @Test
    void refusedHandOver_isNotOvertakenByARelease() {
        Grant grant = node.acquire(client, 7, 300);
        grant.handOverAsync("bob");
        grant.releaseAsync();

        node.refuse(node.expect("releaseLock"), -14009);
        node.loop.advance(1_000);

        assertThat(node.expect("releaseLock").getString("to")).isEqualTo("bob");
        node.expectNothing();
    }

    @Test
    void requestsBehindARefusedOne_leaveTogetherOnceItIsAnswered() {
        client.request("setLock", LOCK);
        node.refuse(node.expect("setLock"), -14009);
        for (int i = 0; i < 3; i++) {
            client.request("setLock", LOCK);
        }
        node.loop.advance(1_000);

        node.reply(node.expect("setLock"), Map.of());

        for (int i = 0; i < 3; i++) {
            node.expect("setLock");
        }
    }

    @Test
    void setLock_thatOvertookARequestWithoutEffect_isNotRepeated() {
        client.request("setLock", LOCK);
        client.request("setLock", LOCK);
        node.refuse(node.expect("setLock"), -14009);
        node.reply(node.expect("setLock"), Map.of());
        node.loop.advance(1_000);
        node.refuse(node.expect("setLock"), -14004);
        node.loop.advance(1_000);

        node.expectNothing();
    }

    private void resume() {
        node.hangUp(1006);
        node.loop.advance(500);
        node.welcome(true);
    }

    /** The second reply is the cached one. If the first is newer, the first attempt was refused. */
    @ParameterizedTest
    @ValueSource(longs = {99, 100, 900})
    void setLock_whoseReplyWasLostWithAnEarlierOne_isRepeatedOnlyIfItOvertookThat(long firstMillis) {
        client.setLockAsync("c", "l", SetLockOptions.CREATE_OR_UPDATE.ttl(Duration.ofSeconds(20)));
        client.setLockAsync("c", "l", SetLockOptions.CREATE_OR_UPDATE.ttl(Duration.ofSeconds(30)));
        node.expect("setLock");
        node.expect("setLock");
        resume();

        node.reply(node.expect("setLock"), Map.of("timestamp", firstMillis));
        JsonObject second = node.expect("setLock");
        node.reply(second, Map.of("timestamp", 100));

        if (firstMillis > 100) {
            JsonObject repeat = node.expect("setLock");
            assertThat(repeat.getInteger("ttl")).isEqualTo(30);
            assertThat(repeat.getLong("id")).isGreaterThan(second.getLong("id"));
        }
        node.expectNothing();
    }

    @ParameterizedTest
    @CsvSource({"k, 900, true", "k, 100, false", "other, 900, false"})
    void write_whoseReplyWasLostWithAnEarlierOne_isRepeatedOnlyIfThatHasOverwrittenIt(
            String firstKey, long firstMillis, boolean isRepeated) {
        writeItem(firstKey, "first");
        writeItem("k", "second");
        node.expect("setChannelMetadata");
        node.expect("setChannelMetadata");
        resume();

        node.reply(node.expect("setChannelMetadata"), Map.of("timestamp", firstMillis));
        node.reply(node.expect("setChannelMetadata"), Map.of("timestamp", 100));

        if (isRepeated) {
            assertThat(node.expect("setChannelMetadata").encode()).contains("second");
        }
        node.expectNothing();
    }

    @Test
    void write_thatOvertookARefusedOneOfTheSameKey_isRepeatedAfterIt() {
        writeItem("k", "first");
        writeItem("k", "second");
        JsonObject first = node.expect("setChannelMetadata");
        JsonObject second = node.expect("setChannelMetadata");
        node.refuse(first, -10021);
        node.reply(second, Map.of("timestamp", 100));
        node.expectNothing();
        node.loop.advance(1_000);

        JsonObject retry = node.expect("setChannelMetadata");
        assertThat(retry.encode()).contains("first");
        node.expectNothing();
        node.reply(retry, Map.of("timestamp", 900));

        assertThat(node.expect("setChannelMetadata").encode()).contains("second");
    }

    private void writeItem(String key, String value) {
        client.request(
                "setChannelMetadata", Map.of("channel", "c", "data", List.of(Map.of("key", key, "value", value))));
    }

    @Test
    void acquire_thatFailedBehindASetLockWhoseRefusalWasLost_isRepeated() {
        client.setLockAsync("c", "l");
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.expect("setLock");
        node.expect("acquireLock");
        resume();

        node.reply(node.expect("setLock"), Map.of("timestamp", 900));
        node.reply(node.expect("acquireLock"), Map.of("timestamp", 100, "errorCode", -14008));
        node.grant(node.expect("acquireLock"), 8, 30);

        assertThat(grant.join().token()).isEqualTo(8);
    }

    @Test
    void pacedAcquire_thatHoldsBackARemoval_goesAheadOfTheBacklog() {
        client.tryAcquireAsync("c", "first", AcquireOptions.CREATE);
        node.refuse(node.expect("acquireLock"), -10021);
        for (int i = 0; i < 50; i++) {
            client.tryAcquireAsync("c", "other" + i, AcquireOptions.CREATE);
        }
        client.tryAcquireAsync("c", "l", AcquireOptions.EXISTING);
        client.request("removeLock", LOCK);
        node.expectNothing();
        node.loop.advance(100);

        JsonObject acquire = node.expect("acquireLock");
        assertThat(acquire.getString("lockName")).isEqualTo("l");
        node.refuse(acquire, -14007);
        node.expect("removeLock");
    }

    private void write(String channel) {
        client.request(
                "setChannelMetadata", Map.of("channel", channel, "data", List.of(Map.of("key", "k", "value", "v"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"releaseLock", "commitLock", "removeLock", "revokeLock"})
    void requestThatFreesALock_waitsForABatchOfWrites(String operation) {
        Grant grant = node.acquire(client, 7, 300);
        for (int i = 0; i < 900; i++) {
            write("c");
        }
        var _ = operation.equals("releaseLock") ? grant.releaseAsync() : client.request(operation, LOCK);

        for (int i = 0; i < 900; i++) {
            node.reply(node.expect("setChannelMetadata"), Map.of());
        }
        node.expect(operation);
    }

    @Test
    void release_waitsForARefusedWrite_andTheLogoutForBoth() {
        Grant grant = node.acquire(client, 7, 300);
        write("c");
        write("c");
        write("other");
        grant.releaseAsync();
        client.closeAsync();
        node.refuse(node.expect("setChannelMetadata"), -10021);
        node.reply(node.expect("setChannelMetadata"), Map.of());
        assertThat(node.expect("setChannelMetadata").getString("channel")).isEqualTo("other");
        node.expectNothing();

        node.loop.advance(1_000);
        node.reply(node.expect("setChannelMetadata"), Map.of());
        JsonObject repeatOfTheSecond = node.expect("setChannelMetadata");
        node.expectNothing();
        node.reply(repeatOfTheSecond, Map.of());

        node.expect("releaseLock");
        node.expect("logout");
    }

    @ParameterizedTest
    @ValueSource(strings = {"getLock", "getTicket", "removeChannelMetadata"})
    void heldBackRelease_isNotOvertakenByALaterCallForItsLock(String operation) {
        Grant grant = node.acquire(client, 7, 300);
        write("c");
        grant.releaseAsync();
        client.request(operation, operation.equals("getLock") ? Map.of("channel", "c") : LOCK);
        client.request("getLock", Map.of("channel", "other"));
        JsonObject write = node.expect("setChannelMetadata");
        assertThat(node.expect("getLock").getString("channel")).isEqualTo("other");
        node.expectNothing();

        node.reply(write, Map.of());

        node.expect("releaseLock");
        node.expect(operation);
    }

    @Test
    void getLock_keepsItsPlaceAmongTheCallsBehindAHeldBackRelease() {
        Grant grant = node.acquire(client, 7, 300);
        write("c");
        grant.releaseAsync();
        client.request("setLock", LOCK);
        client.request("getLock", Map.of("channel", "c"));
        client.request("setLock", LOCK);

        node.reply(node.expect("setChannelMetadata"), Map.of());

        List.of("releaseLock", "setLock", "getLock", "setLock").forEach(node::expect);
    }

    @ParameterizedTest
    @ValueSource(strings = {"getLock setLock setLock getLock", "getLock getLock getLock setLock"})
    void severalGetLocks_keepTheirPlacesBehindAHeldBackRelease(String calls) {
        List<String> operations = List.of(calls.split(" ", -1));
        Grant grant = node.acquire(client, 7, 300);
        write("c");
        grant.releaseAsync();
        operations.forEach(
                operation -> client.request(operation, operation.equals("getLock") ? Map.of("channel", "c") : LOCK));

        node.reply(node.expect("setChannelMetadata"), Map.of());

        node.expect("releaseLock");
        operations.forEach(node::expect);
    }

    @Test
    void commitToTheStorage_waitsForARefusedWrite() {
        Grant grant = node.acquire(client, 7, 300);
        write("c");
        node.refuse(node.expect("setChannelMetadata"), -10021);
        grant.commitAsync(Map.of("k", "last"), false);
        node.expectNothing();

        node.loop.advance(1_000);
        node.reply(node.expect("setChannelMetadata"), Map.of());

        node.expect("commitLock");
    }

    @Test
    void release_doesNotWaitForWritesThatWaitForTheNextAcquire() {
        CompletableFuture<Grant> cancelled = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        JsonObject acquire = node.expect("acquireLock");
        cancelled.cancel(false);
        node.expect("cancelAcquire");
        client.acquireAsync("c", "l", AcquireOptions.CREATE);
        client.request("removeChannelMetadata", LOCK);
        write("c");

        node.grant(acquire, 7, 300);

        node.expect("releaseLock");
    }

    @Test
    void release_staysBehindAChannelsRemoval_thatWaitsForTheAcquireOfAnotherLock() {
        ScriptedNode upgraded = upgradedNode();
        LocksClient host = upgraded.loggedIn();
        Grant grant = upgraded.acquire(host, 7, 300);
        host.acquireAsync("c", "other", AcquireOptions.CREATE);
        upgraded.refuse(upgraded.expect("acquireLock"), -10021);
        host.removeChannelAsync("c");

        CompletableFuture<?> release = grant.releaseAsync();

        upgraded.expectNothing();
        upgraded.loop.advance(1_000);
        upgraded.expect("acquireLock");
        upgraded.reply(upgraded.expect("removeChannel"), Map.of());
        upgraded.expect("cancelAcquire");
        upgraded.expectNothing();
        assertThat(release).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"removeChannel", "removeLock", "revokeLock"})
    void release_staysBehindARemovalThatWaitsForARenewal_andIsSentIfThatRemovalFails(String operation) {
        ScriptedNode upgraded = upgradedNode();
        LocksClient host = upgraded.loggedIn();
        Grant grant = upgraded.acquire(host, 7, 300);
        grant.renewAsync(AcquireOptions.EXISTING);
        upgraded.refuse(upgraded.expect("acquireLock"), -10021);
        host.request(operation, operation.equals("removeChannel") ? Map.of("channel", "c") : LOCK);

        grant.releaseAsync();

        upgraded.expectNothing();
        upgraded.loop.advance(1_000);
        upgraded.grant(upgraded.expect("acquireLock"), 7, 300);
        upgraded.refuse(upgraded.expect(operation), -14001);
        upgraded.expect("releaseLock");
    }

    /** The removal waits for the second acquire, and that for the release of the grant that nobody wants. */
    @Test
    void release_overtakesAChannelsRemoval_thatWaitsForTheNextAcquireOfItsLock() {
        ScriptedNode upgraded = upgradedNode();
        LocksClient host = upgraded.loggedIn();
        CompletableFuture<Grant> cancelled = host.acquireAsync("c", "l", AcquireOptions.CREATE);
        JsonObject acquire = upgraded.expect("acquireLock");
        cancelled.cancel(false);
        upgraded.expect("cancelAcquire");
        host.acquireAsync("c", "l", AcquireOptions.CREATE);
        host.removeChannelAsync("c");

        upgraded.grant(acquire, 7, 300);

        upgraded.reply(upgraded.expect("releaseLock"), Map.of());
        upgraded.expect("acquireLock");
        upgraded.expect("removeChannel");
    }

    private static ScriptedNode upgradedNode() {
        ScriptedNode upgraded = new ScriptedNode();
        upgraded.abilities.put("guardsRemovals", true);
        return upgraded;
    }

    private CompletableFuture<Frame> removeIfFree() {
        return client.request("removeLock", Map.of("channel", "c", "lockName", "l", "onlyIfFree", true));
    }

    @Test
    void removalIfFree_doesNotOvertakeACallThatWaitedInsideTheClient() {
        Grant grant = node.acquire(client, 7, 300);
        CompletableFuture<Grant> next = client.acquireAsync("c", "l", AcquireOptions.CREATE);
        grant.releaseAsync();
        removeIfFree();

        node.reply(node.expect("releaseLock"), Map.of());
        node.grant(node.expect("acquireLock"), 8, 300);

        node.expect("ping");
        node.refuse(node.expect("removeLock"), -14007);
        assertThat(next.join().validFor()).isPositive();
    }

    @Test
    void commitAndWrite_waitForEachOthersReply_onlyIfTheyShareAKey() {
        Grant grant = node.acquire(client, 7, 300);
        writeItem("k", "first");
        writeItem("other", "first");
        grant.commitAsync(Map.of("k", "second"), false);
        JsonObject write = node.expect("setChannelMetadata");
        node.expect("setChannelMetadata");
        node.expectNothing();
        node.reply(write, Map.of());
        JsonObject commit = node.expect("commitLock");

        writeItem("other", "second");
        node.expect("setChannelMetadata");
        writeItem("k", "third");
        node.expectNothing();
        node.reply(commit, Map.of());

        node.expect("setChannelMetadata");
    }

    @Test
    void removalIfFree_waitsUntilTheServiceHasAdmittedAWaitingAcquire() {
        client.acquireAsync("c", "l", AcquireOptions.CREATE);
        removeIfFree();
        node.refuse(node.expect("acquireLock"), -10021);
        node.reply(node.expect("ping"), Map.of());
        node.expectNothing();

        node.loop.advance(1_000);
        node.expect("acquireLock");
        JsonObject ping = node.expect("ping");
        node.expectNothing();
        node.reply(ping, Map.of());

        node.expect("removeLock");
    }

    /** One lock at a service that has no other client. */
    private static final class Model {
        private int ttl;
        private boolean isOwned;

        /** Applies a request, and returns its error code. A ttl of 0 means that the lock does not exist. */
        int apply(String operation, int newTtl, boolean creates) {
            boolean existed = ttl > 0;
            switch (operation) {
                case "setLock" -> ttl = newTtl;
                case "acquireLock" -> {
                    if (!existed && !creates) {
                        return -14008;
                    }
                    ttl = existed ? ttl : 10;
                    isOwned = true;
                }
                case "removeLock" -> {
                    ttl = 0;
                    isOwned = false;
                    return existed ? 0 : -14008;
                }
                case "releaseLock" -> isOwned = false;
                case "cancelAcquire" -> {} // No request waits in this model.
                default -> throw new IllegalArgumentException(operation);
            }
            return 0;
        }
    }

    @Test
    void randomRequests_withRandomRefusals_leaveWhatTheyLeaveInTheirOrder() {
        SEEDS.forEach(seed -> new RandomRun(seed).check());
    }

    @Test
    void randomWrites_withLostRefusals_leaveWhatTheyLeaveInTheirOrder() {
        SEEDS.forEach(seed -> new RandomWrites(seed).check());
    }

    /** Writes and a commit share keys. The service refuses some, and its replies get lost with the connection. */
    private static final class RandomWrites {
        private final ScriptedNode node = new ScriptedNode();
        private final LocksClient client = node.loggedIn();
        private final Grant grant = node.acquire(client, 7, 300);
        private final Map<String, String> stored = new HashMap<>();
        private final Map<Long, Long> effectMillisById = new HashMap<>();
        private final List<String> trace = new ArrayList<>();
        private final SplittableRandom random;
        private long shardMillis;
        private boolean isCommitted;
        private int refusalsLeft = 2;
        private int breaksLeft = 2;

        RandomWrites(long seed) {
            random = new SplittableRandom(seed);
            trace.add("seed " + seed);
        }

        void check() {
            Map<String, String> expected = new HashMap<>();
            List<CompletableFuture<?>> calls = new ArrayList<>();
            int commitAt = random.nextInt(8);
            for (int i = 0; i < 5; i++) {
                Map<String, String> values = new HashMap<>();
                for (String key :
                        List.of("a", "b", "a b").get(random.nextInt(3)).split(" ", -1)) {
                    values.put(key, String.valueOf(i));
                }
                expected.putAll(values);
                Map<String, Object> write = Map.of("channel", "c", "data", ChannelStorage.itemsOf(values));
                calls.add(
                        i == commitAt ? grant.commitAsync(values, false) : client.request("setChannelMetadata", write));
                serveFor(random.nextBoolean() ? 0 : random.nextInt(500));
            }
            serveFor(6_000);
            assertThat(calls).as("%s", trace).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
            assertThat(stored).as("%s", trace).isEqualTo(expected);
        }

        private void serveFor(int millis) {
            for (int passed = 0; passed < millis; passed += 50) {
                boolean areRepliesLost = false;
                for (JsonObject request = node.poll(); request != null; request = node.poll()) {
                    areRepliesLost |= breaksLeft > 0 && random.nextInt(3) == 0;
                    serve(request, areRepliesLost);
                }
                if (areRepliesLost) {
                    reconnect();
                }
                node.loop.advance(50);
            }
        }

        private void serve(JsonObject request, boolean isReplyLost) {
            JsonArray items = request.getJsonArray("data", request.getJsonArray("storage"));
            boolean isRefused = items != null && refusalsLeft > 0 && random.nextInt(3) == 0;
            trace.add(request.encode() + (isRefused ? " refused" : "") + (isReplyLost ? " lost" : ""));
            if (isRefused) {
                refusalsLeft--;
            } else if (items != null && effectMillisById.putIfAbsent(request.getLong("id"), ++shardMillis) == null) {
                items.stream()
                        .map(JsonObject.class::cast)
                        .forEach(item -> stored.put(item.getString("key"), item.getString("value")));
                isCommitted |= request.containsKey("storage");
            }
            if (isReplyLost) {
                return;
            }
            if (isRefused) {
                node.refuse(request, TEMPORARY_REFUSALS.get(random.nextInt(TEMPORARY_REFUSALS.size())));
            } else {
                node.reply(request, Map.of("timestamp", effectMillisById.getOrDefault(request.getLong("id"), 0L)));
            }
        }

        private void reconnect() {
            breaksLeft--;
            int connections = node.connectionCount();
            node.hangUp(1006);
            while (node.connectionCount() == connections) {
                node.loop.advance(50);
            }
            JsonObject held = ScriptedNode.LOCK.copy().put("fencingToken", 7).put("ttl", 300);
            node.welcome(true, isCommitted ? new JsonObject[0] : new JsonObject[] {held});
        }
    }

    private static final class RandomRun {
        private final ScriptedNode node = new ScriptedNode();
        private final LocksClient client = node.loggedIn();
        private final Model service = new Model();
        private final List<String> trace = new ArrayList<>();
        private final SplittableRandom random;

        /** Fewer than make the client try another node. */
        private int refusalsLeft = 2;

        RandomRun(long seed) {
            random = new SplittableRandom(seed);
            trace.add("seed " + seed);
        }

        void check() {
            Model expected = new Model();
            int acquireAt = random.nextInt(6);
            for (int i = 0; i < 5; i++) {
                String operation = i == acquireAt ? "acquireLock" : random.nextBoolean() ? "setLock" : "removeLock";
                call(operation, 20 + i);
                expected.apply(operation, 20 + i, true);
                serveFor(random.nextBoolean() ? 0 : random.nextInt(500));
            }
            serveFor(4_000);
            assertThat(service).as("%s", trace).usingRecursiveComparison().isEqualTo(expected);
        }

        private CompletableFuture<?> call(String operation, int ttl) {
            trace.add("call " + operation);
            return switch (operation) {
                case "acquireLock" ->
                    random.nextBoolean()
                            ? client.acquireAsync("c", "l", AcquireOptions.CREATE)
                            : client.tryAcquireAsync("c", "l", AcquireOptions.CREATE);
                case "setLock" ->
                    client.request(
                            operation, Map.of("channel", "c", "lockName", "l", "ifExists", "update", "ttl", ttl));
                default -> client.request(operation, LOCK);
            };
        }

        private void serveFor(int millis) {
            for (int passed = 0; passed < millis; passed += 50) {
                for (JsonObject request = node.poll(); request != null; request = node.poll()) {
                    trace.add(request.encode());
                    answer(request);
                }
                node.loop.advance(50);
            }
        }

        private void answer(JsonObject request) {
            if (refusalsLeft > 0 && random.nextBoolean()) {
                refusalsLeft--;
                trace.add("refused");
                node.refuse(request, TEMPORARY_REFUSALS.get(random.nextInt(TEMPORARY_REFUSALS.size())));
                return;
            }
            int code = service.apply(
                    request.getString("op"), request.getInteger("ttl", 0), request.getBoolean("create", false));
            if (code == 0) {
                node.grant(request, request.getLong("id"), 300);
            } else {
                node.refuse(request, code);
            }
        }
    }
}
