// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.history.ClientOperation;
import io.rtmlocks.history.ClientOperation.Kind;
import io.rtmlocks.history.History;
import io.rtmlocks.history.Outcome;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Records what the clients of a load do. All clients share it. */
final class LoadRecorder {

    private static final Set<Integer> NO_QUORUM = Set.of(-14009, -12019);

    final History history = new History();

    /** Failures that no injected fault explains. */
    final Queue<String> unexplainedFailures = new ConcurrentLinkedQueue<>();

    final AtomicInteger additions = new AtomicInteger();
    final AtomicInteger locksLost = new AtomicInteger();

    /** Replies that refuse a request for lack of a quorum. */
    final AtomicInteger refusals = new AtomicInteger();

    final Map<String, AtomicInteger> addedByChannel = new ConcurrentHashMap<>();
    volatile boolean isStopping;

    /** Records the outcome of a request for one lock. */
    LoadClient.ReplyListener recordOperation(LoadClient client, Kind kind, String channel, String lock, long token) {
        return (invokedNanos, returnedNanos, reply) -> {
            count(reply);
            history.add(new ClientOperation(
                    client.user,
                    channel + "/" + lock,
                    kind,
                    token,
                    invokedNanos,
                    returnedNanos,
                    outcomeOf(kind, reply)));
        };
    }

    /** Records the locks in the reply to {@code getLock}. */
    LoadClient.ReplyListener recordRead(LoadClient client, String channel, List<String> locks) {
        return (invokedNanos, returnedNanos, reply) -> {
            count(reply);
            if (reply == null || reply.getInteger("errorCode") != 0) {
                return;
            }
            Map<String, Outcome> outcomes = new HashMap<>();
            reply.getJsonArray("locks").forEach(each -> {
                JsonObject lock = (JsonObject) each;
                outcomes.put(
                        lock.getString("lockName"),
                        Outcome.read(lock.getString("owner"), lock.getLong("fencingToken")));
            });
            for (String lock : locks) {
                Outcome outcome = outcomes.getOrDefault(lock, Outcome.readMissing());
                history.add(new ClientOperation(
                        client.user, channel + "/" + lock, Kind.READ, 0, invokedNanos, returnedNanos, outcome));
            }
        };
    }

    LoadClient.ReplyListener countOnly() {
        return (invokedNanos, returnedNanos, reply) -> count(reply);
    }

    private void count(@Nullable JsonObject reply) {
        if (reply != null && NO_QUORUM.contains(reply.getInteger("errorCode"))) {
            refusals.incrementAndGet();
        }
    }

    private static Outcome outcomeOf(Kind kind, @Nullable JsonObject reply) {
        if (reply == null) {
            return Outcome.NO_REPLY;
        }
        int code = reply.getInteger("errorCode");
        if (code != 0) {
            return Outcome.of(code);
        }
        return switch (kind) {
            case ACQUIRE, CREATE_AND_ACQUIRE -> Outcome.granted(reply.getLong("fencingToken"));
            case REVOKE -> Outcome.read(reply.getString("owner"), 0);
            default -> Outcome.of(0);
        };
    }
}
