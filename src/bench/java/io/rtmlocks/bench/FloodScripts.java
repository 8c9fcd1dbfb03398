// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import static io.rtmlocks.bench.Flood.frame;
import static java.util.stream.Collectors.joining;

import io.rtmlocks.bench.Flood.Reading;
import io.rtmlocks.bench.Flood.Script;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Each operation, as fast and as large as a client can make it. */
final class FloodScripts {

    /** A channel with 2,000 locks, which others own. */
    static final String HALL = "\"channel\":\"hall\"";

    private static final int SESSIONS = 10;
    private static final int REQUESTS_PER_WRITE = 50;
    private static final String PADDING = "x".repeat(60_000);
    private static final String GET_PACKAGE = "GET /sdk/rtm-locks.tgz HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private FloodScripts() {}

    /** By name. */
    static Map<String, Script> ofUser(String userId, String token) {
        String loginText = request(1, "login", "\"userId\":\"" + userId + "\",\"token\":\"" + token + '"');
        String login = frame(loginText);
        String own = login
                + frame(request(
                        2,
                        "acquireLock",
                        "\"channel\":\"own\",\"lockName\":\"l\",\"create\":true,\"mode\":\"shared\""));
        String watching = login + frame(request(2, "subscribe", "\"channel\":\"own\",\"withStorage\":true"));
        String value = "[{\"key\":\"k\",\"value\":\"" + "x".repeat(16_000) + "\"}]";
        LongFunction<String> burst =
                id -> request(id, "acquireLock", "\"channel\":\"burst\",\"lockName\":\"l\",\"create\":true");
        Map<String, Script> all = new LinkedHashMap<>();
        all.put("getLock", requests(SESSIONS, login, id -> request(id, "getLock", HALL + ",\"withQueue\":true")));
        all.put("subscribe", requests(SESSIONS, login, id -> request(id, "subscribe", HALL)));
        all.put("renewToken", requests(SESSIONS, login, id -> request(id, "renewToken", "\"token\":\"" + token + '"')));
        all.put(
                "getTicket",
                requests(SESSIONS, own, id -> request(id, "getTicket", "\"channel\":\"own\",\"lockName\":\"l\"")));
        all.put(
                "storage events",
                requests(
                        100,
                        watching,
                        id -> request(
                                id,
                                "setChannelMetadata",
                                "\"channel\":\"own\",\"data\":"
                                        + (id % 500 == 0 ? value : "[{\"key\":\"n\",\"value\":\"" + id + "\"}]"))));
        all.put(
                "waits",
                requests(
                        300,
                        login,
                        id -> request(id, "acquireLock", HALL + ",\"lockName\":\"s" + id % 2 + "\",\"retry\":true")));
        all.put(
                "new logins",
                new Script(SESSIONS, true, login + frames(0, 1_000, burst), n -> null, Reading.THEN_RECONNECT));
        all.put(
                "unread replies",
                new Script(
                        100,
                        true,
                        login + frames(0, 100, id -> request(id, "getLock", HALL)),
                        n -> null,
                        Reading.NOTHING));
        all.put(
                "renewals",
                requests(
                        100,
                        own,
                        id -> request(
                                id, "acquireLock", "\"channel\":\"own\",\"lockName\":\"l\",\"mode\":\"shared\"")));
        all.put("heartbeats", requests(100, login, id -> "{\"op\":\"heartbeat\",\"n\":0}"));
        all.putAll(writesOfUser(loginText));
        all.put("lists over the API", calls(token, n -> "GET /v1/channels/hall/locks", ""));
        all.put("invented leases", calls(token, n -> "PATCH /v1/channels/own/leases/none." + n, "{\"seconds\":9}"));
        return all;
    }

    private static Map<String, Script> writesOfUser(String loginText) {
        String login = frame(loginText);
        String names = list(100, i -> "\"l" + i + '"');
        String keys = list(500, i -> "{\"key\":\"k" + i + "\",\"value\":\"v\"}");
        Map<String, Script> all = new LinkedHashMap<>();
        all.put(
                "setLock",
                requests(
                        SESSIONS,
                        login,
                        id -> request(id, "setLock", "\"channel\":\"c" + id + "\",\"lockName\":\"l\"")));
        all.put(
                "lists of locks",
                new Script(
                        SESSIONS,
                        true,
                        login,
                        n -> frame(request(
                                n + 2,
                                "acquireLock",
                                "\"channel\":\"c" + n + "\",\"create\":true,\"lockNames\":" + names)),
                        Reading.ALL));
        all.put(
                "storage keys",
                new Script(
                        SESSIONS,
                        true,
                        login,
                        n -> frame(request(n + 2, "setChannelMetadata", "\"channel\":\"c" + n + "\",\"data\":" + keys)),
                        Reading.ALL));
        all.putAll(othersOfUser(loginText));
        return all;
    }

    private static Map<String, Script> othersOfUser(String loginText) {
        String login = frame(loginText);
        List<String> others =
                List.of("askForLock", "revokeLock", "removeLock", "changeWait", "getChannelMetadata", "ping");
        List<String> freeing = List.of("releaseLock", "cancelAcquire", "unsubscribe");
        Map<String, Script> all = new LinkedHashMap<>();
        all.put(
                "other requests",
                requests(
                        SESSIONS,
                        login,
                        id -> request(
                                id, others.get((int) (id % others.size())), "\"channel\":\"own\",\"lockName\":\"l\"")));
        all.put(
                "over HTTP",
                new Script(
                        SESSIONS,
                        false,
                        "",
                        n -> post("{\"received\":0}\n" + loginText + '\n' + request(2, "getLock", HALL) + '\n'
                                + request(3, "subscribe", HALL)),
                        Reading.ALL));
        all.put(
                "releases",
                requests(
                        100,
                        login,
                        id -> request(id, freeing.get((int) (id % freeing.size())), HALL + ",\"lockName\":\"s0\"")));
        all.put(
                "large pings",
                new Script(
                        SESSIONS,
                        true,
                        login,
                        n -> frame(request(n + 2, "ping", "\"x\":\"" + PADDING + '"')),
                        Reading.ALL));
        return all;
    }

    /** Those of a client without a login, by name. */
    static Map<String, Script> ofStranger() {
        String wrongLogin =
                frame(request(1, "login", "\"userId\":\"stranger\",\"token\":\"" + "x".repeat(8_000) + '"'));
        String pings = "\u0089\u0080\0\0\0\0".repeat(1_000);
        String unknown = post("{\"connectionId\":\"none\",\"sent\":0}\n" + PADDING + '\n' + PADDING);
        Map<String, Script> all = new LinkedHashMap<>();
        all.put("unread files", new Script(200, false, GET_PACKAGE.repeat(2_000), n -> null, Reading.NOTHING));
        all.put("files", new Script(SESSIONS, false, "", n -> GET_PACKAGE.repeat(REQUESTS_PER_WRITE), Reading.ALL));
        all.put(
                "unfinished bodies",
                new Script(2_000, false, head(130_000) + PADDING + PADDING, n -> null, Reading.ALL));
        all.put(
                "unfinished heads",
                new Script(2_000, false, "GET / HTTP/1.1\r\n" + "a:\r\n".repeat(2_000), n -> null, Reading.ALL));
        all.put(
                "unfinished frames",
                new Script(2_000, true, frame(PADDING).substring(0, 59_000), n -> null, Reading.ALL));
        all.put("oversized bodies", new Script(SESSIONS, false, head(1_000_000_000), n -> PADDING, Reading.ALL));
        all.put("wrong tokens", new Script(100, true, wrongLogin, n -> null, Reading.ALL));
        all.put("pings", new Script(100, true, "", n -> pings, Reading.ALL));
        all.put("requests", requests(100, "", id -> request(id, "getLock", HALL)));
        all.put("unknown connections", new Script(100, false, "", n -> unknown, Reading.ALL));
        return all;
    }

    private static Script requests(int sessions, String opening, LongFunction<String> request) {
        return new Script(
                sessions, true, opening, n -> frames(n * REQUESTS_PER_WRITE, REQUESTS_PER_WRITE, request), Reading.ALL);
    }

    private static Script calls(String token, LongFunction<String> methodAndPath, String body) {
        String rest = " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token + "\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        return new Script(200, false, "", n -> methodAndPath.apply(n) + rest, Reading.ALL);
    }

    /** Leaves out the ids of the opening. */
    private static String frames(long first, int count, LongFunction<String> request) {
        return LongStream.range(first, first + count)
                .mapToObj(i -> frame(request.apply(i + 3)))
                .collect(joining());
    }

    static String request(long id, String op, String fields) {
        return "{\"id\":" + id + ",\"op\":\"" + op + "\"," + fields + '}';
    }

    static String list(int count, LongFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element::apply).collect(joining(",", "[", "]"));
    }

    private static String head(int bodyBytes) {
        return "POST /rtm HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
    }

    private static String post(String body) {
        return head(body.length()) + body;
    }
}
