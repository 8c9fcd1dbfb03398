// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static io.rtmlocks.client.ScriptedNode.LOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A grant ends at the earliest end that the client knows of, also without a word from the service, and not needlessly before. */
class LatestEndTest {
    private static final long NO_END = 0;

    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.loggedIn();
    private final List<String> lost = new ArrayList<>();
    private final List<LockEnding> endings = new ArrayList<>();

    private static JsonObject owner(long endsInMillis) {
        JsonObject owner = LOCK.copy().put("fencingToken", 7);
        return endsInMillis == NO_END ? owner : owner.put("endsInMs", endsInMillis);
    }

    private static JsonObject granted(long endsInMillis) {
        return owner(endsInMillis).put("ttl", 300).put("mode", "exclusive");
    }

    private static JsonObject event(String type, long endsInMillis) {
        return owner(endsInMillis).put("event", "session").put("type", type);
    }

    private static JsonObject notice(long millis) {
        return event("LOCK_ENDING", millis).put("revokedBy", "bob").put("reason", "print");
    }

    private CompletableFuture<Grant> call() {
        CompletableFuture<Grant> call = client.acquireAsync("c", "l", AcquireOptions.EXISTING.onEnding(endings::add));
        call.thenAccept(grant -> grant.onLost(lost::add));
        return call;
    }

    private Grant acquire(long endsInMillis) {
        CompletableFuture<Grant> call = call();
        node.reply(node.expect("acquireLock"), granted(endsInMillis).getMap());
        node.expectNothing();
        return call.join();
    }

    private void replyToQuery(JsonObject query, long endsInMillis) {
        node.reply(query, Map.of("locks", JsonArray.of(owner(endsInMillis).put("ownerOnline", true))));
    }

    private JsonObject renew(Grant grant, int maxHoldSeconds) {
        grant.renewAsync(AcquireOptions.EXISTING.maxHold(Duration.ofSeconds(maxHoldSeconds)));
        return node.expect("acquireLock");
    }

    /** Time passes on a connection that works. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            node.loop.advance(1_000);
            node.say(JsonObject.of("event", "future"));
        }
    }

    @Test
    void longestTimeToHold_endsTheGrant_whileTheNetworkStalls() {
        Grant grant = acquire(3_000);
        assertThat(grant.validFor()).hasMillis(2_940);
        assertThat(grant.endsIn()).contains(Duration.ofMillis(2_940));
        node.loop.advance(2_939);
        assertThat(lost).isEmpty();
        node.loop.advance(1);
        assertThat(lost).containsExactly("MAX_HOLD");
        assertThat(grant.revocation()).isEmpty();
    }

    @Test
    void noticeOfATakeOver_endsTheGrant_aRoundTripEarlier() {
        CompletableFuture<Grant> call = call();
        JsonObject request = node.expect("acquireLock");
        node.loop.advance(200);
        node.reply(request, granted(NO_END).getMap());
        assertThat(call.join().endsIn()).isEmpty();
        node.say(notice(3_000));
        node.loop.advance(2_739);
        assertThat(lost).isEmpty();
        node.loop.advance(1);
        assertThat(lost).containsExactly("REVOKED");
        assertThat(call.join().revocation()).contains(new Revocation("bob", "print"));
    }

    @Test
    void lateNotice_isCorrectedByTheShard() {
        Grant grant = acquire(NO_END);
        node.say(notice(20_000));
        replyToQuery(node.expect("getLock"), 5_000);
        assertThat(grant.validFor()).hasMillis(4_900);
    }

    @Test
    void noticeBeforeTheGrant_counts() {
        CompletableFuture<Grant> call = call();
        JsonObject request = node.expect("acquireLock");
        node.say(notice(3_000));
        node.reply(request, granted(NO_END).getMap());
        replyToQuery(node.expect("getLock"), 3_000);
        assertThat(call.join().validFor()).hasMillis(2_940);
    }

    @Test
    void replyToAQueryFromBeforeTheNotice_doesNotWithdrawIt() {
        Grant grant = acquire(NO_END);
        grant.confirm();
        JsonObject query = node.expect("getLock");
        node.say(notice(3_000));
        replyToQuery(query, NO_END);
        assertThat(grant.validFor()).hasMillis(2_940);
    }

    @Test
    void replyThatWasOvertaken_isFollowedByAnotherQuery() {
        Grant grant = acquire(4_000);
        grant.confirm();
        JsonObject first = node.expect("getLock");
        node.say(notice(20_000));
        JsonObject second = node.expect("getLock");
        replyToQuery(first, 4_000);
        replyToQuery(second, 20_000);
        replyToQuery(node.expect("getLock"), 20_000);
        node.expectNothing();
        assertThat(grant.validFor()).hasMillis(19_600);
    }

    @Test
    void withdrawnNotice_leavesTheGrant() {
        Grant grant = acquire(NO_END);
        node.say(notice(3_000));
        replyToQuery(node.expect("getLock"), 3_000);
        node.say(event("LOCK_KEPT", NO_END));
        node.loop.advance(10_000);
        assertThat(grant.endsIn()).isEmpty();
        assertThat(lost).isEmpty();
    }

    /** The event may have been under way for long, so it counts from the last proof until the shard has replied. */
    @Test
    void withdrawnNotice_leavesTheRestOfTheTimeToHold() {
        Grant grant = acquire(60_000);
        node.say(notice(10_000));
        replyToQuery(node.expect("getLock"), 10_000);
        pass(5);
        node.say(event("LOCK_KEPT", 55_000));
        assertThat(grant.validFor()).hasMillis(53_900 - 5_000);
        replyToQuery(node.expect("getLock"), 55_000);
        assertThat(grant.validFor()).hasMillis(53_900);
        assertThat(endings.get(1).left()).isEmpty();
    }

    @Test
    void newLimitOfTheLock_shortensTheGrant_andIsNoEndingForTheListener() {
        Grant grant = acquire(NO_END);
        pass(10);
        node.say(event("LOCK_KEPT", 5_000));
        assertThat(grant.validFor()).hasMillis(4_900);
        assertThat(endings).isEmpty();
    }

    @Test
    void grantAfterALongWait_getsAnExactEndBeforeItIsHandedOut() {
        CompletableFuture<Grant> call = call();
        JsonObject request = node.expect("acquireLock");
        pass(200);
        node.reply(request, granted(3_000).put("waitedMs", 200_000).getMap());
        JsonObject query = node.expect("getLock");
        node.say(event("LOCK_ENDING", 3_000));
        assertThat(call).isNotDone();
        replyToQuery(query, 3_000);
        assertThat(call.join().validFor()).hasMillis(2_940);
    }

    @Test
    void grantAfterALongWait_withoutTheRightToList_asksForATicket() {
        CompletableFuture<Grant> call = call();
        JsonObject request = node.expect("acquireLock");
        pass(200);
        node.reply(request, granted(10_000).put("waitedMs", 200_000).getMap());
        node.refuse(node.expect("getLock"), -14010);
        node.reply(node.expect("getTicket"), Map.of("endsInMs", 10_000));
        assertThat(call.join().validFor()).hasMillis(9_800);
    }

    @Test
    void eachLockOfAList_hasItsOwnEnd() {
        CompletableFuture<GrantList> call = client.acquireAllAsync("c", List.of("l", "m"), AcquireOptions.EXISTING);
        JsonArray locks = JsonArray.of(granted(5_000), granted(NO_END).put("lockName", "m"));
        node.reply(node.expect("acquireLock"), Map.of("mode", "exclusive", "locks", locks));
        assertThat(call.join().grants())
                .extracting(grant -> grant.validFor().toMillis())
                .containsExactly(4_900L, 294_000L);
    }

    @Test
    void renewal_movesTheEndLater() {
        Grant grant = acquire(10_000);
        pass(5);
        JsonObject renewal = renew(grant, 60);
        assertThat(grant.validFor()).hasMillis(4_800);
        node.reply(renewal, granted(60_000).getMap());
        assertThat(grant.validFor()).hasMillis(58_800);
    }

    @Test
    void renewalWithAShorterHold_countsFromItsRequest_untilItIsRefused() {
        Grant grant = acquire(60_000);
        JsonObject renewal = renew(grant, 3);
        grant.confirm();
        replyToQuery(node.expect("getLock"), 60_000);
        assertThat(grant.validFor()).hasMillis(2_940);
        node.refuse(renewal, -14010);
        assertThat(grant.validFor()).hasMillis(58_800);
    }

    @Test
    void repeatedReplyToAnEarlierRenewal_doesNotMoveTheEndLater() {
        Grant grant = acquire(2_000);
        JsonObject first = renew(grant, 60);
        node.reply(renew(grant, 3), granted(3_000).getMap());
        node.reply(first, granted(60_000).getMap());
        assertThat(grant.validFor()).hasMillis(2_940);
    }

    @Test
    void slowReplyThatFitsTheEnd_takesNothingAway() {
        Grant grant = acquire(20_000);
        grant.confirm();
        JsonObject query = node.expect("getLock");
        pass(12);
        replyToQuery(query, 8_000);
        assertThat(grant.validFor()).hasMillis(19_600 - 12_000);
    }

    @Test
    void resumedSession_learnsWhatChangedMeanwhile() {
        Grant grant = acquire(NO_END);
        node.hangUp(1001);
        node.loop.advance(0);
        node.welcome(true, granted(4_000));
        assertThat(grant.validFor()).hasMillis(3_920);
        node.hangUp(1001);
        node.loop.advance(0);
        node.welcome(true, granted(NO_END));
        assertThat(grant.endsIn()).isEmpty();
    }

    @Test
    void endInTheLogin_outranksTheRepeatedReplyWithTheGrant() {
        CompletableFuture<Grant> call = call();
        node.expect("acquireLock");
        node.hangUp(1001);
        node.loop.advance(0);
        node.welcome(true, granted(4_000));
        node.reply(node.expect("acquireLock"), granted(NO_END).getMap());
        replyToQuery(node.expect("getLock"), 4_000);
        assertThat(call.join().validFor()).hasMillis(3_920);
    }

    @Test
    void lockThatTheServiceKeepsBeyondItsEnd_isReleased() {
        acquire(3_000);
        pass(3);
        node.say(event("LOCK_KEPT", NO_END));
        assertThat(lost).containsExactly("MAX_HOLD");
        pass(5);
        node.heartbeat(1, 0, true);
        node.expect("releaseLock");
    }
}
