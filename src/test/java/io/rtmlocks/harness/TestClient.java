// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A client that sends and receives JSON frames, and keeps the received ones in order. */
public final class TestClient {

    private static final Set<Integer> UNDECIDED = Set.of(-14002, -14009, -12018, -12019);

    private final ClientLink link;
    private final List<JsonObject> inbox = new ArrayList<>();
    private final CompletableFuture<Integer> closeCode = new CompletableFuture<>();
    private Consumer<JsonObject> receiver = inbox::add;
    private Consumer<Runnable> heartbeatHabit = Runnable::run;
    private boolean isVisible;
    private boolean allowsElections;
    private long lastId;

    public String resumeToken;
    public String sessionId;

    /** The reply to the last login. */
    public JsonObject loginReply;

    public TestClient(ClientLink link) {
        this.link = link;
        link.open(this::onText, this::onClose);
    }

    /**
     * Connects from an event loop. Another thread could set the handlers too late, when the node has already closed the socket.
     *
     * @param vertx that of {@code webSockets}
     */
    public static TestClient connect(Vertx vertx, WebSocketClient webSockets, WebSocketConnectOptions options) {
        Promise<TestClient> client = Promise.promise();
        vertx.runOnContext(v -> webSockets
                .connect(options)
                .map(socket -> new TestClient(new ClientLink.OfWebSocket(webSockets, socket.pause())))
                .onComplete(client));
        return Futures.await(client.future());
    }

    /** A client without a WebSocket. */
    public static TestClient connectOverHttp(Vertx vertx, HttpClient http, int port) {
        HttpLink link = new HttpLink(vertx, http, List.of(port), null, true);
        TestClient client = new TestClient(link);
        Futures.await(link.opened());
        return client;
    }

    /** For a real cluster, in which a starved leader can be replaced at any time: calls that expect a decision wait for one. */
    public TestClient allowingElections() {
        allowsElections = true;
        return this;
    }

    private synchronized void onText(String text) {
        JsonObject frame = new JsonObject(text);
        if ("heartbeat".equals(frame.getString("event"))) {
            JsonObject answer = JsonObject.of("op", "heartbeat", "n", frame.getLong("n"));
            if (isVisible) {
                answer.put("visible", true);
            }
            heartbeatHabit.accept(() -> sendText(answer.encode()));
        }
        receiver.accept(frame);
        notifyAll();
    }

    /** Passes each frame on as it arrives, instead of keeping it in the inbox. */
    public synchronized void forwardFrames(Consumer<JsonObject> newReceiver) {
        receiver = newReceiver;
    }

    private synchronized void onClose() {
        closeCode.complete(link.closeCode());
        notifyAll();
    }

    public boolean isClosed() {
        return closeCode.isDone();
    }

    /** The WebSocket of a client that has one. */
    public WebSocket socket() {
        return ((ClientLink.OfWebSocket) link).socket();
    }

    /** What the node said when it closed the connection, or null. */
    public String closeReason() {
        return link.closeReason();
    }

    /** Answers heartbeats as a page that the user can see. */
    public synchronized void becomeVisible() {
        isVisible = true;
    }

    public void ignoreHeartbeats() {
        answerHeartbeats(answer -> {});
    }

    /** @param habit gets the task that answers a heartbeat, and runs it now, later or never */
    public synchronized void answerHeartbeats(Consumer<Runnable> habit) {
        heartbeatHabit = habit;
    }

    /** A session uses each id once, on all its connections. */
    public void continueRequestIdsOf(TestClient previous) {
        lastId = previous.lastId;
    }

    public JsonObject login(String userId) {
        return login(userId, null);
    }

    public JsonObject login(String userId, String token) {
        JsonObject request = request("login", "userId", userId);
        if (token != null) {
            request.put("resumeToken", token);
        }
        JsonObject reply = call(request);
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
        resumeToken = reply.getString("resumeToken");
        sessionId = reply.getString("sessionId");
        loginReply = reply;
        return reply;
    }

    /** A request with the next id; fields are names and values in turn. */
    public JsonObject request(String op, Object... fields) {
        JsonObject request = new JsonObject().put("id", ++lastId).put("op", op);
        for (int i = 0; i < fields.length; i += 2) {
            request.put((String) fields[i], fields[i + 1]);
        }
        return request;
    }

    /** Sends and waits for the reply with the same id. */
    public JsonObject call(String op, Object... fields) {
        return call(request(op, fields));
    }

    public JsonObject call(JsonObject request) {
        send(request);
        return reply(request.getLong("id"));
    }

    /** Calls an operation on a lock of the channel {@code c}, and expects success. */
    public JsonObject callLock(String op, String lockName, Object... more) {
        return callSuccessfully(lockRequest(op, lockName, more));
    }

    /** Sends a request on a lock of the channel {@code c} without waiting for the reply. */
    public long sendLock(String op, String lockName, Object... more) {
        return send(lockRequest(op, lockName, more));
    }

    public JsonObject lockRequest(String op, String lockName, Object... more) {
        return request(op, more).put("channel", "c").put("lockName", lockName);
    }

    public JsonObject callSuccessfully(JsonObject request) {
        JsonObject reply = callExpecting(0, request);
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isZero();
        return reply;
    }

    public JsonObject callSuccessfully(String op, Object... fields) {
        return callSuccessfully(request(op, fields));
    }

    /** Repeats the request while its shard is unavailable or its outcome is unknown, as during an election. */
    public JsonObject callUntilDecided(JsonObject request) {
        AtomicReference<JsonObject> reply = new AtomicReference<>();
        link.await("a decision on " + request.getString("op"), () -> {
            reply.set(call(request));
            return !UNDECIDED.contains(reply.get().getInteger("errorCode"));
        });
        return reply.get();
    }

    private JsonObject callExpecting(int errorCode, JsonObject request) {
        return allowsElections && !UNDECIDED.contains(errorCode) ? callUntilDecided(request) : call(request);
    }

    public JsonObject callRefused(int errorCode, JsonObject request) {
        return assertRefused(errorCode, callExpecting(errorCode, request));
    }

    public JsonObject callRefused(int errorCode, String op, Object... fields) {
        return callRefused(errorCode, request(op, fields));
    }

    /** Expects this error, with all fields of a failure. */
    public static JsonObject assertRefused(int errorCode, JsonObject reply) {
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isEqualTo(errorCode);
        assertThat(reply.getString("operation")).as(reply.encode()).startsWith("RTM");
        assertThat(reply.getString("reason")).as(reply.encode()).isNotBlank();
        assertThat(reply.getLong("timestamp")).as(reply.encode()).isPositive();
        assertThat(reply.getBoolean("retryable")).as(reply.encode()).isNotNull();
        return reply;
    }

    /** Subscribes to the channel {@code c}, and waits for its snapshot. */
    public JsonObject subscribe(Object... more) {
        callSuccessfully(request("subscribe", more).put("channel", "c"));
        return lockEvent("SNAPSHOT");
    }

    /** A lock of the channel {@code c} as getLock returns it. */
    public JsonObject lockView(String lockName) {
        for (Object lock :
                callSuccessfully("getLock", "channel", "c", "withQueue", true).getJsonArray("locks")) {
            if (((JsonObject) lock).getString("lockName").equals(lockName)) {
                return (JsonObject) lock;
            }
        }
        throw new AssertionError("there is no lock " + lockName);
    }

    /** Repeats getLock until the lock matches. */
    public JsonObject awaitLock(String lockName, Predicate<JsonObject> fits) {
        AtomicReference<JsonObject> view = new AtomicReference<>();
        link.await(lockName, () -> {
            view.set(lockView(lockName));
            return fits.test(view.get());
        });
        return view.get();
    }

    /**
     * Requests a lock that others own.
     *
     * @return the id of the request, which is in the queue of the lock
     */
    public long queueFor(String lockName) {
        int waiters = lockView(lockName).getInteger("waiters");
        long id = sendLock("acquireLock", lockName, "retry", true);
        awaitLock(lockName, lock -> lock.getInteger("waiters") > waiters);
        return id;
    }

    public long send(String op, Object... fields) {
        return send(request(op, fields));
    }

    public long send(JsonObject request) {
        sendText(request.encode());
        return request.getLong("id");
    }

    public void sendText(String text) {
        link.send(text);
    }

    /** Waits for the reply with this id, and removes it from the inbox. */
    public JsonObject reply(long id) {
        return take("reply " + id, frame -> Long.valueOf(id).equals(frame.getLong("id")));
    }

    /** Waits for the next lock event of this type, and removes it from the inbox. */
    public JsonObject lockEvent(String eventType) {
        return take(
                eventType,
                frame -> "lock".equals(frame.getString("event")) && eventType.equals(frame.getString("eventType")));
    }

    public JsonObject sessionEvent(String type) {
        return take(type, frame -> "session".equals(frame.getString("event")) && type.equals(frame.getString("type")));
    }

    /** Waits for the heartbeat with this number, or a later one. */
    public JsonObject awaitHeartbeat(long n) {
        return take("heartbeat " + n, frame -> "heartbeat".equals(frame.getString("event")) && frame.getLong("n") >= n);
    }

    /** Waits for the next storage event of this type, and removes it from the inbox. */
    public JsonObject storageEvent(String eventType) {
        return take(
                "storage " + eventType,
                frame -> "storage".equals(frame.getString("event")) && eventType.equals(frame.getString("eventType")));
    }

    /** Waits for the next frame that is no heartbeat, and removes it from the inbox. */
    public JsonObject nextFrame() {
        return take("frame", frame -> !"heartbeat".equals(frame.getString("event")));
    }

    /** Stops reading, so that frames queue at the server. */
    public void pauseReading() {
        link.pause();
    }

    public void resumeReading() {
        link.resume();
    }

    /** Waits for the first frame that matches, and removes it from the inbox. */
    public synchronized JsonObject take(String what, Predicate<JsonObject> fits) {
        AtomicReference<JsonObject> taken = new AtomicReference<>();
        link.awaitArrival(this, () -> {
            taken.set(removeFirst(fits));
            return taken.get() != null || isClosed();
        });
        if (taken.get() == null) {
            throw new AssertionError("no " + what + " came" + (isClosed() ? " before the end, " + closeCode.join() : "")
                    + "; there is " + received());
        }
        return taken.get();
    }

    private @Nullable JsonObject removeFirst(Predicate<JsonObject> fits) {
        for (int i = 0; i < inbox.size(); i++) {
            if (fits.test(inbox.get(i))) {
                return inbox.remove(i);
            }
        }
        return null;
    }

    /** The frames in the inbox, without heartbeats. */
    public synchronized List<JsonObject> received() {
        return inbox.stream()
                .filter(frame -> !"heartbeat".equals(frame.getString("event")))
                .toList();
    }

    public synchronized boolean hasHeartbeat() {
        return inbox.stream().anyMatch(frame -> "heartbeat".equals(frame.getString("event")));
    }

    public synchronized JsonObject lastHeartbeat() {
        return inbox.stream()
                .filter(frame -> "heartbeat".equals(frame.getString("event")))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** Returns when the gateway has processed all requests before this. */
    public void awaitReplies() {
        call("ping");
    }

    /** Waits for the end of the connection. */
    public synchronized int closeCode() {
        if (!link.awaitArrival(this, this::isClosed)) {
            throw new AssertionError("the connection was not closed; there is " + received());
        }
        return closeCode.join();
    }

    public void close(int code) {
        Futures.await(link.close(code));
    }

    /** Closes without waiting for the node. */
    public void startClosing(int code) {
        var _ = link.close(code);
    }

    /** Closes the TCP connection without a close frame. */
    public void disconnect() {
        link.disconnect();
    }

    /** Resumes this session on a new connection. Repeats the login until every shard has reported, which one without a leader does not. */
    public TestClient resumeAt(Supplier<TestClient> node) {
        TestClient client = Awaitility.await("a login")
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> logInAgain(node.get()), Objects::nonNull);
        assertThat(client.loginReply.getBoolean("resumed"))
                .as(client.loginReply.encode())
                .isTrue();
        return client.loginReply.containsKey("partial") ? client.resumeAt(node) : client;
    }

    private TestClient logInAgain(TestClient client) {
        client.continueRequestIdsOf(this);
        client.login(loginReply.getString("userId"), resumeToken);
        return client;
    }
}
