// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rtmlocks.harness.OwnThread;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.support.text.SavedForm;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The locks of a running service can be listed, watched and revoked from a shell. Every error names the next step. */
class LocksCommandTest {
    private static final String TOKEN = "0123456789012345678901234567890123456789";

    private final RunningNode node = RunningNode.withoutRateLimits("management.token", TOKEN);
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private TestClient alice;

    @BeforeEach
    void createLocks() {
        alice = node.login("alice");
        alice.callLock("setLock", "free one");
        alice.callLock("setLock", "held");
        alice.callLock("acquireLock", "held");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void list_printsOneLinePerLock() {
        assertThat(run("locks", "list")).isZero();
        assertThat(out.toString().lines().toList()).hasSize(3).satisfies(lines -> {
            assertThat(lines.get(0)).startsWith("LOCK ");
            assertThat(lines.get(1)).matches("c/free one +- +- +0 +- +alice +20\\S+Z");
            assertThat(lines.get(2)).matches("c/held +alice +20\\d\\d-\\S+Z +0 +\\d+ +\\S+ +now");
        });
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void listOfSharedLock_printsHowManyOwnIt() {
        alice.callLock("acquireLock", "free one", "mode", "shared");
        node.login("bob").callLock("acquireLock", "free one", "mode", "shared");
        assertThat(run("locks", "list", "--contains", "bob")).isZero();
        assertThat(out.toString()).contains("c/free one  alice and 1 more  20");
    }

    @Test
    void listWithFilters_printsJson() {
        assertThat(run("locks", "list", "--json", "--held", "--contains", "ali", "--channel", "c"))
                .isZero();
        JsonObject answer = new JsonObject(out.toString());
        assertThat(answer.getJsonArray("locks")).hasSize(1);
        assertThat(answer.getJsonArray("silentNodes")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks list", "locks watch --every 10ms --times 3", "channels list"})
    void listThatStopsAtItsLimit_saysSoOnce(String command) {
        alice.callSuccessfully("setLock", "channel", "d", "lockName", "l");

        assertThat(run((command + " --most 3").split(" "))).isZero();
        assertThat(err.toString()).isEmpty();

        assertThat(run((command + " --most 1").split(" "))).isZero();
        assertThat(err.toString().lines()).singleElement().asString().contains("the first 1", "--most");
    }

    @Test
    void emptyList_exitsWith0() {
        assertThat(run("locks", "list", "--contains", "nothing")).isZero();
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("No matching locks");
    }

    @Test
    void shardsWithoutLeader_listAndWatchSayOnceThatLocksAreMissing() throws IOException {
        String reply = "{'locks':[],'complete':false,'missingShards':[3],'silentNodes':[]}";

        assertThat(runAgainst(List.of(reply), "locks list")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .contains("Incomplete: no answer from shard 3", "nodes list");

        String complete = "{'locks':[],'complete':true,'missingShards':[],'silentNodes':[]}";
        runAgainst(List.of(reply, reply, complete), "locks watch --every 10ms --times 3");
        assertThat(err.toString().lines()).hasSize(2);
    }

    @Test
    void shardThatIsMissingFromTheFirstPage_makesTheWholeListIncomplete() throws IOException {
        List<String> pages = List.of(
                "{'locks':[],'next':'x','shardsWithoutLeader':1,'complete':false,'missingShards':[3],'silentNodes':[]}",
                "{'locks':[],'shardsWithoutLeader':0,'complete':true,'missingShards':[],'silentNodes':[]}");

        assertThat(runAgainst(pages, "locks list --json")).isEqualTo(ExitStatus.FAILED);

        JsonObject listing = new JsonObject(out.toString());
        assertThat(listing.getJsonArray("missingShards")).containsExactly(3);
        assertThat(listing.getInteger("shardsWithoutLeader")).isEqualTo(1);
    }

    @Test
    void nodeThatCannotLocateAllReplicas_doesNotCallAnotherOneSafeToShutDown() throws IOException {
        String nodes =
                "{'nodes':[{'node':'b','incarnation':'1','shards':[]}],'complete':false,'missingShards':[0,1],'silentNodes':[]}";

        assertThat(runAgainst(List.of(nodes, "{}"), "nodes remove b")).isEqualTo(ExitStatus.FAILED);

        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("shards 0, 1");
    }

    @Test
    void nodeIsDownButAllShardsAnswer_listOfUsersOnlyWarns() throws IOException {
        String users = "{'users':[],'complete':false,'missingShards':[],'silentNodes':['b']}";

        assertThat(runAgainst(List.of(users), "users list")).isEqualTo(ExitStatus.OK);
        assertThat(err.toString().lines()).singleElement().asString().contains("no answer from node b");
    }

    /** @param status that of a proxy's error page, or 0 if the connection is closed without a response */
    @ParameterizedTest
    @ValueSource(ints = {0, 504})
    void actionWithoutAnAnswer_mayHaveTakenEffect_unlessItWasNotSent(int status) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            if (status != 0) {
                exchange.sendResponseHeaders(status, -1);
            }
            exchange.close();
        });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        try {
            assertThat(run("locks", "revoke", "--url", url, "c/held")).isEqualTo(ExitStatus.FAILED);
            assertThat(run("locks", "list", "--url", url)).isEqualTo(ExitStatus.FAILED);
        } finally {
            server.stop(0);
        }
        assertThat(run("locks", "revoke", "--url", url, "c/held")).isEqualTo(ExitStatus.FAILED);

        assertThat(err.toString().lines().map(line -> line.contains("may have taken effect")))
                .containsExactly(true, false, false);
    }

    /** @param replies to the requests in turn: JSON with single quotes */
    private int runAgainst(List<String> replies, String command) throws IOException {
        Iterator<String> remaining = replies.iterator();
        HttpServer scripted = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        scripted.createContext("/", request -> {
            byte[] body = remaining.next().replace('\'', '"').getBytes(UTF_8);
            request.sendResponseHeaders(200, body.length);
            request.getResponseBody().write(body);
            request.close();
        });
        scripted.start();
        try {
            return run((command + " --url http://127.0.0.1:"
                            + scripted.getAddress().getPort())
                    .split(" "));
        } finally {
            scripted.stop(0);
        }
    }

    @Test
    void watch_printsLocksThenChanges() throws Exception {
        CompletableFuture<Integer> watching =
                OwnThread.supply(() -> run("locks", "watch", "--every", "1s", "--times", "4", "--held"));
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> out.toString().contains("alice, 0 waiting"));

        alice.callLock("releaseLock", "held");

        assertThat(watching.get(60, TimeUnit.SECONDS)).isZero();
        assertThat(out.toString().lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .endsWith("c/held  is no longer listed");
    }

    @Test
    void watchWithJson_printsLockThatIsNoLongerListed() throws Exception {
        CompletableFuture<Integer> watching =
                OwnThread.supply(() -> run("locks", "watch", "--every", "1s", "--times", "4", "--held", "--json"));
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> out.toString().contains("\"alice\""));

        alice.callLock("releaseLock", "held");

        assertThat(watching.get(60, TimeUnit.SECONDS)).isZero();
        List<JsonObject> lines = out.toString().lines().map(JsonObject::new).toList();
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0).containsKey("listed")).isFalse();
        assertThat(lines.get(1))
                .isEqualTo(new JsonObject(
                        "{'channel':'c','channelType':'MESSAGE','lockName':'held','listed':false}".replace('\'', '"')));
    }

    @Test
    void watchOfLocksWhoseNamesPrintAlike_printsEachOnce() {
        alice.callSuccessfully("setLock", "channel", "a/b", "lockName", "c");
        alice.callSuccessfully("setLock", "channel", "a", "lockName", "b/c");

        assertThat(run("locks", "watch", "--every", "10ms", "--times", "3")).isZero();

        assertThat(out.toString().lines().filter(line -> line.contains("a/b/c")))
                .hasSize(2);
    }

    /** As with {@code locks watch | head -1}. */
    @Test
    void watchWhoseReaderHasGone_ends() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        String watch = "locks watch --every 10ms --times 3 --url http://127.0.0.1:"
                + node.node().managementPort();

        assertThat(Commands.run(Map.of("RTM_MANAGEMENT_TOKEN", TOKEN), System.in, closed, err, watch.split(" ")))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).containsOnlyOnce("Could not write to standard output");
    }

    @Test
    void show_printsSettingsOwnerQueueAndHistory() {
        alice.callLock("setLock", "seat 1", "ttl", 20, "maxHoldSeconds", 900);
        alice.callLock("acquireLock", "seat 1", "note", "pays");
        TestClient bob = node.login("bob");
        bob.queueFor("seat 1");
        bob.callLock("askForLock", "seat 1", "message", "two\nlines\u202e");

        assertThat(run("locks", "show", "c/seat 1")).isZero();

        assertThat(out.toString().lines().toList())
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("lock        c/seat 1"),
                        line -> assertThat(line).isEqualTo("ttl         20 s"),
                        line -> assertThat(line).isEqualTo("max hold    900 s"),
                        line -> assertThat(line).isEqualTo("created by  alice"),
                        line -> assertThat(line)
                                .matches("owner +alice since 20\\S+Z, fencing token \\d+, says \"pays\""),
                        line -> assertThat(line).matches("session +\\S+ at node-1"),
                        line -> assertThat(line).matches("hold ends +in 8\\d\\d s"),
                        line -> assertThat(line).isEmpty(),
                        line -> assertThat(line).matches("WAITING +SINCE +SESSION +NODE +SAYS"),
                        line -> assertThat(line).matches("bob +20\\S+Z +\\S+ +node-1 +two\\\\nlines\\\\u202e"),
                        line -> assertThat(line).isEmpty(),
                        line -> assertThat(line).matches("OWNER +FROM +UNTIL +ENDED +TOKEN"),
                        line -> assertThat(line).matches("alice +20\\S+Z +now +- +\\d+"),
                        line -> assertThat(line).isEmpty(),
                        line -> assertThat(line).matches("TIME +EVENT +BY +TOKEN +DETAILS"),
                        line -> assertThat(line).matches("20\\S+Z +ACQUIRED +alice +\\d+"),
                        line -> assertThat(line).matches("20\\S+Z +SET +alice +- +ttl 20 s"));
    }

    @Test
    void showOfSharedAndOfRemovedLock_printsAllOwnersAndWhyEachLostIt() {
        alice.callLock("acquireLock", "free one", "mode", "shared");
        node.login("bob").callLock("acquireLock", "free one", "mode", "shared");
        run("locks", "revoke", "--owner", "bob", "--by", "Dr. Ada", "--reason", "the exam is over", "c/free one");
        node.login("carol").callLock("acquireLock", "free one", "mode", "shared");

        assertThat(run("locks", "show", "c/free one")).isZero();
        assertThat(out.toString())
                .containsPattern("\nshared by +alice since ")
                .containsPattern("\nshared by +carol since ")
                .contains("bob lost it: REVOKED by Dr. Ada, \"the exam is over\"");

        alice.callLock("removeLock", "held");
        out.getBuffer().setLength(0);
        assertThat(run("locks", "show", "c/held")).isZero();
        assertThat(out.toString())
                .contains("removed")
                .containsPattern("REMOVED +alice")
                .doesNotContain("ttl  ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "show LOCK", "watch --times 1", "revoke LOCK", "show LOCK-missing"})
    void charactersThatControlATerminal_areEscapedInTextAndJson(String command) {
        String lockName = "a\u202eb";
        TestClient mallory = node.login("mal\u2066lory");
        for (String format : List.of("", " --json")) {
            mallory.callLock("acquireLock", lockName, "create", true, "note", "\u001b[2J\u009b\u2028");
            run(("locks " + command.replace("LOCK", "c/" + lockName) + format).split(" "));
        }

        assertThat(out.toString() + err).matches("[ -~\n]+").containsPattern("(?i)\\\\u(202e|2066)");
    }

    @Test
    void json_keepsTheMeaningOfEscapedText() {
        String note = "\\ \u009b\u202e\n\udb40\udc01";
        alice.callLock("acquireLock", "free one", "note", note);

        assertThat(run("locks", "show", "c/free one", "--json")).isZero();

        assertThat(out.toString()).matches("[ -~\n]+");
        assertThat(new JsonObject(out.toString()).getJsonObject("lock").getString("note"))
                .isEqualTo(note);
    }

    @Test
    void managementToken_isReadFromAFileOrWithALineEnding(@TempDir Path directory) throws IOException {
        Path file = SavedForm.POWERSHELL.write(directory.resolve("token"), TOKEN + "\n");

        assertThat(run(Map.of("RTM_MANAGEMENT_TOKEN_FILE", file + "\r"), "locks", "list"))
                .isZero();
        assertThat(run(
                        Map.of("RTM_MANAGEMENT_TOKEN", TOKEN + "\r", "RTM_MANAGEMENT_TOKEN_FILE", "missing"),
                        "locks",
                        "list"))
                .isZero();
        assertThat(run(Map.of("RTM_MANAGEMENT_TOKEN", TOKEN + "\nx"), "locks", "list"))
                .isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("has a line break").doesNotContain(TOKEN);
    }

    @Test
    void emptyManagementToken_doesNotHideItsFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), TOKEN);
        Map<String, String> variables =
                Map.of("RTM_MANAGEMENT_TOKEN", "", "RTM_MANAGEMENT_TOKEN_FILE", file.toString());

        assertThat(run(variables, "locks", "list")).isZero();
    }

    @Test
    void showOfUnknownLock_exitsWith1() {
        assertThat(run("locks", "show", "c/nothing")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("there is no lock 'nothing'");
    }

    @Test
    void revokeWithNameAndReason_tellsOwner() {
        assertThat(run("locks", "revoke", "--by", "Dr. Ada", "--reason", "the exam is over", "c/held"))
                .isZero();
        JsonObject lost = alice.sessionEvent("LOCK_LOST");
        assertThat(lost.getString("revokedBy")).isEqualTo("Dr. Ada");
        assertThat(lost.getString("reason")).isEqualTo("the exam is over");
        assertThat(run("locks", "revoke", "--reason", "x".repeat(201), "c/held"))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("reason must be a string of at most 200 characters");
    }

    @Test
    void revoke_takesLockFromNamedOwner() {
        assertThat(run("locks", "revoke", "--owner", "bob", "c/held")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("'alice'");
        assertThat(run("locks", "revoke", "--owner", "alice", "c/held")).isZero();
        assertThat(out.toString()).contains("alice no longer owns c/held");
        assertThat(alice.sessionEvent("LOCK_LOST").getString("cause")).isEqualTo("REVOKED");
        assertThat(run("locks", "revoke", "c/held")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("nobody owns the lock");
    }

    @Test
    void revokeOfSharedLock_printsHowManyLostIt() {
        for (String user : List.of("bob", "carol", "dave")) {
            node.login(user).callLock("acquireLock", "free one", "mode", "shared");
        }
        assertThat(run("locks", "revoke", "--owner", "carol", "c/free one")).isZero();
        assertThat(run("locks", "revoke", "c/free one")).isZero();
        assertThat(out.toString().lines())
                .containsExactly("carol no longer owns c/free one.", "bob and 1 more no longer own c/free one.");
    }

    @Test
    void failure_saysWhatToDo() {
        assertThat(run(Map.of(), "locks", "list")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("management.token");
        assertThat(run("locks", "watch", "--url", "http://127.0.0.1:1")).isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString())
                .contains("No answer from http://127.0.0.1:1")
                .contains("Check that --url is the management port");
        assertThat(run("locks", "list", "--url", "http://127.0.0.1:" + node.port()))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(err.toString()).contains("is not JSON");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "locks, locks",
        "locks revoke, locks revoke",
        "locks revoke held, locks revoke",
        "locks show held, locks show",
        "locks watch --every x, locks watch",
        "locks watch --most -1, locks watch",
        "locks list --most 0, locks list",
        "locks list --limit, locks list"
    })
    void invalidArguments_exitWith2(String arguments, String command) {
        assertThat(run(arguments.split(" "))).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString()).contains("See: rtm-locks " + command + " --help");
    }

    private int run(String... arguments) {
        return run(Map.of("RTM_MANAGEMENT_TOKEN", TOKEN), arguments);
    }

    private int run(Map<String, String> environment, String... arguments) {
        String[] all = arguments;
        if (arguments.length > 1 && !java.util.Arrays.asList(arguments).contains("--url")) {
            all = java.util.Arrays.copyOf(arguments, arguments.length + 2);
            System.arraycopy(arguments, 2, all, 4, arguments.length - 2);
            all[2] = "--url";
            all[3] = "http://127.0.0.1:" + node.node().managementPort();
        }
        return Commands.run(environment, System.in, out, err, all);
    }
}
