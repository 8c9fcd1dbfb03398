// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.Grant;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges the grants that clients trust by what the service does, which it watches on a connection without faults.
 *
 * <p>Two valid grants that exclude each other are excused only as guarantees.md says under "Not promised": the older one was revoked,
 * removed, taken over, or cut short by {@code setLock}, and its client has not heard of that yet.
 */
final class GrantOracle {
    static final String CHANNEL = "room";
    static final int SHARED_MAX = 2;

    /** On a good network, a client gives a grant up at most so long before the service takes it. */
    private static final long EARLY_MILLIS_MAX = 1_500;

    private record Trusted(Grant grant, boolean isShared) {}

    /** An end that a client was told, and when that time is over if it counts from the arrival of the event. */
    private record HeardEnd(long utcMillis, long overMillis) {}

    private final TestClock clock;
    private final RawConnection watcher;
    private final List<Trusted> trusted = new ArrayList<>();
    private final Map<String, Long> holdLimits = new HashMap<>();
    private List<JsonObject> locks = List.of();

    // By fencing token
    private final Map<Long, String> present = new HashMap<>();
    private final Map<Long, JsonObject> endEvents = new HashMap<>();
    private final Map<Long, HeardEnd> heardEnds = new HashMap<>();
    private final Map<Long, Long> nearEndMillis = new HashMap<>();
    private final Set<Long> heardLosses = new HashSet<>();
    private final Set<Long> shortened = new HashSet<>();

    GrantOracle(TestClock clock, MemoryGateway gateway) {
        this.clock = clock;
        this.watcher = new RawConnection(gateway);
        watcher.onFrame = this::onWatched;
        watcher.send("login", "'userId': 'watcher'");
        watcher.send("subscribe", "'channel': '" + CHANNEL + "'");
    }

    private void onWatched(JsonObject frame) {
        String name = frame.getString("lockName");
        switch (frame.getString("eventType", frame.containsKey("totalLocks") ? "LIST" : "")) {
            case "ACQUIRED" -> present.put(frame.getLong("fencingToken"), name);
            case "RELEASED", "EXPIRED" -> end(frame.getLong("fencingToken", 0L), frame);
            case "REMOVED" -> {
                holdLimits.remove(name);
                tokensOf(name).forEach(token -> end(token, frame));
            }
            case "SNAPSHOT" -> {
                holdLimits.clear();
                List.copyOf(present.keySet())
                        .forEach(token -> end(token, frame.copy().put("cause", "REMOVED")));
            }
            case "SET" -> {
                long limit = frame.getLong("maxHoldSeconds", Long.MAX_VALUE);
                if (limit < holdLimits.getOrDefault(name, Long.MAX_VALUE)) {
                    shortened.addAll(tokensOf(name));
                }
                holdLimits.put(name, limit);
            }
            case "LIST" -> locks = objects(frame, "locks").toList();
            default -> {}
        }
    }

    private void end(long token, JsonObject event) {
        present.remove(token);
        endEvents.putIfAbsent(token, event);
    }

    private List<Long> tokensOf(String lockName) {
        return present.keySet().stream()
                .filter(token -> present.get(token).equals(lockName))
                .toList();
    }

    private static Stream<JsonObject> objects(JsonObject frame, String name) {
        return frame.containsKey(name) ? frame.getJsonArray(name).stream().map(JsonObject.class::cast) : Stream.of();
    }

    /** A client gets this frame. */
    void onDelivered(JsonObject frame) {
        noteNearEnd(frame);
        Long token = frame.getLong("fencingToken");
        if ("LOCK_LOST".equals(frame.getString("type"))) {
            heardLosses.add(token);
        } else if (frame.containsKey("type") && frame.containsKey("endsInMs")) {
            long leftMillis = frame.getLong("endsInMs");
            heardEnds.put(token, new HeardEnd(frame.getLong("timestamp") + leftMillis, clock.nowMillis() + leftMillis));
        }
    }

    void onHandedOut(Grant grant, boolean isShared) {
        trusted.add(new Trusted(grant, isShared));
    }

    /** Forgets a grant that can never be valid again. */
    void forget(Grant grant) {
        trusted.removeIf(each -> each.grant.equals(grant));
    }

    /** Returns how many valid grants are excused. */
    int checkExclusion() {
        List<Trusted> valid =
                trusted.stream().filter(each -> !each.grant.validFor().isZero()).toList();
        List<Trusted> judged =
                valid.stream().filter(each -> !isExcused(each.grant.token())).toList();
        for (Trusted one : judged) {
            List<Trusted> all = judged.stream()
                    .filter(other -> other.grant.lockName().equals(one.grant.lockName()))
                    .toList();
            assertThat(all).as("valid grants of one lock").hasSizeLessThanOrEqualTo(one.isShared ? SHARED_MAX : 1);
            assertThat(endEvents.get(one.grant.token()))
                    .as("the end of %s, which is still valid", one.grant)
                    .isNull();
        }
        return valid.size() - judged.size();
    }

    private boolean isExcused(long token) {
        JsonObject end = endEvents.get(token);
        if (end == null || heardLosses.contains(token)) {
            return false;
        }
        HeardEnd heard = heardEnds.get(token);
        if (heard != null && heard.utcMillis == end.getLong("timestamp") && heard.overMillis <= clock.nowMillis()) {
            return false;
        }
        String cause = end.getString("cause", "");
        return cause.equals("REVOKED")
                || cause.equals("REMOVED")
                || (cause.equals("MAX_HOLD") && shortened.contains(token));
    }

    private List<JsonObject> query() {
        watcher.send("getLock", "'channel': '" + CHANNEL + "'");
        return locks;
    }

    /** Notes the grants that the service is about to take. */
    void watchEnds() {
        query().stream()
                .flatMap(lock -> Stream.concat(Stream.of(lock), objects(lock, "holders")))
                .forEach(this::noteNearEnd);
    }

    /** Also reads the frames to clients, because a grant can begin, and have its end postponed, between two queries. */
    private void noteNearEnd(JsonObject grant) {
        if (grant.getLong("endsInMs", Long.MAX_VALUE) <= EARLY_MILLIS_MAX) {
            nearEndMillis.put(grant.getLong("fencingToken"), clock.nowMillis());
        }
    }

    /** The service has taken the grant, or was about to just now. */
    void checkNotEarly(Grant lost, String cause) {
        boolean isDue = !present.containsKey(lost.token())
                || nearEndMillis.getOrDefault(lost.token(), Long.MIN_VALUE) >= clock.nowMillis() - EARLY_MILLIS_MAX;
        assertThat(isDue).as("%s is lost in time, by %s", lost, cause).isTrue();
    }

    /** Removes the moderated locks, whose waiters would wait for a host for ever. */
    void endModeration() {
        query().stream()
                .filter(lock -> lock.getBoolean("moderated", false))
                .forEach(lock -> watcher.send(
                        "removeLock",
                        "'channel': '" + CHANNEL + "', 'lockName': '" + lock.getString("lockName") + "'"));
    }

    /** Makes the service send an event to all subscribers. */
    void causeEvent() {
        watcher.send("setLock", "'channel': '" + CHANNEL + "', 'lockName': 'probe'");
    }

    void checkAllFree() {
        assertThat(query())
                .as("locks that nobody wants")
                .allMatch(lock -> lock.getString("owner").isEmpty() && lock.getInteger("waiters") == 0);
    }
}
