// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Computes from the probes around a fault how long the service was unavailable. */
final class Outage {

    private static final long WINDOW_BEFORE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A longer gap between successful probes means that the shard had lost its leader. */
    private static final long STALL_MILLIS = 400;

    private final List<Prober.Probe> probes;
    private final long faultNanos;

    Outage(Collection<Prober.Probe> probes, long faultNanos) {
        this.probes = List.copyOf(probes);
        this.faultNanos = faultNanos;
    }

    /** For each shard that had an outage: the longest time between two successful probes at these nodes. */
    List<Long> stallsMillis(Set<Integer> nodes) {
        TreeMap<Integer, Long> lastSuccessNanos = new TreeMap<>();
        TreeMap<Integer, Long> longestStallNanos = new TreeMap<>();
        probes.stream()
                .filter(probe -> nodes.contains(probe.node()) && probe.code() == 0)
                .filter(probe -> probe.repliedNanos() >= faultNanos - WINDOW_BEFORE_NANOS)
                .sorted((first, second) -> Long.compare(first.repliedNanos(), second.repliedNanos()))
                .forEach(probe -> {
                    Long previousNanos = lastSuccessNanos.put(probe.shard(), probe.repliedNanos());
                    if (previousNanos != null && probe.repliedNanos() > faultNanos) {
                        longestStallNanos.merge(probe.shard(), probe.repliedNanos() - previousNanos, Math::max);
                    }
                });
        return longestStallNanos.values().stream()
                .map(TimeUnit.NANOSECONDS::toMillis)
                .filter(millis -> millis >= STALL_MILLIS)
                .toList();
    }

    /** The time from the fault until every shard has answered a later probe successfully. */
    OptionalLong servesAfterMillis(Set<Integer> nodes, int shards) {
        return slowestFirstReply(nodes, shards, Set.of(0));
    }

    /** The time from the fault until every shard has refused a later probe. */
    OptionalLong refusesAfterMillis(Set<Integer> nodes, int shards) {
        return slowestFirstReply(nodes, shards, Set.of(-14009));
    }

    private OptionalLong slowestFirstReply(Set<Integer> nodes, int shards, Set<Integer> codes) {
        List<Long> firstReplyMillis = new ArrayList<>();
        for (int i = 0; i < shards; i++) {
            int shard = i;
            LongStream times = probes.stream()
                    .filter(probe -> probe.shard() == shard && nodes.contains(probe.node()))
                    .filter(probe -> probe.sentNanos() >= faultNanos && codes.contains(probe.code()))
                    .mapToLong(Prober.Probe::repliedNanos);
            OptionalLong first = times.min();
            if (first.isEmpty()) {
                return first;
            }
            firstReplyMillis.add(TimeUnit.NANOSECONDS.toMillis(first.getAsLong() - faultNanos));
        }
        return firstReplyMillis.stream().mapToLong(Long::longValue).max();
    }
}
