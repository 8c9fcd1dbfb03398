// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every mistake in a request has its error, and changes nothing (reference/errors.md). */
class RequestValidationTest {

    private static final int NOT_LOGGED_IN = -10002;
    private static final int USER_ID = -10006;
    private static final int CHANNEL = -10008;
    private static final int MALFORMED = -10014;
    private static final int CHANNEL_TYPE = -10019;
    private static final int LOCK_NAME = -14005;

    private static final String TOO_LONG_NAME = "n".repeat(257);
    private static final List<String> ILLEGAL_NAMES = List.of(
            "''",
            "'" + TOO_LONG_NAME + "'",
            "'a\\u0000b'",
            "'a\\tb'",
            "'" + "日".repeat(86) + "'",
            "'_admin'",
            "'a\\nb'",
            "'a\\u0085b'",
            "'\\udc00'",
            "'\\ud800'",
            "'a\\u007fb'",
            "true",
            "{}",
            "['a']",
            "1.5");
    private static final List<String> NOT_BOOLEANS = List.of("'true'", "1", "0", "{}", "[]");
    private static final List<String> NOT_IDENTIFIERS = List.of("true", "{}", "['a']", "1.5");
    private static final List<String> NOT_STRINGS = List.of("1", "true", "{}", "['a']", "1.5");
    private static final List<String> NOT_INTEGERS =
            List.of("'one'", "true", "{}", "[1]", "1.5", "1e30", "9223372036854775808", "1" + "0".repeat(25));

    private static final Map<String, String> OPERATIONS = Map.ofEntries(
            Map.entry("subscribe", "RTMSubscribeOperation"),
            Map.entry("unsubscribe", "RTMUnsubscribeOperation"),
            Map.entry("setLock", "RTMSetLockOperation"),
            Map.entry("acquireLock", "RTMAcquireOperation"),
            Map.entry("cancelAcquire", "RTMCancelAcquireOperation"),
            Map.entry("releaseLock", "RTMReleaseLockOperation"),
            Map.entry("revokeLock", "RTMRevokeLockOperation"),
            Map.entry("getLock", "RTMGetLockOperation"),
            Map.entry("getTicket", "RTMGetTicketOperation"),
            Map.entry("askForLock", "RTMAskForLockOperation"),
            Map.entry("removeLock", "RTMRemoveLockOperation"),
            Map.entry("setChannelMetadata", "RTMSetChannelMetadataOperation"),
            Map.entry("updateChannelMetadata", "RTMUpdateChannelMetadataOperation"),
            Map.entry("removeChannelMetadata", "RTMRemoveChannelMetadataOperation"),
            Map.entry("getChannelMetadata", "RTMGetChannelMetadataOperation"));
    private static final List<String> WITH_LOCK_NAME = List.of(
            "setLock",
            "acquireLock",
            "cancelAcquire",
            "releaseLock",
            "revokeLock",
            "removeLock",
            "getTicket",
            "askForLock");
    private static final List<String> WRITES = List.of("setChannelMetadata", "updateChannelMetadata");

    private static RunningNode node;
    private static TestClient subscriber;

    /** A request with one mistake. */
    record Row(String op, String fields, int errorCode) {
        @Override
        public String toString() {
            return op + " {" + fields + "} → " + errorCode;
        }
    }

    @BeforeAll
    static void start() {
        node = RunningNode.withoutRateLimits("limits.badFramesPerMinute", "1000000");
        subscriber = node.login("witness");
        subscriber.subscribe("withStorage", true);
        subscriber.storageEvent("SNAPSHOT");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (String op : OPERATIONS.keySet()) {
            addRows(
                    rows,
                    op,
                    "'channel': %s, 'lockName': 'l', 'data': [{'key': 'k', 'value': 'v'}]",
                    ILLEGAL_NAMES,
                    CHANNEL);
            rows.add(new Row(op, "'lockName': 'l'", CHANNEL));
            addRows(
                    rows,
                    op,
                    "'channel': 'c', 'channelType': %s, 'lockName': 'l', 'data': [{'key': 'k', 'value': 'v'}]",
                    List.of("0", "3", "-1", "'message'", "'1'", "true", "1.5", "{}", "[1]", "4294967297"),
                    CHANNEL_TYPE);
        }
        for (String op : WITH_LOCK_NAME) {
            addRows(rows, op, "'channel': 'c', 'lockName': %s", ILLEGAL_NAMES, LOCK_NAME);
            rows.add(new Row(op, "'channel': 'c'", LOCK_NAME));
        }
        lockParameters(rows);
        subscriptionParameters(rows);
        storageParameters(rows);
        return rows;
    }

    private static void lockParameters(List<Row> rows) {
        String lock = "'channel': 'c', 'lockName': 'l', ";
        addRows(rows, "setLock", lock + "'ttl': %s", NOT_INTEGERS, MALFORMED);
        addRows(rows, "setLock", lock + "'ttl': %s", List.of("9007199254740992", "-9007199254740992"), MALFORMED);
        addRows(rows, "setLock", lock + "'ifExists': %s", List.of("''", "'Keep'", "1", "true", "{}"), MALFORMED);
        addRows(rows, "acquireLock", lock + "'retry': %s", NOT_BOOLEANS, MALFORMED);
        addRows(rows, "acquireLock", lock + "'withPosition': %s", NOT_BOOLEANS, MALFORMED);
        addRows(rows, "acquireLock", lock + "'create': %s", NOT_BOOLEANS, MALFORMED);
        addRows(rows, "acquireLock", lock + "'create': true, 'ttl': %s", NOT_INTEGERS, MALFORMED);
        addRows(rows, "acquireLock", lock + "'retry': true, 'timeoutMs': %s", NOT_INTEGERS, MALFORMED);
        addRows(rows, "acquireLock", lock + "'retry': true, 'timeoutMs': %s", List.of("0", "-1", "3600001"), MALFORMED);
        addRows(rows, "releaseLock", lock + "'fencingToken': %s", NOT_INTEGERS, MALFORMED);
        addRows(rows, "releaseLock", lock + "'fencingToken': %s", List.of("0", "-1", "9007199254740992"), MALFORMED);
        addRows(rows, "getTicket", lock + "'fencingToken': %s", NOT_INTEGERS, MALFORMED);
        addRows(rows, "releaseLock", lock + "'to': %s", ILLEGAL_NAMES, MALFORMED);
        rows.add(new Row("releaseLock", "'channel': 'c', 'lockNames': ['l'], 'to': 'bob'", MALFORMED));
        addRows(rows, "acquireLock", lock + "'withWaiters': %s", NOT_BOOLEANS, MALFORMED);
        String tooLong = "'" + "x".repeat(201) + "'";
        for (String value :
                Stream.concat(NOT_STRINGS.stream(), Stream.of(tooLong)).toList()) {
            rows.add(new Row("askForLock", lock + "'message': " + value, MALFORMED));
            rows.add(new Row("revokeLock", lock + "'reason': " + value, MALFORMED));
        }
        addRows(rows, "revokeLock", lock + "'owner': %s", NOT_IDENTIFIERS, MALFORMED);
        addRows(rows, "setLock", lock + "'maxHoldSeconds': %s", List.of("-1", "31536001", "1.5", "'1'"), MALFORMED);
        addRows(rows, "acquireLock", lock + "'maxHoldSeconds': %s", List.of("0", "-1", "31536001"), MALFORMED);
        for (String op : List.of("setLock", "acquireLock")) {
            addRows(rows, op, lock + "'maxHolders': %s", List.of("-1", "1000001", "'1'"), MALFORMED);
        }
        addRows(rows, "acquireLock", lock + "'mode': %s", List.of("''", "'Shared'", "1", "true", "{}"), MALFORMED);
        addRows(rows, "removeLock", lock + "'onlyIfFree': %s", NOT_BOOLEANS, MALFORMED);
        addRows(rows, "getLock", "'channel': 'c', 'withQueue': %s", NOT_BOOLEANS, MALFORMED);
        takeOverParameters(rows, lock);
    }

    private static void takeOverParameters(List<Row> rows, String lock) {
        addRows(rows, "acquireLock", lock + "'takeOver': %s", List.of("true", "20", "'now'", "[{}]"), MALFORMED);
        for (String notice : List.of("-1", "61", "1.5", "'20'", "{}")) {
            rows.add(new Row(
                    "acquireLock", lock + "'retry': true, 'takeOver': {'noticeSeconds': " + notice + "}", MALFORMED));
        }
        for (String reason : List.of("1", "'" + "x".repeat(201) + "'")) {
            rows.add(new Row("acquireLock", lock + "'takeOver': {'reason': " + reason + "}", MALFORMED));
        }
        rows.add(new Row("acquireLock", lock + "'takeOver': {'noticeSeconds': 20}", MALFORMED));
        rows.add(new Row("acquireLock", lock + "'takeOver': {}, 'mode': 'shared'", MALFORMED));
        rows.add(new Row("acquireLock", "'channel': 'c', 'lockNames': ['l'], 'takeOver': {}", MALFORMED));
    }

    private static void subscriptionParameters(List<Row> rows) {
        for (String flag : List.of("withLock", "withStorage", "withQueue")) {
            addRows(rows, "subscribe", "'channel': 'fresh', '" + flag + "': %s", NOT_BOOLEANS, MALFORMED);
        }
    }

    private static void storageParameters(List<Row> rows) {
        String item = "'data': [{'key': 'k', 'value': 'v'}], ";
        List<String> notRevisions = new ArrayList<>(NOT_INTEGERS);
        notRevisions.addAll(List.of("-2", "9007199254740992"));
        for (String op : WRITES) {
            rows.add(new Row(op, "'channel': 'c'", MALFORMED));
            addRows(
                    rows,
                    op,
                    "'channel': 'c', 'data': %s",
                    List.of("[]", "{}", "'x'", "1", "null", "[1]", "['k']"),
                    MALFORMED);
            addRows(rows, op, "'channel': 'c', 'data': [{'value': 'v', 'key': %s}]", NOT_IDENTIFIERS, MALFORMED);
            rows.add(new Row(op, "'channel': 'c', 'data': [{'value': 'v'}]", MALFORMED));
            rows.add(new Row(op, "'channel': 'c', 'data': [{'key': 'k'}]", MALFORMED));
            addRows(rows, op, "'channel': 'c', 'data': [{'key': 'k', 'value': %s}]", NOT_STRINGS, MALFORMED);
            addRows(
                    rows,
                    op,
                    "'channel': 'c', 'data': [{'key': 'k', 'value': 'v', 'revision': %s}]",
                    notRevisions,
                    MALFORMED);
        }
        for (String op : List.of("setChannelMetadata", "updateChannelMetadata", "removeChannelMetadata")) {
            addRows(rows, op, "'channel': 'c', " + item + "'majorRevision': %s", notRevisions, MALFORMED);
            addRows(rows, op, "'channel': 'c', " + item + "'lockName': %s", ILLEGAL_NAMES, LOCK_NAME);
            addRows(
                    rows,
                    op,
                    "'channel': 'c', " + item + "'lockName': 'l', 'fencingToken': %s",
                    NOT_INTEGERS,
                    MALFORMED);
            rows.add(new Row(op, "'channel': 'c', " + item + "'fencingToken': 7", MALFORMED));
            rows.add(new Row(op, "'channel': 'c', " + item + "'lockNames': ['l']", MALFORMED));
        }
        addRows(
                rows,
                "removeChannelMetadata",
                "'channel': 'c', 'data': %s",
                List.of("[]", "{}", "'x'", "null"),
                MALFORMED);
    }

    private static void addRows(List<Row> rows, String op, String fields, List<String> values, int errorCode) {
        for (String value : values) {
            rows.add(new Row(op, fields.formatted(value), errorCode));
        }
    }

    /** All requests use one connection, which stays open. A subscriber of the channel gets no event. */
    @Test
    void invalidField_isRefusedWithItsCodeAndChangesNothing() {
        TestClient client = node.login("careless");
        List<Row> rows = rows();
        List<String> faults = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            client.sendText(
                    withDoubleQuotes("{'id': " + (1_000 + i) + ", 'op': '" + row.op + "', " + row.fields + "}"));
        }
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            JsonObject reply = client.reply(1_000 + i);
            if (row.errorCode != reply.getInteger("errorCode")
                    || !OPERATIONS.get(row.op).equals(reply.getString("operation"))) {
                faults.add(row + " got " + reply);
            }
        }
        assertThat(faults).isEmpty();
        assertThat(rows).hasSizeGreaterThan(700);
        subscriber.awaitReplies();
        assertThat(subscriber.received()).isEmpty();
        assertThat(subscriber.callSuccessfully("getLock", "channel", "c").getInteger("totalLocks"))
                .isZero();
    }

    @Test
    void illegalNameInAList_isPointedOut() {
        JsonObject reply =
                node.login("careless").call("acquireLock", "channel", "c", "lockNames", List.of("l", "_admin"));
        assertThat(reply.getString("reason")).isEqualTo("name 2 of 'lockNames' is reserved");
    }

    static Stream<Row> orderOfChecks() {
        return Stream.of(
                new Row(
                        "setLock",
                        "'channelType': 9, 'channel': '_admin', 'lockName': '_admin', 'ttl': 'x'",
                        CHANNEL_TYPE),
                new Row("setLock", "'channel': '_admin', 'lockName': '_admin', 'ttl': 'x'", CHANNEL),
                new Row("setLock", "'channel': 'c', 'lockName': '_admin', 'ttl': 'x'", LOCK_NAME),
                new Row("setLock", "'channel': 'c', 'lockName': 'l', 'ttl': 'x'", MALFORMED),
                new Row("acquireLock", "'retry': 1, 'lockName': '_admin', 'channel': 'c'", LOCK_NAME),
                new Row("acquireLock", "'retry': 1, 'lockName': 'missing', 'channel': 'c'", MALFORMED),
                new Row("releaseLock", "'fencingToken': 1, 'lockName': 'missing', 'channel': 'c'", -14008),
                new Row("revokeLock", "'owner': true, 'lockName': 'missing', 'channel': 'c'", MALFORMED));
    }

    /** channelType → channel → lockName → other parameters → existence → ownership. */
    @ParameterizedTest
    @MethodSource
    void orderOfChecks(Row row) {
        TestClient client = node.login("orderly");
        client.sendText(withDoubleQuotes("{'id': 500, 'op': '" + row.op + "', " + row.fields + "}"));
        TestClient.assertRefused(row.errorCode, client.reply(500));
        client.disconnect();
    }

    static List<Row> logins() {
        List<Row> rows = new ArrayList<>();
        addRows(rows, "login", "'userId': %s", ILLEGAL_NAMES, USER_ID);
        rows.add(new Row("login", "'token': 'x'", USER_ID));
        addRows(rows, "login", "'userId': 'u', 'token': %s", NOT_STRINGS, MALFORMED);
        addRows(rows, "login", "'userId': 'u', 'resumeToken': %s", NOT_STRINGS, MALFORMED);
        rows.add(new Row("login", "'userId': 'u', 'resumeToken': '" + "x".repeat(8_193) + "'", MALFORMED));
        for (String op : List.of("ping", "logout", "renewToken", "setLock", "getChannelMetadata", "nonsense")) {
            rows.add(new Row(op, "'channel': 'c', 'lockName': 'l'", NOT_LOGGED_IN));
        }
        return rows;
    }

    /** After a refused login the connection accepts a correct one. */
    @Test
    void invalidLogin_isRefusedAndTheConnectionStays() {
        TestClient client = node.connect();
        List<String> faults = new ArrayList<>();
        long id = 1_000;
        for (Row row : logins()) {
            client.sendText(withDoubleQuotes("{'id': " + ++id + ", 'op': '" + row.op + "', " + row.fields + "}"));
            JsonObject reply = client.reply(id);
            if (reply.getInteger("errorCode") != row.errorCode) {
                faults.add(row + " got " + reply);
            }
        }
        assertThat(faults).isEmpty();
        assertThat(client.login("late").getBoolean("resumed")).isFalse();
        client.callRefused(-10017, "login", "userId", "late");
        client.callRefused(-10017, "login", "userId", "_admin");
        client.awaitReplies();
    }

    static Stream<String> noRequests() {
        return Stream.of(
                "",
                " ",
                "hello",
                "null",
                "7",
                "[]",
                "['op']",
                "{",
                "{}",
                "}{",
                "{'op': 'ping'",
                "{'op': 'ping'}",
                "{'id': 77}",
                "{'id': 77, 'op': 'pong'}",
                "{'id': 77, 'op': 'PING'}",
                "{'id': 77, 'op': null}",
                "{'id': 77, 'op': 1}",
                "{'id': 77, 'op': ['ping']}",
                "{'id': 0, 'op': 'ping'}",
                "{'id': -1, 'op': 'ping'}",
                "{'id': '77', 'op': 'ping'}",
                "{'id': 1.5, 'op': 'ping'}",
                "{'id': 9007199254740992, 'op': 'ping'}",
                "{'id': null, 'op': 'ping'}",
                "{'id': 77, 'id': 78, 'op': 'ping'}",
                "{'id': 77, 'op': 'ping', 'op': 'logout'}",
                "{'id': 77, 'op': 'ping'} {'id': 78, 'op': 'ping'}",
                "{'id': 77, 'op': 'ping'} x",
                "{'id': 77, 'op': 'ping',}",
                "{'id': 77, 'op': 'ping', 'x': NaN}",
                "{'id': 77, 'op': 'ping', 'x': 01}",
                "{'id': 77, 'op': 'ping', 'x': +1}",
                "{'id': 77, 'op': 'ping' /* why */}",
                "{id: 77, 'op': 'ping'}",
                "{'id': 77, 'op': 'ping', 'x': " + "[".repeat(9) + "]".repeat(9) + "}",
                "{'id': 77, 'op': 'ping', 'x': " + "9".repeat(200) + "}",
                "{'id': 77, 'op': 'ping', '" + "x".repeat(200) + "': 1}",
                "{'id': 77, 'op': 'ping', 'x': 'a\nb'}",
                "{'id': 77, 'op': 'ping', 'x': '\\x'}",
                "\ufeff\ufeff{'id': 77, 'op': 'ping'}",
                "{'op': 'heartbeat'}",
                "{'op': 'heartbeat', 'n': -1}",
                "{'op': 'heartbeat', 'n': '1'}");
    }

    /** A frame that is no request gets an error, with its id when that comes before the mistake. */
    @ParameterizedTest
    @MethodSource
    void noRequests(String text) {
        TestClient client = node.login("noisy");
        client.sendText(withDoubleQuotes(text));
        JsonObject reply = TestClient.assertRefused(MALFORMED, client.nextFrame());
        boolean isReadable = text.startsWith("{'id': 77,") && !text.contains("'id': 78, 'op'");
        if (isReadable) {
            assertThat(reply.getLong("id")).isEqualTo(77);
        } else if (!text.contains("77")) {
            assertThat(reply.containsKey("id")).as(reply.encode()).isFalse();
        }
        client.awaitReplies();
        client.disconnect();
    }

    @Test
    void unknownFields_areIgnored() {
        TestClient client = node.login("chatty");
        JsonObject request = client.request("ping", "x", new JsonArray("[1, [2, {\"y\": null}]]"), "lockName", 7);
        assertThat(client.callSuccessfully(request).getLong("id")).isEqualTo(request.getLong("id"));
        assertThat(client.callSuccessfully("getLock", "channel", "other", "ttl", "seconds")
                        .getInteger("totalLocks"))
                .isZero();
    }

    private static String withDoubleQuotes(String text) {
        return text.replace('\'', '"');
    }
}
