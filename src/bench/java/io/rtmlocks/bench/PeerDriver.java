// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The process that drives a foreign peer with its usual client, and starts its servers (src/bench/peers/README.md). A line in is a
 * window, a line of JSON out what it measured.
 */
final class PeerDriver implements AutoCloseable {
    private static final int REPLY_TIMEOUT_SECONDS = 180;
    private static final int EXIT_TIMEOUT_SECONDS = 20;

    private final Process process;
    private final BufferedReader out;
    private final BufferedWriter in;

    /** What it said of itself when it was ready. */
    final JsonObject description;

    /** @throws NotPresentException when there is no such driver, or no such server, on this machine */
    PeerDriver(List<String> command) throws IOException {
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        out = process.inputReader(StandardCharsets.UTF_8);
        in = process.outputWriter(StandardCharsets.UTF_8);
        try {
            description = parseReply(readLine());
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** There is nothing to measure. */
    static final class NotPresentException extends IOException {
        NotPresentException(String what) {
            super(what);
        }
    }

    static JsonObject parseReply(@Nullable String line) throws IOException {
        if (line == null) {
            throw new NotPresentException("no driver");
        }
        JsonObject reply = new JsonObject(line);
        if (reply.containsKey("missing")) {
            throw new NotPresentException(reply.getString("missing"));
        }
        if (reply.containsKey("error")) {
            throw new IOException(reply.getString("error"));
        }
        return reply;
    }

    private @Nullable String readLine() throws IOException {
        try {
            return CompletableFuture.supplyAsync(() -> {
                        try {
                            return out.readLine();
                        } catch (IOException e) {
                            throw new java.io.UncheckedIOException(e);
                        }
                    })
                    .get(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IOException("no answer of the driver", e);
        }
    }

    Map<Measure, Double> window(String workload, double seconds) throws IOException {
        in.write(workload + " seconds=" + Math.max(1, Math.round(seconds)) + '\n');
        in.flush();
        return values(parseReply(readLine()));
    }

    static Map<Measure, Double> values(JsonObject reply) throws IOException {
        if (reply.getLong("errors", 0L) != 0) {
            throw new IOException(reply.getLong("errors") + " errors");
        }
        double ops = reply.getDouble("ops");
        if (ops == 0) {
            throw new IOException("nothing was done in this window");
        }
        Map<Measure, Double> values = new EnumMap<>(Measure.class);
        values.put(Measure.OPS_PER_SECOND, ops / reply.getDouble("seconds"));
        values.put(Measure.P50_MICROS, reply.getDouble("p50Micros"));
        values.put(Measure.P99_MICROS, reply.getDouble("p99Micros"));
        values.put(Measure.SERVER_CPU_MICROS, reply.getDouble("serverCpuMillis") * 1e3 / ops);
        values.put(Measure.CLIENT_CPU_MICROS, reply.getDouble("clientCpuMillis") * 1e3 / ops);
        return values;
    }

    /** Ends it, and with it the servers it started. */
    @Override
    public void close() {
        try {
            in.write("quit\n");
            in.close();
            process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException | InterruptedException e) {
            // It has ended already.
        }
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    static List<String> command(String service, int nodes) {
        return Program.javaCommand(List.of("-jar", "src/bench/peers/target/peers.jar", service, "nodes=" + nodes));
    }
}
