// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.lock.model.Times;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * A browser page, as far as the service can tell: it resumes its session at any node, answers heartbeats, and repeats what was not decided,
 * with the pauses of the SDK. Unlike a {@link LoadSession} it survives refusals, and counts them. Confined to the event loop.
 */
final class Page {

    /** For how long a page trusts a lock with the default ttl. */
    private static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(980L * Times.TTL_SECONDS);

    private static final long ASK_BELOW_NANOS = TimeUnit.MILLISECONDS.toNanos(3L * Times.HEARTBEAT_MILLIS / 2);
    private static final Set<Integer> UNDECIDED = Set.of(-14002, -14009);
    private static final int LEAVES_AND_MAY_RETURN = 4001;
    private static final long RETRY_MILLIS = 500;
    private static final long OWNER_RETRY_MILLIS_MAX = 2_000;
    private static final long RETRY_MILLIS_MAX = 10_000;
    private static final long SPREAD_MILLIS_MIN = 1_000;
    private static final long STEP_MILLIS_MAX = 2_000;
    private static final long GRACE_MILLIS = 250;
    private static final int COMES_BACK = 4000;
    private static final int ATTEMPTS_MAX = 30;
    private static final String HEARTBEAT = "{\"event\":\"heartbeat\"";

    /** Which pages of a workload hold a lock. */
    enum Owners {
        NONE,
        EVERY_FIFTH,
        ALL;

        boolean include(int number) {
            return this == ALL || (this == EVERY_FIFTH && number % 5 == 0);
        }
    }

    /** What happened to all pages of a workload. */
    static final class Counts {
        int failedLogins;
        int lostLocks;
    }

    /**
     * What a page uses.
     *
     * @param lockName of a lock that it holds in its first channel, empty for none
     */
    private record Content(List<String> channels, String lockName) {}

    private final BenchmarkEnvironment stage;
    private final Counts counts;
    private final String user;
    private final Content content;
    private final Map<Long, Promise<JsonObject>> pending = new HashMap<>();
    private LoadSocket socket;
    private Runnable onDropped = () -> {};
    private String resumeToken;
    private int attempt;
    private int connections;
    private boolean isLoggedIn;
    private long lastId;
    private long fencingToken;
    private long lastAnswer;
    private long lastAnswerNanos;
    private long confirmedNanos;
    private long expiredNanos = System.nanoTime();
    private long spreadMillis = SPREAD_MILLIS_MIN;

    private Page(BenchmarkEnvironment stage, Counts counts, String user, Content content) {
        this.stage = stage;
        this.counts = counts;
        this.user = user;
        this.content = content;
    }

    /** One of so many pages of an app with documents. Each follows one to three of them, and every fifth holds a lock. */
    static Page ofDocuments(BenchmarkEnvironment stage, Counts counts, int number, int pages) {
        return ofDocuments(stage, counts, number, pages, Owners.EVERY_FIFTH);
    }

    static Page ofDocuments(BenchmarkEnvironment stage, Counts counts, int number, int pages, Owners owners) {
        int documents = Math.max(3, pages / 3);
        List<String> channels = List.of(0, 1, 2).subList(0, 1 + number % 3).stream()
                .map(each -> "doc-" + (number / 3 + each * (documents / 3)) % documents)
                .toList();
        return new Page(
                stage,
                counts,
                "user-" + number,
                new Content(channels, owners.include(number) ? "field-" + number : ""));
    }

    boolean isOwner() {
        return !content.lockName.isEmpty();
    }

    /** Whether its grant has run out at any moment since then, so that a real page would have given its lock up. */
    boolean hasExpiredSince(long nanos) {
        return isOwner() && (isExpired() || expiredNanos - nanos > 0);
    }

    /** @param handler called when a connection ends after its login, unless the page has left */
    void onDropped(Runnable handler) {
        onDropped = handler;
    }

    /**
     * Logs in, and tries again after a pause until that succeeds.
     *
     * @param endpoints the node of each attempt, from 0
     */
    Future<Void> logIn(IntFunction<Endpoint> endpoints) {
        return logIn(endpoints, 0);
    }

    private Future<Void> logIn(IntFunction<Endpoint> endpoints, int failures) {
        return connect(endpoints.apply(failures)).compose(this::logInOver).recover(failure -> {
            counts.failedLogins++;
            return failures == ATTEMPTS_MAX
                    ? Future.failedFuture(failure)
                    : pause(failures + 1).compose(v -> logIn(endpoints, failures + 1));
        });
    }

    /** Waits as a page does whose connection has just broken. */
    Future<Void> pauseAfterDrop() {
        return isOwner()
                ? Future.succeededFuture()
                : stage.after(ThreadLocalRandom.current().nextLong(spreadMillis / 2, spreadMillis));
    }

    /** Waits as a page does that has failed to connect so often. */
    Future<Void> pause(int failures) {
        long millisMax = Math.min(isOwner() ? OWNER_RETRY_MILLIS_MAX : RETRY_MILLIS_MAX, RETRY_MILLIS << failures);
        return stage.after(ThreadLocalRandom.current().nextLong(millisMax));
    }

    /** Completes when a page leaves a silent node: an owner at half of its validity, any other after the idle timeout. */
    Future<Void> awaitOverdue() {
        long dueNanos = isOwner()
                ? confirmedNanos + VALID_NANOS / 2
                : lastAnswerNanos + TimeUnit.MILLISECONDS.toNanos(Times.OFFLINE_AFTER_MILLIS);
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(dueNanos - System.nanoTime());
        return leftMillis <= 0
                ? Future.succeededFuture()
                : stage.after(leftMillis).compose(v -> awaitOverdue());
    }

    /** Logs in as an owner does that leaves a silent node (protocol/sessions.md#failover). */
    Future<Void> move(IntFunction<Endpoint> endpoints, int failures) {
        long stepMillis = Math.min(STEP_MILLIS_MAX, spreadMillis / 2);
        Future<Void> step = stage.after(stepMillis);
        Future<LoadSocket> spare = connect(endpoints.apply(failures));
        return within(2 * stepMillis, spare)
                .compose(opened -> stage.after(GRACE_MILLIS).compose(v -> within(4 * stepMillis, logInOver(opened))))
                .recover(failure -> {
                    counts.failedLogins++;
                    spare.onSuccess(opened -> opened.close(COMES_BACK));
                    return failures == ATTEMPTS_MAX
                            ? Future.failedFuture(failure)
                            : step.compose(v -> move(endpoints, failures + 1));
                });
    }

    private <T> Future<T> within(long millis, Future<T> work) {
        Promise<T> result = Promise.promise();
        work.onComplete(result::tryComplete, result::tryFail);
        stage.after(millis).onSuccess(v -> result.tryFail(user + " has timed out"));
        return result.future();
    }

    /** Drops the earlier connection, which a frozen node would keep open until the benchmark runs out of file descriptors. */
    private Future<LoadSocket> connect(Endpoint endpoint) {
        if (socket != null) {
            socket.drop();
        }
        int number = ++connections;
        isLoggedIn = false;
        return LoadSocket.connect(stage.net, endpoint, ifLatest(number, this::onText), ifLatest(number, this::onEnd));
    }

    private Consumer<String> ifLatest(int connection, Consumer<String> handler) {
        return text -> {
            if (connection == connections) {
                handler.accept(text);
            }
        };
    }

    private Future<Void> logInOver(LoadSocket opened) {
        socket = opened;
        lastAnswer = 0;
        long sentNanos = System.nanoTime();
        return send(++lastId, loginRequest()).compose(reply -> {
            if (reply.getInteger("errorCode") != 0) {
                socket.close(LEAVES_AND_MAY_RETURN);
                return Future.failedFuture(user + " cannot log in: " + reply);
            }
            onLoggedIn(reply);
            onConfirmed(sentNanos);
            return Future.succeededFuture();
        });
    }

    private JsonObject loginRequest() {
        JsonObject login = JsonObject.of("op", "login", "userId", user, "withHeld", true, "announcesLeave", true)
                .put("fewerPings", true);
        return resumeToken == null
                ? login
                : login.put("resumeToken", resumeToken)
                        .put("attempt", ++attempt)
                        .put("urgent", fencingToken != 0);
    }

    private void onLoggedIn(JsonObject reply) {
        resumeToken = reply.getString("resumeToken");
        attempt = 0;
        isLoggedIn = true;
        boolean isHeld = reply.getJsonArray("held", new JsonArray()).stream()
                .anyMatch(held -> ((JsonObject) held).getLong("fencingToken") == fencingToken);
        if (fencingToken != 0 && !isHeld && !reply.getBoolean("partial", false)) {
            counts.lostLocks++;
            fencingToken = 0;
        }
    }

    /** Subscribes to its channels, and acquires its lock unless it has it. */
    Future<Void> show() {
        List<Future<JsonObject>> subscriptions = content.channels.stream()
                .map(channel -> require(JsonObject.of("op", "subscribe", "channel", channel)))
                .toList();
        Future<Void> subscribed = Future.all(subscriptions).mapEmpty();
        return isOwner() && fencingToken == 0 ? subscribed.compose(v -> acquire()) : subscribed;
    }

    private Future<Void> acquire() {
        confirmedNanos = System.nanoTime();
        return require(JsonObject.of(
                        "op",
                        "acquireLock",
                        "channel",
                        content.channels.get(0),
                        "lockName",
                        content.lockName,
                        "create",
                        true))
                .onSuccess(reply -> fencingToken = reply.getLong("fencingToken", 0L))
                .mapEmpty();
    }

    /** As {@link #ask}, and fails if the request is refused. */
    Future<JsonObject> require(JsonObject request) {
        return ask(request)
                .compose(reply -> reply.getInteger("errorCode") == 0
                        ? Future.succeededFuture(reply)
                        : Future.failedFuture(user + " was refused: " + reply));
    }

    /** @return the first reply that decides the request; fails if the connection ends */
    Future<JsonObject> ask(JsonObject request) {
        return ask(++lastId, request, 1);
    }

    private Future<JsonObject> ask(long id, JsonObject request, int attempts) {
        return send(id, request).compose(reply -> {
            if (attempts == ATTEMPTS_MAX || !UNDECIDED.contains(reply.getInteger("errorCode"))) {
                return Future.succeededFuture(reply);
            }
            long pauseMillis = RETRY_MILLIS + ThreadLocalRandom.current().nextLong(RETRY_MILLIS);
            return stage.after(pauseMillis).compose(v -> ask(id, request, attempts + 1));
        });
    }

    private Future<JsonObject> send(long id, JsonObject request) {
        if (socket.hasEnded()) {
            return Future.failedFuture(user + " has no connection");
        }
        Promise<JsonObject> reply = Promise.promise();
        pending.put(id, reply);
        socket.send(JsonObject.of("id", id).mergeIn(request).encode());
        return reply.future();
    }

    private void onText(String text) {
        if (text.startsWith("{\"id\":")) {
            JsonObject reply = new JsonObject(text);
            Promise<JsonObject> request = pending.remove(reply.getLong("id"));
            if (request != null) {
                request.complete(reply);
            }
        } else if (text.startsWith(HEARTBEAT)) {
            onHeartbeat(new JsonObject(text));
        }
    }

    private void onHeartbeat(JsonObject heartbeat) {
        if (heartbeat.getBoolean("quorum") && lastAnswer > 0 && heartbeat.getLong("acked") == lastAnswer) {
            onConfirmed(lastAnswerNanos);
        }
        spreadMillis = Math.max(SPREAD_MILLIS_MIN, heartbeat.getLong("spreadMs", 0L));
        lastAnswer = heartbeat.getLong("n");
        lastAnswerNanos = System.nanoTime();
        socket.send("{\"op\":\"heartbeat\",\"n\":" + lastAnswer + '}');
        if (fencingToken != 0 && confirmedNanos + VALID_NANOS - lastAnswerNanos < ASK_BELOW_NANOS) {
            askAboutGrant();
        }
    }

    /** Heartbeats fall short (protocol/sessions.md#heartbeats). */
    private void askAboutGrant() {
        long sentNanos = System.nanoTime();
        require(JsonObject.of("op", "getLock", "channel", content.channels.get(0), "lockName", content.lockName))
                .onSuccess(reply -> onConfirmed(sentNanos));
    }

    private void onConfirmed(long sentNanos) {
        if (isExpired()) {
            expiredNanos = System.nanoTime();
        }
        confirmedNanos = Math.max(confirmedNanos, sentNanos);
    }

    private boolean isExpired() {
        return System.nanoTime() - confirmedNanos > VALID_NANOS;
    }

    private void onEnd(String reason) {
        boolean wasLoggedIn = isLoggedIn;
        List<Promise<JsonObject>> requests = List.copyOf(pending.values());
        pending.clear();
        requests.forEach(request -> request.fail(user + ": " + reason));
        if (wasLoggedIn) {
            onDropped.run();
        }
    }

    /** As a page does that is reloaded. Completes when the node has closed the connection. */
    Future<Void> leave() {
        return socket == null ? Future.succeededFuture() : socket.close(LEAVES_AND_MAY_RETURN);
    }
}
