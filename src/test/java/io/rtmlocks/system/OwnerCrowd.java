// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.client.Frame;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.js.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Owners with the SDK, each of a lock of its own, and what the service says about their locks. */
final class OwnerCrowd implements AutoCloseable {

    static final int SIZE = 200;

    private static final String CHANNEL = "owners";
    private static final Path PROGRAM = Path.of("src/test/js/programs/owners.mjs");
    private static final long POLL_MS = 250;

    private final Process process;
    private Map<String, Long> tokens = new HashMap<>();

    OwnerCrowd(String tokenUrl, List<String> nodeUrls, Path log) throws IOException {
        List<String> command = new ArrayList<>();
        command.addAll(
                List.of(NodeRuntime.executable().toString(), PROGRAM.toString(), String.valueOf(SIZE), tokenUrl));
        command.addAll(nodeUrls);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /**
     * Waits until all owners are online again.
     *
     * @param observer connected to a node that can answer
     * @return how many have another grant than after the call before
     */
    int awaitAllOnline(LocksClient observer, long limitMs) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        Map<String, Long> now = tokensOfOnlineOwners(observer);
        while (now.size() < SIZE) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("only %d of %d owners are online".formatted(now.size(), SIZE));
            }
            RealTime.sleepMillis(POLL_MS);
            now = tokensOfOnlineOwners(observer);
        }
        Map<String, Long> before = tokens;
        tokens = now;
        return (int) before.entrySet().stream()
                .filter(owner -> !owner.getValue().equals(tokens.get(owner.getKey())))
                .count();
    }

    private Map<String, Long> tokensOfOnlineOwners(LocksClient observer) {
        Map<String, Long> found = new HashMap<>();
        try {
            Frame reply =
                    observer.request("getLock", Map.of("channel", CHANNEL)).join();
            for (Frame lock : reply.objects("locks")) {
                if (lock.flag("ownerOnline")) {
                    found.put(lock.text("lockName"), lock.number("fencingToken"));
                }
            }
        } catch (CompletionException e) {
            // the service is away
        }
        return found;
    }

    @Override
    public void close() {
        process.destroy();
    }
}
