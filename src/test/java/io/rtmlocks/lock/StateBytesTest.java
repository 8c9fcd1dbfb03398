// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static io.rtmlocks.lock.TableFiller.acquire;
import static io.rtmlocks.lock.TableFiller.channel;
import static io.rtmlocks.lock.TableFiller.setLock;
import static io.rtmlocks.lock.TableFiller.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Profile;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.SnapshotCodec;
import io.rtmlocks.wire.binary.SnapshotPart;
import io.rtmlocks.wire.binary.SnapshotWriter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * For each kind of state, the estimate is at least what a table really takes, together with the encoded copies that a replica keeps, and
 * not more than twice as much. That holds for each layout of objects, with what {@link HeapShares} adds for wide pointers. A process of
 * its own measures the heap, so that nothing else changes it.
 */
@Tag(Tags.PROCESS)
class StateBytesTest {

    /** Two snapshots, as many bytes of commands to undo, and half as many in the log. */
    private static final double ENCODED_COPIES = 3.5;

    private static final String LONG = "n".repeat(240);
    private static final String WIDE = "鍵".repeat(80);
    private static final GrantTerms SHARED = new GrantTerms(true, 0, false, 0, 0, null, false, null, null);
    private static final GrantTerms RICH = new GrantTerms(
            false,
            600,
            true,
            600,
            0,
            "鍵".repeat(200),
            false,
            new Profile("Zoë", "https://example.com/" + "p".repeat(200)),
            null);

    private record Workload(int count, ObjIntConsumer<TableFiller> step) {}

    private static Map<String, Workload> workloads() {
        Map<String, Workload> all = new LinkedHashMap<>();
        all.put("sessions", new Workload(2_000, StateBytesTest::online));
        all.put("sessions that logged out", new Workload(2_000, (table, i) -> {
            table.send(online(table, i), Requests.release(channel("c"), "l"));
            table.apply(new Command.SessionLogout(session(i), 1));
        }));
        all.put(
                "lasting locks",
                ofSessionThatLeft(4_000, (table, i) -> table.send("s", setLock("hall-" + i / 1_000, "seat-" + i))));
        all.put("channels", ofSessionThatLeft(2_000, (table, i) -> table.send("s", setLock(LONG + i, WIDE))));
        all.put("empty channels", ofSessionThatLeft(2_000, (table, i) -> {
            table.send("s", setLock("c" + i, "l"));
            table.send("s", new Request.RemoveLock(channel("c" + i), "l", false, 0, 0));
        }));
        all.put("small items", ofSessionThatLeft(20, (table, i) -> table.send("s", write("c" + i, 500, "x"))));
        all.put(
                "large items",
                ofSessionThatLeft(100, (table, i) -> table.send("s", write("c" + i, 1, "x".repeat(16_000)))));
        all.put(
                "wide items",
                ofSessionThatLeft(100, (table, i) -> table.send("s", write("c" + i, 1, "鍵".repeat(5_000)))));
        all.putAll(workloadsOfSessions());
        all.putAll(workloadsOfCalls());
        return all;
    }

    private static Map<String, Workload> workloadsOfCalls() {
        Map<String, Workload> all = new LinkedHashMap<>();
        all.put("keys of leases", new Workload(2_000, (table, i) -> {
            Lease lease = new Lease(session(i) + ".1", "shop", "", 1);
            table.call("shop", session(i), acquire("c", List.of("l"), Requests.DEFAULT_TERMS.asLease(60, lease), 0));
            table.call("shop", session(-i - 1), new Lease.End(channel("c"), lease.id(), 0));
        }));
        all.put(
                "keys of writes",
                new Workload(2_000, (table, i) -> table.call("shop", session(i), write("c", 3, "x"))));
        all.put(
                "keys of locks",
                new Workload(
                        2_000,
                        (table, i) -> table.call(
                                "user-" + i,
                                session(i),
                                new Request.SetLock(channel("c"), "l", 0, true, false, 0, 0, 0, false, 0))));
        all.put(
                "keys of refusals",
                new Workload(
                        2_000,
                        (table, i) -> table.call(
                                "shop", session(i), new Request.RemoveLock(channel("c"), "seat-" + i, false, 0, 0))));
        return all;
    }

    private static Map<String, Workload> workloadsOfSessions() {
        Map<String, Workload> all = new LinkedHashMap<>();
        all.put(
                "held locks",
                new Workload(
                        2_000,
                        (table, i) -> table.send(
                                online(table, i / 100),
                                acquire("c" + i / 10, List.of("l" + i), Requests.DEFAULT_TERMS, 0))));
        all.put("kept locks with notes", new Workload(1_000, (table, i) -> {
            table.send(online(table, i), acquire("c", List.of(LONG + i), RICH, 0));
            table.apply(new Command.SessionOffline(session(i), 1));
        }));
        all.put(
                "shared owners",
                new Workload(
                        2_000,
                        (table, i) ->
                                table.send(online(table, i / 20), acquire("c", List.of("l" + i % 20), SHARED, 0))));
        all.put(
                "waiters",
                new Workload(
                        2_000,
                        (table, i) -> table.send(
                                online(table, i / 1_000),
                                acquire("c", List.of("l" + i % 1_000), Requests.DEFAULT_TERMS, 0))));
        all.put(
                "waiters for lists",
                new Workload(
                        20,
                        (table, i) -> table.send(
                                online(table, i),
                                acquire(
                                        "c",
                                        IntStream.range(0, 100)
                                                .mapToObj(n -> "seat-" + n)
                                                .toList(),
                                        Requests.DEFAULT_TERMS,
                                        0))));
        all.put("grants and releases", new Workload(2_000, (table, i) -> {
            table.send(online(table, i / 300), acquire("c", List.of("l"), Requests.DEFAULT_TERMS, 0));
            table.send(session(i / 300), Requests.release(channel("c"), "l"));
        }));
        all.put(
                "refusals",
                new Workload(
                        2_000, (table, i) -> table.send(online(table, 0), Requests.release(channel(LONG), WIDE + i))));
        all.put(
                "replies to writes",
                new Workload(200, (table, i) -> table.send(online(table, i / 5), write("c", 100, "x"))));
        all.put("losses", new Workload(2_000, (table, i) -> {
            table.send(online(table, i / 20), acquire("c", List.of("l"), Requests.DEFAULT_TERMS, 0));
            table.send(session(i / 20), new Request.RevokeLock(channel("c"), "l", null, new Revocation("", WIDE), 0));
        }));
        return all;
    }

    /** Its replies are gone at the end. */
    private static Workload ofSessionThatLeft(int count, ObjIntConsumer<TableFiller> step) {
        return new Workload(count, (table, i) -> {
            table.online("s", "backend");
            step.accept(table, i);
            if (i == count - 1) {
                table.apply(new Command.SessionLogout("s", 1));
                table.advance(TableLimits.STANDARD.replyRetentionMillis());
            }
        });
    }

    private static String session(int number) {
        return String.format(Locale.ROOT, "session-%014d", number);
    }

    private static String online(TableFiller table, int number) {
        if (table.table.sessions.get(session(number)) == null) {
            table.online(session(number), "user-" + number);
        }
        return session(number);
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:+UseCompressedOops, -XX:+UseCompactObjectHeaders",
        "-XX:+UseCompressedOops, -XX:-UseCompactObjectHeaders",
        "-XX:-UseCompressedOops, -XX:-UseCompactObjectHeaders"
    })
    void estimate_isCloseToTheRealHeap(String pointers, String headers) throws IOException, InterruptedException {
        ProcessBuilder measurement = new ProcessBuilder(
                        PackagedJar.JAVA,
                        "-Xmx200m",
                        pointers,
                        headers,
                        "-XX:+UseSerialGC",
                        "-XX:MarkSweepAlwaysCompactCount=1",
                        "-XX:-UseTLAB",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Measurement.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        List<String> lines = Programs.run(measurement)
                .lines()
                .filter(line -> line.contains("%: "))
                .toList();
        lines.forEach(System.out::println);

        assertThat(lines).hasSameSizeAs(workloads().keySet());
        assertThat(lines)
                .allSatisfy(line -> assertThat(Integer.parseInt(line.substring(0, line.indexOf('%'))))
                        .as(line)
                        .isBetween(100, 200));
    }

    /** Prints the estimate of each workload as a percentage of the real heap. */
    static final class Measurement {

        private Measurement() {}

        public static void main(String[] arguments) throws BadMessageException {
            for (Map.Entry<String, Workload> workload : workloads().entrySet()) {
                List<SnapshotPart> parts = fill(workload.getValue());
                long encodedBytes =
                        parts.stream().mapToLong(part -> part.bytes().length).sum();
                // A table from the disk shares no strings, so it is the largest form. Its size is what dropping it
                // frees.
                List<LockTable> table =
                        new ArrayList<>(List.of(SnapshotCodec.decode(parts).toTable()));
                long estimate = HeapShares.current()
                        .heapBytesOf(table.get(0).ledger.bytes()
                                + table.get(0).callRecords().bytes());
                long withTable = liveBytes();
                table.clear();
                long heapBytes = withTable - liveBytes();
                Reference.reachabilityFence(parts);
                System.out.printf(
                        Locale.ROOT,
                        "%d%%: %s, estimate %d, heap %d, encoded %d%n",
                        (long) (100 * estimate / (heapBytes + ENCODED_COPIES * encodedBytes)),
                        workload.getKey(),
                        estimate,
                        heapBytes,
                        encodedBytes);
            }
        }

        private static List<SnapshotPart> fill(Workload workload) {
            TableFiller filler = new TableFiller();
            IntStream.range(0, workload.count).forEach(i -> workload.step.accept(filler, i));
            return SnapshotWriter.encode(filler.table.snapshot(), 1 << 20);
        }

        private static long liveBytes() {
            ManagementFactory.getMemoryMXBean().gc();
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        }
    }
}
