// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.JournalSettings;
import io.rtmlocks.shard.webhook.WebhookEndpoint;
import io.rtmlocks.shard.webhook.WebhookMessage;
import io.rtmlocks.sim.invariant.Invariant;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.wire.FrameWriter;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The receiver of a webhook for all channels. While there are faults it is slow or down at times, and requests and responses get lost. */
public final class WebhookReceiver {

    private static final String NAME = "shop";
    private static final long KEEP_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final long OUTAGE_MILLIS_MAX = 15_000;

    private final Simulation simulation;
    private final VirtualScheduler scheduler;
    private final SplittableRandom random;
    private final EndedHoldsArrive invariant = new EndedHoldsArrive();

    /** In one seed of three, an outage overflows the journal. */
    private final boolean isJournalSmall;

    private final int batchSize;
    private long downUntilMillis;

    WebhookReceiver(Simulation simulation, VirtualScheduler scheduler, long seed) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.random = new SplittableRandom(~seed).split();
        this.isJournalSmall = random.nextInt(3) == 0;
        this.batchSize = random.nextBoolean() ? 1 : 8;
    }

    /** Each node starts with other settings, as during a rolling change. */
    JournalSettings settingsOf(String nodeId) {
        boolean isOdd = (nodeId.hashCode() & 1) == 1;
        List<Glob> all = List.of(Glob.ANY);
        return new JournalSettings(
                isOdd ? all : List.of(Glob.ANY, Glob.parse("c")),
                KEEP_MILLIS,
                isJournalSmall ? 4_000 : 10_000_000,
                List.of(new JournalSettings.Webhook(NAME, all, isOdd, true)));
    }

    Map<String, WebhookEndpoint> endpointsFor(SimulatedProcess sender) {
        return Map.of(NAME, new WebhookEndpoint() {
            @Override
            public void post(WebhookMessage message, Consumer<Outcome> onOutcome) {
                scheduler.after(delayMillis(), () -> {
                    Outcome outcome = receive(message);
                    sender.after(delayMillis(), () -> onOutcome.accept(outcome));
                });
            }

            @Override
            public int batchSize() {
                return batchSize;
            }
        });
    }

    private WebhookEndpoint.Outcome receive(WebhookMessage message) {
        boolean isTaken = !fails() && scheduler.nowMillis() >= downUntilMillis;
        if (isTaken) {
            eventsIn(message).forEach(invariant::onReceived);
        }
        if (fails() && random.nextInt(5) == 0) {
            downUntilMillis = scheduler.nowMillis() + random.nextLong(OUTAGE_MILLIS_MAX);
        }
        return isTaken && !fails() ? WebhookEndpoint.Outcome.DELIVERED : new WebhookEndpoint.Outcome("simulated", 0);
    }

    private static Stream<WebhookMessage> eventsIn(WebhookMessage message) {
        JsonObject body = new JsonObject(message.body());
        if (!body.getString("type").equals("batch")) {
            return Stream.of(new WebhookMessage(message.id(), body.encode()));
        }
        return body.getJsonObject("data").getJsonArray("events").stream()
                .map(JsonObject.class::cast)
                .map(event -> new WebhookMessage((String) event.remove("id"), event.encode()));
    }

    private boolean fails() {
        return !simulation.hasRecovered() && random.nextInt(25) == 0;
    }

    private long delayMillis() {
        return random.nextLong(fails() ? 3_000 : 20);
    }

    public Invariant invariant() {
        return invariant;
    }

    boolean hasAll() {
        return invariant.missing().findAny().isEmpty();
    }

    /**
     * No ended hold is missing from the webhook, and those of a channel first arrive in their order, unless the journal has overflowed and
     * the receiver was told of that period. A repeated event has the same id, and nothing arrives that was not committed.
     */
    private final class EndedHoldsArrive implements Invariant {
        private final Map<String, End> endsByBody = new LinkedHashMap<>();
        private final Map<String, String> idsByBody = new LinkedHashMap<>();
        private final List<JsonObject> gaps = new ArrayList<>();

        private record End(int shard, int number, Hold hold) {}

        @Override
        public void onApplied(int shard, Command command, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.HoldEnded ended
                        && simulation.histories().get(shard).hasJournal()) {
                    endsByBody.put(
                            new JsonObject(FrameWriter.event(ended.hold().asEvent())).encode(),
                            new End(shard, endsByBody.size(), ended.hold()));
                }
            }
        }

        void onReceived(WebhookMessage message) {
            JsonObject event = new JsonObject(message.body());
            if (event.getString("type").equals("journal.gap")) {
                simulation.count("gaps told");
                gaps.add(event.getJsonObject("data"));
            } else if (event.getString("type").equals(Hold.ENDED)) {
                String formerId = idsByBody.putIfAbsent(message.body(), message.id());
                simulation.count(formerId == null ? "webhooks" : "webhooks repeated");
                if (!endsByBody.containsKey(message.body()) || (formerId != null && !formerId.equals(message.id()))) {
                    scheduler.fail(new InvariantViolation(
                            getClass().getSimpleName(), message + " was not committed with this id"));
                }
            }
        }

        /** A journal has two limits: its own, and its part of the budget for state (journal.bytesPerShard). */
        private boolean isInGap(End end) {
            long utcMillis = end.hold.changedUtcMillis();
            return (isJournalSmall || simulation.has(Mode.LITTLE_MEMORY))
                    && gaps.stream()
                            .anyMatch(gap -> gap.getInteger("shard") == end.shard
                                    && gap.getLong("from", 0L) <= utcMillis
                                    && utcMillis <= gap.getLong("until"));
        }

        Stream<End> missing() {
            return endsByBody.entrySet().stream()
                    .filter(end -> !idsByBody.containsKey(end.getKey()) && !isInGap(end.getValue()))
                    .map(Map.Entry::getValue);
        }

        @Override
        public void checkAtEnd() {
            missing().forEach(end -> fail("%s has not arrived", end));
            if (Set.copyOf(idsByBody.values()).size() < idsByBody.size()) {
                fail("two events have the same id");
            }
            Map<ChannelKey, End> last = new HashMap<>();
            idsByBody.keySet().stream()
                    .map(endsByBody::get)
                    .filter(end -> !isInGap(end))
                    .forEach(end -> {
                        End former = last.put(end.hold.channel(), end);
                        if (former != null && former.number > end.number) {
                            fail("%s arrived after %s", end, former);
                        }
                    });
        }
    }
}
