// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.LockView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator finds a user, signs the user out and cleans up, from a shell. Names that are no segments of a path work too. */
class UsersCommandTest {

    private final RunningNode node = RunningNode.withoutRateLimits("limits.locksPerUser", "4", "cluster.shards", "2");

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void abusiveUser_isFoundBannedAndUnblocked() {
        node.login("alice").callLock("acquireLock", "one", "create", true);
        TestClient mallory = node.login("..");
        for (String seat : List.of(".", "..", "3", "4")) {
            mallory.callLock("acquireLock", seat, "create", true);
        }
        mallory.callSuccessfully(
                "setChannelMetadata", "channel", ".", "data", JsonArray.of(JsonObject.of("key", "k", "value", "v")));

        assertThat(run("users list").lines())
                .hasSize(3)
                .element(1)
                .asString()
                .matches("\\.\\. +1 +4 +0 .* 100% of limits.locksPerUser");
        assertThat(run("locks show c/..")).contains("c/..");
        assertThat(run("locks revoke c/.")).contains(".. no longer owns c/.");

        assertThat(run("users sign-out --ban 1h --reason spam .."))
                .contains(".. is banned. Sessions ended: 1", "Every login is refused until");
        assertThat(node.connect().callRefused(-10005, "login", "userId", "..").getString("reason"))
                .contains("banned");
        assertThat(run("users blocked")).contains("spam");
        assertThat(run("users show ..")).containsPattern("\\.\\. +\\d +0 +0 ").contains("BANNED UNTIL");

        assertThat(run("channels list --written-by ..").lines())
                .hasSize(2)
                .last()
                .asString()
                .matches("\\. +MESSAGE +0 +0 +0 +1 +\\d+ +20.*Z");
        run("channels delete-storage .");
        assertThat(run("channels list").lines()).hasSize(2).last().asString().startsWith("c ");

        run("users unblock ..");
        node.login("..").callLock("acquireLock", "3");
    }

    @Test
    void signOutThatMayMiss_saysSo() {
        String withNoBreakSpace = "mallory" + (char) 0xa0;
        StringWriter text = new StringWriter();

        int status = Commands.run(
                text,
                text,
                "users",
                "sign-out",
                "--url=http://127.0.0.1:" + node.node().managementPort(),
                withNoBreakSpace);

        assertThat(status).isEqualTo(ExitStatus.FAILED);
        assertThat(text.toString()).contains("did you mean 'mallory'?", "--force");
        assertThat(run("users sign-out --force " + withNoBreakSpace)).contains("check the id");
    }

    @Test
    void waitsAndKeptLocksOfAUser_areFoundAndDescribed() {
        TestClient alice = node.login("alice");
        long token = alice.callLock("acquireLock", "seat", "create", true, "keepSeconds", 900)
                .getLong("fencingToken");
        alice.call("logout");
        for (int i = 0; i <= LockView.QUEUE_SHOWN_MAX; i++) {
            node.login("bob" + i).queueFor("seat");
        }

        assertThat(run("locks list --find BOB100")).contains("c/seat");
        assertThat(run("locks show c/seat"))
                .doesNotContain("lost it")
                .contains("and 1 more waiting")
                .containsPattern("kept for alice for \\d+ s");
        assertThat(run("locks revoke --fencing-token " + token + " c/seat")).contains("alice no longer owns");
    }

    /** @return the output of a command that succeeds */
    private String run(String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.add(2, "--url=http://127.0.0.1:" + node.node().managementPort());
        StringWriter text = new StringWriter();
        int status = Commands.run(text, text, arguments.toArray(String[]::new));
        assertThat(status).as(text.toString()).isZero();
        return text.toString();
    }
}
