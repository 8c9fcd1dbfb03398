// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Alice owns a lock with a ttl of 20 s when she gets a token that does not cover its channel. */
@Tag(Tags.SIMULATION)
class LostRightsTest {

    private static final int FORBIDDEN = -14_010;
    private static final int STORAGE_FORBIDDEN = -12_020;
    private static final String ALL = "c=*";
    private static final String NONE = "other=*";

    private final SimulatedCluster cluster = SimulatedCluster.of(
            3, "auth.mode", "jwt", "auth.hmacSecret", ApiClient.SECRET, "cluster.secret", "s".repeat(40));
    private final TestClient bob = login("bob", ALL);
    private TestClient alice = login("alice", ALL);

    LostRightsTest() {
        alice.callLock("acquireLock", "l", "create", true, "ttl", 20);
    }

    private TestClient login(String user, String rights) {
        TestClient client = cluster.connect(0);
        JsonObject reply = client.callSuccessfully("login", "userId", user, "token", ApiClient.token(user, rights));
        client.resumeToken = reply.getString("resumeToken");
        return client;
    }

    private void renew(String rights) {
        alice.callSuccessfully("renewToken", "token", ApiClient.token("alice", rights));
    }

    private void resumeAt(int node, String rights) {
        TestClient next = cluster.connect(node);
        next.continueRequestIdsOf(alice);
        String token = ApiClient.token("alice", rights);
        JsonObject reply =
                next.callSuccessfully("login", "userId", "alice", "token", token, "resumeToken", alice.resumeToken);
        assertThat(reply.getBoolean("resumed")).isTrue();
        next.resumeToken = reply.getString("resumeToken");
        alice = next;
    }

    private JsonObject write(String lockName) {
        return alice.lockRequest("setChannelMetadata", lockName, "data", MetadataItems.of("k", "v"));
    }

    private boolean ticketMayWrite() {
        String claims = alice.callLock("getTicket", "l").getString("ticket").split("\\.", -1)[1];
        return new JsonObject(new String(Base64.getUrlDecoder().decode(claims), StandardCharsets.UTF_8))
                .getBoolean("mayWriteStorage");
    }

    private void assertCanFinishHerWork() {
        assertThat(ticketMayWrite()).isTrue();
        alice.callSuccessfully(write("l"));
    }

    private void assertCanOnlyRelease() {
        alice.callRefused(FORBIDDEN, alice.lockRequest("getTicket", "l"));
        alice.callRefused(STORAGE_FORBIDDEN, write("l"));
        alice.callRefused(FORBIDDEN, alice.lockRequest("commitLock", "l", "storage", MetadataItems.of("k", "v")));
        long wait = bob.sendLock("acquireLock", "l", "retry", true);
        alice.callLock("releaseLock", "l");
        assertThat(bob.reply(wait).getString("owner")).isEqualTo("bob");
    }

    @Test
    void formerMember_finishesHerWorkForOneTtl_andCanAlwaysRelease() {
        renew(NONE);
        cluster.runFor(19_000);
        assertCanFinishHerWork();

        renew("another=*");
        cluster.runFor(1_000);

        assertCanOnlyRelease();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void reconnects_neitherEndNorRestartTheGracePeriod(int node) {
        resumeAt(node, NONE);
        cluster.runFor(10_000);
        resumeAt(2 * node, NONE);
        cluster.runFor(8_000);
        assertCanFinishHerWork();

        cluster.runFor(2_000);
        resumeAt(0, NONE);

        assertCanOnlyRelease();
    }

    @Test
    void gracePeriod_coversOnlyWhatSheCouldDoUnderThatGrant() {
        renew("c=acquire,create");
        alice.callLock("acquireLock", "later", "create", true);
        alice.callRefused(STORAGE_FORBIDDEN, write("later"));
        alice.callRefused(STORAGE_FORBIDDEN, "setChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "v"));
        alice.callRefused(FORBIDDEN, alice.lockRequest("commitLock", "l", "then", "remove"));

        cluster.runFor(20_000);
        renew(NONE);

        assertThat(ticketMayWrite()).isFalse();
        alice.callRefused(STORAGE_FORBIDDEN, write("l"));
        alice.callRefused(FORBIDDEN, alice.lockRequest("acquireLock", "l"));
    }

    @Test
    void formerMember_commitsHerLastWrite() {
        renew(NONE);

        alice.callLock("commitLock", "l", "storage", MetadataItems.of("k", "last"));

        assertThat(bob.callSuccessfully("getChannelMetadata", "channel", "c").encode())
                .contains("last");
    }

    @Test
    void gracePeriod_lastsForARaisedTtl() {
        bob.callLock("setLock", "l", "ttl", 120, "ifExists", "update");
        cluster.runFor(100);
        renew(NONE);

        cluster.runFor(110_000);

        assertCanFinishHerWork();
    }

    @ParameterizedTest
    @ValueSource(strings = {"releaseLock", "commitLock"})
    void withOnlyTheRightToAcquire_aResentReleaseGetsItsReply_andANewOneFindsNoGrant(String op) {
        renew("c=acquire");
        JsonObject release = alice.lockRequest(op, "l");
        alice.callSuccessfully(release);

        resumeAt(1, "c=acquire");

        alice.callSuccessfully(release);
        alice.callRefused(-14_006, alice.lockRequest(op, "l"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"releaseLock", "commitLock", "setChannelMetadata", "removeLock", "acquireLock"})
    void resentRequest_getsItsFirstReply_atAnyNode(String op) {
        JsonObject request = op.equals("setChannelMetadata") ? write("l") : alice.lockRequest(op, "l");
        JsonObject reply = alice.callSuccessfully(request);

        for (int node : new int[] {0, 1}) {
            resumeAt(node, NONE);
            cluster.runFor(21_000);

            assertThat(alice.callSuccessfully(request)).isEqualTo(reply);
        }
    }

    @Test
    void resentRequestThatNeverArrived_isNotExecuted_untilSheHasTheRight() {
        JsonObject removal = alice.lockRequest("removeLock", "l");
        resumeAt(1, NONE);

        alice.callRefused(FORBIDDEN, removal);
        bob.callRefused(-14_007, bob.lockRequest("acquireLock", "l"));

        renew(ALL);
        alice.callSuccessfully(removal);
    }

    @Test
    void sessionWithoutTheGrant_cannotReleaseEvenALockThatIsKeptForItsUser() {
        alice.callLock("acquireLock", "seat", "create", true, "keepSeconds", 600);
        alice.callSuccessfully("logout");
        TestClient stranger = login("alice", NONE);

        for (String op : new String[] {"releaseLock", "commitLock"}) {
            stranger.callRefused(FORBIDDEN, stranger.lockRequest(op, "seat"));
        }
    }
}
