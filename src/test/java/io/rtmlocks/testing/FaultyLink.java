// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import io.rtmlocks.client.Transport;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The network and the proxy between one client and the service in memory. Each direction of a connection keeps its order, as TCP does.
 * It also fails requests as a gateway does whose shard is away, so that their retries arrive after later requests, refuses
 * {@code changeWait} as in an upgrade, has the service forget a session, and lets login tokens expire. A token is the time of its expiry,
 * followed by {@link #WITHOUT_RIGHTS} if it does not cover the channel.
 */
final class FaultyLink implements Transport {
    static final String WITHOUT_RIGHTS = " without rights";

    private static final Set<String> NEED_NO_RIGHT = Set.of("releaseLock", "cancelAcquire", "unsubscribe");
    private static final int BROKEN = 1006;
    private static final int TOKEN_EXPIRED = 4401;
    private static final long TOKEN_WARNING_MILLIS = 5_000;

    private final TestClock clock;
    private final MemoryGateway gateway;
    private final SplittableRandom random;
    private final int delayMillisMax;
    private final Consumer<JsonObject> onDelivered;
    private final Consumer<String> trace;
    private final List<Wire> wires = new ArrayList<>();
    private final Set<Long> passedIds = new HashSet<>();
    private long downUntilMillis;
    private long failingUntilMillis;
    private long nextLoginStallMillis;
    private boolean forgetsSession;
    private boolean disturbsAfterFrames;

    /** @param onDelivered gets each frame just before the client does */
    FaultyLink(
            TestClock clock,
            MemoryGateway gateway,
            SplittableRandom random,
            int delayMillisMax,
            Consumer<JsonObject> onDelivered,
            Consumer<String> trace) {
        this.clock = clock;
        this.gateway = gateway;
        this.random = random;
        this.delayMillisMax = delayMillisMax;
        this.onDelivered = onDelivered;
        this.trace = trace;
    }

    /** Starts a fault that lasts for up to half a minute. */
    void disturb() {
        long millis = random.nextLong(1, 1L << random.nextInt(9, 16));
        long untilMillis = clock.nowMillis() + millis;
        int kind = random.nextInt(9);
        trace.accept("fault " + kind + " for " + millis + " ms");
        switch (kind) {
            case 0 -> wires.forEach(wire -> wire.up.stallUntil(untilMillis));
            case 1 -> wires.forEach(wire -> wire.down.stallUntil(untilMillis));
            case 2 -> {
                wires.forEach(wire -> wire.up.stallUntil(untilMillis));
                wires.forEach(wire -> wire.down.stallUntil(untilMillis));
                downUntilMillis = untilMillis;
            }
            case 3 -> endAll(BROKEN, untilMillis);
            case 4 -> endAll(random.nextInt(4) == 0 ? 1000 : 1001, untilMillis);
            case 5 -> {
                nextLoginStallMillis = millis;
                endAll(BROKEN, 0);
            }
            case 6 -> {
                forgetsSession = true;
                endAll(BROKEN, 0);
            }
            default -> failingUntilMillis = untilMillis;
        }
    }

    /** Faults at random times seldom hit the moment between a frame and the reaction to it. */
    void disturbAfterFrames(boolean isOn) {
        disturbsAfterFrames = isOn;
    }

    private void disturbSometimes(int frames) {
        if (disturbsAfterFrames && random.nextInt(frames) == 0) {
            disturb();
        }
    }

    private void endAll(int code, long untilMillis) {
        downUntilMillis = untilMillis;
        List.copyOf(wires).forEach(wire -> wire.cut(code));
    }

    @Override
    public void open(URI url, Listener client) {
        if (clock.nowMillis() < downUntilMillis) {
            clock.schedule(1, () -> client.onClose(BROKEN, "the link is down"));
            return;
        }
        Wire wire = new Wire(client);
        wires.add(wire);
        wire.up.stallUntil(clock.nowMillis() + nextLoginStallMillis);
        nextLoginStallMillis = 0;
        gateway.open(url, wire);
    }

    /** One direction of a connection. */
    private final class Pipe {
        private final Deque<Runnable> underWay = new ArrayDeque<>();
        private long stalledUntilMillis;
        private boolean isCut;

        void stallUntil(long millis) {
            stalledUntilMillis = Math.max(stalledUntilMillis, millis);
        }

        void add(Runnable arrival) {
            underWay.add(arrival);
            clock.schedule(random.nextInt(delayMillisMax + 1), this::deliverNext);
        }

        private void deliverNext() {
            if (clock.nowMillis() < stalledUntilMillis) {
                clock.schedule(stalledUntilMillis - clock.nowMillis(), this::deliverNext);
            } else if (!isCut) {
                underWay.remove().run();
            }
        }
    }

    /** One connection: the client's socket, and the listener of the service. */
    private final class Wire implements Socket, Listener {
        private final Listener client;
        private final Pipe up = new Pipe();
        private final Pipe down = new Pipe();
        private final Set<Long> unknownOutcomes = new HashSet<>();
        private Socket service;
        private boolean isAbandoned;
        private long tokenEndMillis;
        private boolean hasRights = true;
        private boolean isSubscribed;

        Wire(Listener client) {
            this.client = client;
        }

        /** What is under way is lost. The service may not notice a broken connection. */
        void cut(int code) {
            wires.remove(this);
            up.isCut = true;
            down.isCut = true;
            client.onClose(code, "");
            if (service != null && (code != BROKEN || random.nextBoolean())) {
                service.close(code);
            }
        }

        @Override
        public void send(String text) {
            up.add(() -> onRequest(text));
        }

        private void onRequest(String text) {
            JsonObject request = new JsonObject(text);
            boolean fails =
                    clock.nowMillis() < failingUntilMillis && request.containsKey("channel") && random.nextBoolean();
            Long id = request.getLong("id");
            if (request.containsKey("token") && !acceptToken(request.getString("token"))) {
                onText(JsonObject.of("id", id, "errorCode", -10009).encode());
                return;
            }
            String operation = request.getString("op");
            if (!hasRights
                    && request.containsKey("channel")
                    && !NEED_NO_RIGHT.contains(operation)
                    && !passedIds.contains(id)) {
                onText(JsonObject.of("id", id, "errorCode", -14010).encode());
                return;
            }
            if (fails && !passedIds.contains(id) && random.nextBoolean()) {
                onText(failure(id, -14009, ""));
                return;
            }
            if (forgetsSession && request.remove("resumeToken") != null) {
                forgetsSession = false;
            }
            if (fails && !request.getBoolean("retry", false)) {
                unknownOutcomes.add(id);
            }
            passedIds.add(id);
            isSubscribed = operation.equals("subscribe") || (isSubscribed && !operation.equals("unsubscribe"));
            String passed = request.encode();
            trace.accept("service gets " + passed);
            service.send(passed);
            disturbSometimes(request.containsKey("maxHoldSeconds") ? 8 : 64);
        }

        private boolean acceptToken(String token) {
            long endMillis = Long.parseLong(token.replace(WITHOUT_RIGHTS, ""));
            long leftMillis = endMillis - clock.nowMillis();
            if (leftMillis > 0) {
                tokenEndMillis = endMillis;
                setRights(!token.endsWith(WITHOUT_RIGHTS));
                String warning = JsonObject.of("event", "session", "type", "TOKEN_WILL_EXPIRE")
                        .encode();
                whileTokenLasts(Math.max(1, leftMillis - TOKEN_WARNING_MILLIS), () -> onText(warning));
                whileTokenLasts(leftMillis, () -> cut(TOKEN_EXPIRED));
            }
            return leftMillis > 0;
        }

        private void setRights(boolean areGiven) {
            hasRights = areGiven;
            if (!hasRights && isSubscribed) {
                isSubscribed = false;
                onText(JsonObject.of("event", "session", "type", "SUBSCRIPTION_ENDED")
                        .put("channelType", "MESSAGE")
                        .put("channel", GrantOracle.CHANNEL)
                        .encode());
            }
        }

        private void whileTokenLasts(long delayMillis, Runnable task) {
            long endMillis = tokenEndMillis;
            clock.schedule(delayMillis, () -> {
                if (tokenEndMillis == endMillis && wires.contains(this)) {
                    task.run();
                }
            });
        }

        private static String failure(long id, int code, String cause) {
            return JsonObject.of(
                            "id", id, "errorCode", code, "retryable", true, "detail", JsonObject.of("cause", cause))
                    .encode();
        }

        @Override
        public void close(int code) {
            isAbandoned = true;
            up.add(() -> {
                wires.remove(this);
                service.close(code);
            });
        }

        @Override
        public void onOpen(Socket socket) {
            service = socket;
            down.add(() -> client.onOpen(this));
        }

        @Override
        public void onText(String sent) {
            JsonObject frame = new JsonObject(sent);
            if ("lock".equals(frame.getString("event")) && !isSubscribed) {
                return;
            }
            Long id = frame.getLong("id");
            String text = unknownOutcomes.remove(id) ? failure(id, -14002, "") : sent;
            down.add(() -> {
                if (!isAbandoned) {
                    trace.accept("client gets " + text);
                    onDelivered.accept(new JsonObject(text));
                    client.onText(text);
                    disturbSometimes(text.contains("endsInMs") ? 8 : 64);
                }
            });
        }

        @Override
        public void onClose(int code, String reason) {
            down.add(() -> client.onClose(code, reason));
        }
    }
}
