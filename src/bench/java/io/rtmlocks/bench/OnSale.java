// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Buyers open one hall within ten seconds, subscribe to all its seats, and try up to three times to get one. There is a seat for every
 * fifth buyer, up to the default limit of a channel.
 */
record OnSale(String name, int buyers) implements FreshServersWorkload {

    private static final String HALL = "hall";
    private static final int SEATS_MAX = 2_000;
    private static final int SEAT_TTL_SECONDS = 30;
    private static final long OPENING_MILLIS = 10_000;
    private static final long THINKING_MILLIS_MIN = 2_000;
    private static final long THINKING_MILLIS_MAX = 22_000;
    private static final int TRIES_MAX = 3;
    private static final long SALE_MILLIS_MAX = 60_000;
    private static final long LAST_EVENTS_MILLIS = 1_000;
    private static final Page.Content NO_CONTENT = new Page.Content(List.of(), "");

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        Usage.awaitBalance(stage, servers);
        List<String> seats = IntStream.range(0, Math.min(SEATS_MAX, buyers / 5))
                .mapToObj(i -> "seat-" + i)
                .toList();
        Page backend = new Page(stage, new Page.Counts(), "backend", NO_CONTENT);
        stage.runOnEventLoop(() -> backend.logIn(attempt -> servers.endpoints().get(0)));
        stage.forEach(
                seats,
                seat -> backend.require(
                        JsonObject.of("op", "setLock", "channel", HALL, "lockName", seat, "ttl", SEAT_TTL_SECONDS)));

        Usage before = Usage.of(servers);
        Sale sale = new Sale(stage, List.copyOf(servers.endpoints()), seats);
        Map<Measure, Double> values = stage.runOnEventLoop(() -> sale.run(buyers));
        Usage used = Usage.of(servers).since(before);

        values.put(Measure.SERVER_CPU_MICROS, 1e3 * used.cpuMillis() / buyers);
        values.put(Measure.COMMANDS_PER_OP, used.commands() / buyers);
        values.put(Measure.BUS_BYTES_PER_OP, used.busBytes() / buyers);
        values.put(Measure.ELECTIONS, used.elections());
        values.put(Measure.HEAP_MIB_AFTER, servers.liveHeapKib() / 1024.0);
        return values;
    }

    /** One sale. It ends when all buyers have seen the hall, and it is sold out or they have given up. Confined to the event loop. */
    private static final class Sale {
        private final BenchmarkEnvironment stage;
        private final List<Endpoint> nodes;
        private final int seats;
        private final List<String> freeSeats;
        private final Page.Counts counts = new Page.Counts();
        private final List<Long> hallMicros = new ArrayList<>();
        private final Promise<Void> soldOut = Promise.promise();
        private int dropped;

        Sale(BenchmarkEnvironment stage, List<Endpoint> nodes, List<String> seats) {
            this.stage = stage;
            this.nodes = nodes;
            this.seats = seats.size();
            this.freeSeats = new ArrayList<>(seats);
        }

        Future<Map<Measure, Double>> run(int buyers) {
            List<Future<Page>> inHall = IntStream.range(0, buyers)
                    .mapToObj(i -> stage.after(OPENING_MILLIS * i / buyers).compose(v -> enter(i)))
                    .toList();
            List<Future<Void>> done = inHall.stream()
                    .map(entered -> entered.compose(page -> buy(page, 1)))
                    .toList();
            Future<?> over = Future.join(inHall)
                    .transform(any ->
                            Future.any(soldOut.future(), Future.join(done).otherwiseEmpty()))
                    .compose(any -> stage.after(LAST_EVENTS_MILLIS));
            return Future.any(over, stage.after(SALE_MILLIS_MAX)).map(any -> values(buyers));
        }

        /** @return completes when the buyer has the snapshot of the hall */
        private Future<Page> enter(int number) {
            long startNanos = System.nanoTime();
            Promise<Page> seen = Promise.promise();
            Page page = new Page(stage, counts, "buyer-" + number, NO_CONTENT);
            page.onDropped(() -> {
                dropped++;
                seen.tryFail("dropped");
            });
            page.onEvent(event -> {
                if (!seen.future().isComplete() && event.contains("\"SNAPSHOT\"")) {
                    hallMicros.add((System.nanoTime() - startNanos) / 1_000);
                    seen.complete(page);
                }
            });
            return page.logIn(attempt -> nodes.get((number + attempt) % nodes.size()))
                    .compose(v -> page.require(JsonObject.of("op", "subscribe", "channel", HALL, "compact", true)))
                    .compose(reply -> seen.future());
        }

        private Future<Void> buy(Page page, int tries) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            return stage.after(random.nextLong(THINKING_MILLIS_MIN, THINKING_MILLIS_MAX))
                    .compose(v -> {
                        if (freeSeats.isEmpty()) {
                            return Future.succeededFuture();
                        }
                        String seat = freeSeats.get(random.nextInt(freeSeats.size()));
                        return page.ask(JsonObject.of("op", "acquireLock", "channel", HALL, "lockName", seat))
                                .compose(reply -> {
                                    boolean isBought = reply.getInteger("errorCode") == 0;
                                    if (isBought && freeSeats.remove(seat) && freeSeats.isEmpty()) {
                                        soldOut.complete();
                                    }
                                    return isBought || tries == TRIES_MAX
                                            ? Future.succeededFuture()
                                            : buy(page, tries + 1);
                                });
                    });
        }

        private Map<Measure, Double> values(int buyers) {
            Map<Measure, Double> values = new EnumMap<>(Measure.class);
            List<Long> sorted = hallMicros.stream().sorted().toList();
            if (!sorted.isEmpty()) {
                values.put(Measure.P50_MICROS, (double) sorted.get(sorted.size() / 2));
                values.put(Measure.P99_MICROS, (double) sorted.get(sorted.size() * 99 / 100));
            }
            values.put(Measure.SEATS_TAKEN, (double) seats - freeSeats.size());
            values.put(Measure.MB_TO_CLIENTS, counts.bytesReceived / 1e6);
            values.put(Measure.DROPPED_PAGES, (double) dropped);
            values.put(Measure.UNSERVED_PAGES, (double) buyers - sorted.size());
            values.put(Measure.FAILED_LOGINS, (double) counts.failedLogins);
            values.put(Measure.REPEATED_REQUESTS, (double) counts.repeatedRequests);
            return values;
        }
    }
}
