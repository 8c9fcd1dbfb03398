// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.lock.ChannelKey;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A client that follows the protocol: it resumes its session, repeats unanswered requests, renews subscriptions, and knows which grants are
 * valid.
 */
final class Client implements SimulatedConnection.ClientHandler {
    /** A reloaded page does not know which channels the previous one left, so it trusts no lock there before it has subscribed. */
    private static final long NO_SUBSCRIPTION_MILLIS = 0;

    private static final int NORMAL_CLOSURE = 1_000;
    private static final int GOING_AWAY = 1_001;
    private static final int RELOAD_MILLIS_MAX = 60_000;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final String user;
    private final HeldLocks heldLocks = new HeldLocks();
    private final ClientObservations observations;
    private final ClientRequests requests;
    private final Map<Long, Long> heartbeatMillis = new HashMap<>();
    private String sessionId = "";
    private @Nullable String resumeToken;
    private @Nullable SimulatedConnection connection;
    private boolean isLoggedIn;

    /** Whether this is a reloaded page, which knows only its resume token and the ids of former requests. */
    private boolean isReloaded;

    private long stableSinceMillis;
    private long loginId;
    private long loginMillis;
    private long lastId;
    private long lastReceivedMillis;

    /** What the last heartbeat of this connection acknowledges. */
    private long lastAcknowledged;

    /** What the last login reply promises, 0 for nothing. */
    private long returnMillis;

    private boolean wasSentAway;

    Client(Simulation simulation, VirtualScheduler scheduler, SplittableRandom random, String user) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = random;
        this.user = user;
        this.observations = new ClientObservations(simulation, this);
        this.requests = new ClientRequests(simulation, scheduler, random, this);
    }

    String user() {
        return user;
    }

    String sessionId() {
        return sessionId;
    }

    HeldLocks heldLocks() {
        return heldLocks;
    }

    ClientObservations observations() {
        return observations;
    }

    boolean isConnected() {
        return connection != null;
    }

    boolean isLoggedIn() {
        return isLoggedIn;
    }

    /** Whether frames that are sent to it arrive at some time. */
    boolean isReading() {
        return connection != null && connection.isClientReading();
    }

    ClientRequests requests() {
        return requests;
    }

    /** Since when it is logged in on this connection and has read all frames. */
    long stableSinceMillis() {
        return stableSinceMillis;
    }

    @Nullable
    SimulatedConnection connection() {
        return connection;
    }

    /** @return whether the service has closed the connection since the last call, and keeps the locks for a while */
    boolean takeSentAway() {
        boolean result = wasSentAway;
        wasSentAway = false;
        return result;
    }

    /** Whether the server has been silent for so long that the connection must be dead. */
    boolean isServerSilent() {
        return scheduler.nowMillis() - lastReceivedMillis > SimulatedNode.OFFLINE_AFTER_MILLIS;
    }

    String describe() {
        return user + " (" + sessionId + ", logged in: " + isLoggedIn + ") asks " + requests.pendingRequests()
                + ", holds " + heldLocks.all();
    }

    void connect(SimulatedNode node) {
        simulation.trace(() -> user + " connects to " + node.process().processId());
        connection = open(node);
        heartbeatMillis.clear();
        lastAcknowledged = 0;
        lastReceivedMillis = scheduler.nowMillis();
        loginMillis = scheduler.nowMillis();
        loginId = ++lastId;
        JsonObject login =
                new JsonObject().put("id", loginId).put("op", "login").put("userId", user);
        if (resumeToken != null) {
            login.put("resumeToken", resumeToken);
        }
        if (random.nextBoolean()) {
            login.put("reloadMs", random.nextInt(RELOAD_MILLIS_MAX));
        }
        connection.send(login.encode());
    }

    private SimulatedConnection open(SimulatedNode node) {
        if (simulation.hasClientsOverHttp() && random.nextBoolean()) {
            return new SimulatedHttpConnection(simulation, scheduler, node, random.split(), this);
        }
        SimulatedWebSocket webSocket = new SimulatedWebSocket(scheduler, node.process(), random.split(), this);
        node.process().run(() -> node.platform().accept(webSocket.serverSocket()));
        return webSocket;
    }

    /** The connection breaks without a close frame. */
    void drop() {
        if (connection != null) {
            connection.disconnect();
        }
    }

    /** Gives up a connection that hangs. The server does not notice. */
    void abandonConnection() {
        if (connection != null) {
            connection.blackhole();
            onDisconnected();
        }
    }

    /** Closes with 1000, which ends the session. The next login starts another one. */
    void closeNormally() {
        if (connection != null) {
            connection.close(NORMAL_CLOSURE);
            onDisconnected();
            resetSession();
        }
    }

    /** Ends the session by a request. */
    void logout() {
        if (connection != null && isLoggedIn) {
            connection.send(
                    new JsonObject().put("op", "logout").put("id", ++lastId).encode());
            isLoggedIn = false;
            resetSession();
        }
    }

    /** Closes the page. Another one with its resume token may follow, as in a reload. */
    void reloadPage() {
        if (connection != null) {
            connection.close(GOING_AWAY);
            onDisconnected();
            heldLocks.reset(0);
            isReloaded = true;
        }
    }

    /** Stops reading for a while, as a frozen tab does. The frames queue at the server. */
    void stopReading(long millis) {
        SimulatedConnection currentConnection = connection;
        if (currentConnection != null) {
            currentConnection.setReading(false);
            scheduler.after(millis, () -> {
                stableSinceMillis = scheduler.nowMillis();
                currentConnection.setReading(true);
            });
        }
    }

    private void onDisconnected() {
        observations.onNewConnection();
        connection = null;
        isLoggedIn = false;
    }

    private void resetSession() {
        resumeToken = null;
        sessionId = "";
        isReloaded = false;
        requests.reset();
        observations.onNewSession();
        heldLocks.reset(0);
    }

    @Override
    public void onClose(int code) {
        simulation.count("connections closed with " + code);
        simulation.trace(() -> user + " is closed with " + code);
        if (code == GOING_AWAY && isLoggedIn && returnMillis > 0) {
            heldLocks.onServiceLeft(heartbeatMillis.getOrDefault(lastAcknowledged, loginMillis), returnMillis);
            simulation.count("locks kept for their return");
            wasSentAway = true;
        }
        onDisconnected();
    }

    void releaseLock(HeldLocks.LockRef lock) {
        long token = heldLocks.startRelease(lock);
        requests.request(Frames.of("releaseLock", lock).put("fencingToken", token), lock);
    }

    /** Releases the lock to a user who may wait for it. */
    void releaseLock(HeldLocks.LockRef lock, String to) {
        long token = heldLocks.startRelease(lock);
        requests.request(
                Frames.of("releaseLock", lock).put("fencingToken", token).put("to", to), lock);
    }

    /**
     * Releases the locks that it has in the channel by one request. The service ignores the field {@code tokens}, so a lock that the client
     * is acquiring again is not among them: the request would end a grant of which the client learns later.
     */
    void releaseLocks(ChannelKey channel) {
        List<HeldLocks.LockRef> locks = heldLocks.activeIn(channel).stream()
                .filter(each -> !requests.isAcquiring(each))
                .toList();
        if (!locks.isEmpty()) {
            JsonObject frame = Frames.of("releaseLock", channel)
                    .put(
                            "lockNames",
                            new JsonArray(
                                    locks.stream().map(HeldLocks.LockRef::name).toList()))
                    .put(
                            "tokens",
                            new JsonArray(
                                    locks.stream().map(heldLocks::startRelease).toList()));
            requests.request(frame, null);
        }
    }

    long nextId() {
        return ++lastId;
    }

    /** @return whether the connection takes frames */
    boolean sendRequest(JsonObject frame) {
        if (connection == null || !isLoggedIn) {
            return false;
        }
        simulation.trace(() -> user + " says " + frame);
        connection.send(frame.encode());
        return true;
    }

    @Override
    public void onText(String text) {
        JsonObject frame = new JsonObject(text);
        simulation.trace(() -> user + " hears " + text);
        lastReceivedMillis = scheduler.nowMillis();
        if (!frame.containsKey("event")) {
            onReply(frame, text);
            return;
        }
        switch (frame.getString("event")) {
            case "heartbeat" -> onHeartbeat(frame);
            case "session" -> onSessionEvent(frame);
            case "lock" -> onLockEvent(frame, text);
            case "storage" -> observations.onStorageEvent(Frames.channelOf(frame), frame, text);
            default -> throw new InvariantViolation("Protocol", user + " heard " + text);
        }
    }

    private void onHeartbeat(JsonObject heartbeat) {
        long heartbeatNumber = heartbeat.getLong("n");
        if (connection != null) {
            connection.send(new JsonObject()
                    .put("op", "heartbeat")
                    .put("n", heartbeatNumber)
                    .encode());
            heartbeatMillis.put(heartbeatNumber, scheduler.nowMillis());
        }
        lastAcknowledged = heartbeat.getLong("acked");
        returnMillis = heartbeat.getLong("returnMs", 0L);
        Long sentMillis = heartbeatMillis.get(lastAcknowledged);
        if (sentMillis != null && heartbeat.getBoolean("quorum")) {
            heldLocks.onAcknowledged(sentMillis);
        } else if (sentMillis != null) {
            simulation.count("heartbeats without quorum");
        }
    }

    private void onReply(JsonObject reply, String text) {
        if (reply.getLong("id") != loginId) {
            requests.onReply(reply, text);
        } else if (reply.getInteger("errorCode") == 0) {
            onLogin(reply);
        }
    }

    private void onLogin(JsonObject reply) {
        isLoggedIn = true;
        stableSinceMillis = scheduler.nowMillis();
        resumeToken = reply.getString("resumeToken");
        String formerSessionId = sessionId;
        sessionId = reply.getString("sessionId");
        if (reply.getBoolean("resumed")) {
            Map<HeldLocks.LockRef, Long> heldTokens = new LinkedHashMap<>();
            reply.getJsonArray("held").forEach(each -> {
                JsonObject lock = (JsonObject) each;
                heldTokens.put(Frames.lockOf(lock), lock.getLong("fencingToken"));
            });
            if (isReloaded) {
                heldTokens.keySet().forEach(lock -> heldLocks.onUnsubscribe(lock.channel(), NO_SUBSCRIPTION_MILLIS));
                Set<Long> waitingRequestIds = new HashSet<>();
                reply.getJsonArray("waiting")
                        .forEach(each -> waitingRequestIds.add(((JsonObject) each).getLong("requestId")));
                requests.retainPending(waitingRequestIds);
                simulation.count("pages reloaded");
            }
            heldLocks.onResumed(heldTokens, loginMillis);
        } else {
            simulation.count("sessions begun");
            simulation.notifyInvariants(invariant -> invariant.onNewSession(this, formerSessionId));
            requests.reset();
            observations.onNewSession();
            heldLocks.reset(loginMillis);
        }
        isReloaded = false;
        requests.resendAll();
    }

    @Override
    public void onFrameSent(String text) {
        simulation.notifyInvariants(invariant -> invariant.onFrameSent(this, text));
    }

    private void onSessionEvent(JsonObject event) {
        if (event.containsKey("endsInMs")) {
            simulation.count("take overs announced");
        }
        if (event.getString("type").equals("LOCK_LOST")) {
            simulation.count("losses told");
            observations.onLockLost(Frames.grantOf(event));
            heldLocks.onLost(Frames.lockOf(event), event.getLong("fencingToken"));
        }
    }

    private void onLockEvent(JsonObject event, String text) {
        String type = event.getString("eventType");
        if (type.equals("QUEUE")) {
            return;
        }
        observations.onLockEvent(Frames.channelOf(event), event, text);
        if (type.equals("SNAPSHOT")) {
            return;
        }
        if ("shared".equals(event.getString("mode")) && !type.equals("REMOVED")) {
            // Others come and go beside this client.
            return;
        }
        if (type.equals("ACQUIRED")) {
            checkLockLostBeforeNextGrant(event, text);
        }
        if (type.equals("ACQUIRED") ? !event.getString("owner").equals(user) : !type.equals("SET")) {
            long endedToken = event.getLong("fencingToken", 0L) - (type.equals("ACQUIRED") ? 1 : 0);
            heldLocks.onLost(Frames.lockOf(event), endedToken);
        }
    }

    /** A client that lost a lock is told so before it sees the event of the next owner. */
    private void checkLockLostBeforeNextGrant(JsonObject acquired, String text) {
        long ownToken = heldLocks.activeToken(Frames.lockOf(acquired));
        if (ownToken != 0 && ownToken < acquired.getLong("fencingToken") && !simulation.isSuperseded(sessionId)) {
            throw new InvariantViolation("LossFirst", user + " has " + ownToken + " and hears " + text);
        }
    }
}
