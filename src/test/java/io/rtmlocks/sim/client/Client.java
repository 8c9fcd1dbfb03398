// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.sim.Mode;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.client.HeldLocks.Grant;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedHttpConnection;
import io.rtmlocks.sim.runtime.SimulatedWebSocket;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.wire.PackedFrames;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client that follows the protocol: it resumes its session, repeats unanswered requests, renews subscriptions, and knows which grants are
 * valid.
 */
public final class Client implements SimulatedConnection.ClientHandler {
    /** A reloaded page does not know which channels the previous one left, so it trusts no lock there before it has subscribed. */
    private static final long NO_SUBSCRIPTION_MILLIS = 0;

    private static final int NORMAL_CLOSURE = 1_000;
    private static final int GOING_AWAY = 1_001;
    private static final int PAGE_LEAVES = 4_001;
    private static final int TOKEN_REFUSED = 4_401;
    private static final int DISPLACED = 4_409;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final String name;
    private final ClientLogins logins;
    private final HeldLocks heldLocks = new HeldLocks();
    private final ClientObservations observations;
    private final ClientRequests requests;
    private final ClientEvents events;
    private final Map<Long, Long> heartbeatMillis = new HashMap<>();
    private String sessionId = "";
    private @Nullable SimulatedConnection connection;
    private boolean isLoggedIn;
    private boolean isLoginPartial;

    /** Whether this is a reloaded page, which knows only its resume token and the ids of former requests. */
    private boolean isReloaded;

    private long stableSinceMillis;
    private long loginId;
    private long loginMillis;
    private long renewalId;
    private long lastId;
    private long lastReceivedMillis;

    /** What the last heartbeat of this connection acknowledges. */
    private long lastAcknowledged;

    /** What the last login reply promises, 0 for nothing. */
    private long returnMillis;

    private boolean wasSentAway;

    public Client(
            Simulation simulation,
            VirtualScheduler scheduler,
            SplittableRandom random,
            String name,
            ClientLogins logins) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = random;
        this.name = name;
        this.logins = logins;
        this.observations = new ClientObservations(simulation, this);
        this.requests = new ClientRequests(simulation, scheduler, random, this);
        this.events = new ClientEvents(simulation, this);
    }

    public String name() {
        return name;
    }

    public ClientLogins logins() {
        return logins;
    }

    public String sessionId() {
        return sessionId;
    }

    public HeldLocks heldLocks() {
        return heldLocks;
    }

    public ClientObservations observations() {
        return observations;
    }

    boolean isConnected() {
        return connection != null;
    }

    public boolean isLoggedIn() {
        return isLoggedIn;
    }

    /** Whether the last login reply has left out a shard that was down. */
    public boolean isLoginPartial() {
        return isLoginPartial;
    }

    /** Whether frames that are sent to it arrive at some time. */
    public boolean isReading() {
        return connection != null && connection.isClientReading();
    }

    public ClientRequests requests() {
        return requests;
    }

    /** Since when it is logged in on this connection and has read all frames. */
    public long stableSinceMillis() {
        return stableSinceMillis;
    }

    public @Nullable SimulatedConnection connection() {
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
        return scheduler.nowMillis() - lastReceivedMillis > ObservedNode.OFFLINE_AFTER_MILLIS;
    }

    public String describe() {
        return name + " (" + sessionId + ", logged in: " + isLoggedIn + ") asks " + requests.pendingRequests()
                + ", holds " + heldLocks.all();
    }

    void connect(ObservedNode node) {
        simulation.trace(() -> name + " connects to " + node.process().processId());
        connection = open(node);
        heartbeatMillis.clear();
        lastAcknowledged = 0;
        lastReceivedMillis = scheduler.nowMillis();
        loginMillis = scheduler.nowMillis();
        loginId = ++lastId;
        send(connection, logins.nextLogin(loginId));
        simulation.notifyInvariants(invariant -> invariant.onLoginSent(this));
    }

    /** Sends a login on a connection that stalls, and gives that up. The login arrives all the same. */
    void sendLateLogin(ObservedNode node, long delayMillis) {
        JsonObject login = logins.nextLateLogin(++lastId);
        simulation.count("late logins");
        scheduler.after(delayMillis, () -> {
            SimulatedConnection late = openWebSocket(node, new AbandonedConnection());
            simulation.trace(() -> name + " is late at " + node.process().processId());
            send(late, login);
            scheduler.after(random.nextInt(ObservedNode.OFFLINE_AFTER_MILLIS), late::disconnect);
        });
    }

    private SimulatedConnection open(ObservedNode node) {
        if (simulation.has(Mode.CLIENTS_OVER_HTTP) && random.nextBoolean()) {
            return new SimulatedHttpConnection(simulation, scheduler, node, random.split(), this);
        }
        return openWebSocket(node, this);
    }

    private SimulatedConnection openWebSocket(ObservedNode node, SimulatedConnection.ClientHandler handler) {
        SimulatedWebSocket webSocket =
                new SimulatedWebSocket(scheduler, node.process(), random.split(), handler, name, simulation.defect());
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

    /**
     * A proxy restarts, and closes towards the service with 1000 or 1001. That ends the locks of a client that does not announce its leave,
     * so such a client has no proxy.
     */
    void loseProxy() {
        if (connection != null && logins.announcesLeave()) {
            simulation.count("proxies that close");
            simulation.trace(() -> name + " loses its proxy");
            connection.close(random.nextBoolean() ? NORMAL_CLOSURE : GOING_AWAY);
            onDisconnected();
        }
    }

    /** Closes with 1000 and gives the session up. The next login starts another one. */
    void closeNormally() {
        if (connection != null) {
            connection.close(NORMAL_CLOSURE);
            onDisconnected();
            resetSession();
        }
    }

    /** Ends the session by a request. */
    void logout() {
        if (sendRequest(JsonObject.of("op", "logout", "id", ++lastId))) {
            isLoggedIn = false;
            resetSession();
        }
    }

    void ping() {
        sendRequest(JsonObject.of("op", "ping", "id", ++lastId));
    }

    void renewToken() {
        nextToken();
        renewalId = ++lastId;
        sendRequest(JsonObject.of("op", "renewToken", "id", renewalId, "token", logins.tokenWithTime()));
    }

    /** Gets the token for the next login or renewal. */
    void nextToken() {
        if (logins.nextToken(!simulation.isWindingDown())) {
            requests.onRightsChanged();
            simulation.notifyInvariants(invariant -> invariant.onRightsChanged(this));
        }
    }

    /** Closes the page. Another one with its resume token may follow, as in a reload. */
    void reloadPage() {
        if (connection != null) {
            connection.close(random.nextBoolean() ? GOING_AWAY : PAGE_LEAVES);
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
        logins.setResumeToken(null);
        sessionId = "";
        isReloaded = false;
        requests.reset();
        observations.onNewSession();
        heldLocks.reset(0);
    }

    @Override
    public void onClose(int code) {
        simulation.count("connections closed with " + code);
        simulation.trace(() -> name + " is closed with " + code);
        if (code == GOING_AWAY && isLoggedIn && returnMillis > 0) {
            heldLocks.onServiceLeft(heartbeatMillis.getOrDefault(lastAcknowledged, loginMillis), returnMillis);
            simulation.count("locks kept for their return");
            wasSentAway = true;
        } else if (code == TOKEN_REFUSED) {
            logins.reissueToken(simulation.utcMillis());
        } else if (code == DISPLACED) {
            simulation.notifyInvariants(invariant -> invariant.onDisplaced(this));
        }
        onDisconnected();
    }

    public long lastId() {
        return lastId;
    }

    long nextId() {
        return ++lastId;
    }

    /** @return whether the connection takes frames */
    boolean sendRequest(JsonObject frame) {
        if (connection == null || !isLoggedIn) {
            return false;
        }
        send(connection, frame);
        return true;
    }

    private void send(SimulatedConnection on, JsonObject frame) {
        simulation.trace(() -> name + " says " + frame);
        simulation.fields().onSent(frame);
        on.send(frame.encode());
    }

    /** Whether this reply or entry of {@code held} states the latest end of a grant, and the client reads it. */
    boolean readsEndsIn(JsonObject statement) {
        return statement.containsKey("mode") && !logins.isEarlierRelease();
    }

    @Override
    public void onText(String text) {
        List<String> frames = PackedFrames.unpack(text);
        if (!frames.equals(List.of(text))) {
            simulation.count(frames.size() == 1 ? "packed snapshots" : "batches of events");
        }
        frames.forEach(this::onFrame);
    }

    private void onFrame(String text) {
        JsonObject frame = new JsonObject(text);
        simulation.trace(() -> name + " hears " + text);
        lastReceivedMillis = scheduler.nowMillis();
        switch (frame.getString("event", "")) {
            case "" -> onReply(frame, text);
            case "heartbeat" -> onHeartbeat(frame);
            case "session" -> events.onSessionEvent(frame);
            case "lock" -> events.onLockEvent(frame, text);
            case "storage" -> observations.onStorageEvent(Frames.channelOf(frame), frame, text);
            default -> throw new InvariantViolation("Protocol", name + " heard " + text);
        }
        simulation.notifyInvariants(invariant -> invariant.onFrameHandled(this));
    }

    private void onHeartbeat(JsonObject heartbeat) {
        long heartbeatNumber = heartbeat.getLong("n");
        if (connection != null) {
            JsonObject reply = JsonObject.of("op", "heartbeat", "n", heartbeatNumber);
            send(connection, random.nextBoolean() ? reply : reply.put("visible", random.nextBoolean()));
            heartbeatMillis.put(heartbeatNumber, scheduler.nowMillis());
        }
        lastAcknowledged = heartbeat.getLong("acked");
        returnMillis = heartbeat.getLong("returnMs", 0L);
        Long sentMillis = heartbeatMillis.get(lastAcknowledged);
        if (heartbeat.containsKey("held") && isLoggedIn) {
            List<Grant> held = grantsOf(heartbeat);
            simulation.count("heartbeats with held");
            simulation.notifyInvariants(
                    invariant -> invariant.onHeld(this, held, Objects.requireNonNullElse(sentMillis, loginMillis)));
            heldLocks.retain(held);
        }
        if (sentMillis != null && heartbeat.getBoolean("quorum")) {
            heldLocks.onAcknowledged(sentMillis);
        } else if (sentMillis != null) {
            simulation.count("heartbeats without quorum");
        }
    }

    private static List<Grant> grantsOf(JsonObject frame) {
        return Frames.objectsOf(frame, "held").stream().map(Frames::grantOf).toList();
    }

    private void onReply(JsonObject reply, String text) {
        if (text.contains("OVERLOADED")) {
            simulation.count(
                    reply.getLong("id") == loginId ? "logins refused for overload" : "requests refused for overload");
        }
        if (reply.containsKey("partial")) {
            simulation.count("partial logins");
        }
        if (reply.getLong("id") == renewalId && reply.getInteger("errorCode") != 0) {
            logins.onRenewalRefused();
            requests.onRightsChanged();
        }
        if (reply.getLong("id") != loginId) {
            requests.onReply(reply, text);
        } else if (reply.getInteger("errorCode") == 0) {
            onLogin(reply);
        }
    }

    private void onLogin(JsonObject reply) {
        isLoggedIn = true;
        isLoginPartial = reply.containsKey("partial");
        stableSinceMillis = scheduler.nowMillis();
        String formerSessionId = sessionId;
        sessionId = reply.getString("sessionId");
        // A session that was resumed by its key is new to the client.
        if (reply.getBoolean("resumed") && sessionId.equals(formerSessionId)) {
            onResumed(reply);
        } else {
            simulation.count("sessions begun");
            simulation.notifyInvariants(invariant -> invariant.onNewSession(this, formerSessionId));
            requests.reset();
            observations.onNewSession();
            heldLocks.reset(loginMillis);
        }
        isReloaded = false;
        logins.setResumeToken(reply.getString("resumeToken"));
        simulation.notifyInvariants(invariant -> invariant.onLoggedIn(this, loginMillis));
        requests.resendAll();
    }

    private void onResumed(JsonObject reply) {
        simulation.notifyInvariants(invariant -> invariant.onResumed(this, reply));
        List<Grant> held = grantsOf(reply);
        if (isReloaded) {
            List<ChannelKey> inherited = isLoginPartial
                    ? Simulation.CHANNELS
                    : held.stream().map(grant -> grant.lock().channel()).toList();
            inherited.forEach(channel -> heldLocks.onUnsubscribe(channel, NO_SUBSCRIPTION_MILLIS));
            simulation.count("pages reloaded");
            requests.onPageReloaded();
        }
        requests.inheritWaits(
                Frames.objectsOf(reply, "waiting").stream()
                        .map(each -> each.getLong("requestId"))
                        .collect(Collectors.toSet()),
                reply.containsKey("partial"));
        heldLocks.onResumed(held, loginMillis, reply.containsKey("partial"));
        for (JsonObject entry : Frames.objectsOf(reply, "held")) {
            simulation.notifyInvariants(invariant -> invariant.onGranted(this, Frames.grantOf(entry), entry));
            if (readsEndsIn(entry)) {
                heldLocks.ends().onStated(Frames.grantOf(entry), entry, loginMillis, 0, scheduler.nowMillis());
            }
        }
        Frames.objectsOf(reply, "waiting").forEach(requests::checkModeOfWait);
    }

    @Override
    public void onFrameSent(String text) {
        for (String frame : PackedFrames.unpack(text)) {
            simulation.notifyInvariants(invariant -> invariant.onFrameSent(this, frame));
        }
    }

    /** Nobody reads what comes on a connection that the client has given up. */
    private static final class AbandonedConnection implements SimulatedConnection.ClientHandler {
        @Override
        public void onFrameSent(String text) {}

        @Override
        public void onText(String text) {}

        @Override
        public void onClose(int code) {}
    }
}
