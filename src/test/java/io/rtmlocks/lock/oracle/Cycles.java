// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of the {@link Oracle} for crossed locks. It looks at all waits of the table, and follows each path anew. */
final class Cycles<W> {

    /** An online owner that leaves a wait no room, with its own waits in the channel. */
    record Blocker<W>(String userId, List<W> waits) {}

    /**
     * What stands between a wait and one of its locks.
     *
     * @param needed how many of the blockers must stay to keep the wait out
     * @param first the first online wait of the queue, null if that is this one
     */
    record Obstacle<W>(
            String lockName,
            List<Blocker<W>> blockers,
            long needed,
            @Nullable W first) {

        /** @return the blockers with such a wait, if they are enough to keep the wait out */
        List<Blocker<W>> staying(Predicate<W> isStuck) {
            List<Blocker<W>> staying = blockers.stream()
                    .filter(each -> each.waits.stream().anyMatch(isStuck))
                    .toList();
            return staying.size() >= needed ? staying : List.of();
        }
    }

    record Deadlock(String lockName, String owner) {}

    private final Map<W, List<Obstacle<W>>> obstacles = new HashMap<>();

    Cycles(List<W> waits, Function<W, List<Obstacle<W>>> obstaclesOf) {
        waits.forEach(wait -> obstacles.put(wait, obstaclesOf.apply(wait)));
    }

    private Stream<W> waitsOfOwners(W wait) {
        return obstacles.get(wait).stream()
                .flatMap(each -> each.blockers.stream())
                .flatMap(each -> each.waits.stream());
    }

    /** @return the wait, those that it waits for, and so on */
    private List<W> reachedFrom(W start, boolean withQueues) {
        List<W> reached = new ArrayList<>(List.of(start));
        for (int i = 0; i < reached.size(); i++) {
            Stream<W> firsts = obstacles.get(reached.get(i)).stream()
                    .map(Obstacle::first)
                    .filter(first -> withQueues && first != null);
            Stream.concat(waitsOfOwners(reached.get(i)), firsts)
                    .filter(each -> !reached.contains(each))
                    .forEach(reached::add);
        }
        return reached;
    }

    /** Whether the other wait needs a lock of the session of this one, directly or not, and the session waits for the other one. */
    boolean isOnCycleThroughSessionOf(W other, W wait) {
        return reachedFrom(other, true).stream()
                .flatMap(each -> obstacles.get(each).stream())
                .flatMap(each -> each.blockers.stream())
                .filter(blocker -> blocker.waits.contains(wait))
                .limit(1)
                .anyMatch(blocker -> blocker.waits.stream()
                        .anyMatch(own -> reachedFrom(own, true).contains(other)));
    }

    /** @return the waits that owners of their own cycle keep out */
    Map<W, Deadlock> deadlocks() {
        Set<W> stuck = new HashSet<>(obstacles.keySet());
        while (stuck.removeIf(wait -> deadlockOf(wait, stuck) == null)) {}
        Map<W, Deadlock> deadlocks = new HashMap<>();
        stuck.forEach(wait -> deadlocks.put(wait, deadlockOf(wait, stuck)));
        return deadlocks;
    }

    private @Nullable Deadlock deadlockOf(W wait, Set<W> stuck) {
        for (Obstacle<W> obstacle : obstacles.get(wait)) {
            List<Blocker<W>> staying = obstacle.staying(
                    other -> stuck.contains(other) && reachedFrom(other, false).contains(wait));
            if (!staying.isEmpty()) {
                return new Deadlock(obstacle.lockName, staying.get(0).userId);
            }
        }
        return null;
    }

    /** @return the waits in a deadlock or behind one */
    Set<W> stuck() {
        Set<W> stuck = new HashSet<>(obstacles.keySet());
        while (stuck.removeIf(wait -> obstacles.get(wait).stream()
                .noneMatch(obstacle -> !obstacle.staying(stuck::contains).isEmpty()
                        || (stuck.contains(obstacle.first)
                                && !reachedFrom(obstacle.first, true).contains(wait))))) {}
        return stuck;
    }
}
