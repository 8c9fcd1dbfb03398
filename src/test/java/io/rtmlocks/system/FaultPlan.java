// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The number of faults of each kind. The seed determines their order. */
record FaultPlan(int kills, int killsOfAll, int pauses, int partitions, int rollingRestarts, long seed) {

    enum Fault {
        KILL,
        KILL_ALL,
        PAUSE,
        FULL_PARTITION,
        OUTBOUND_PARTITION,
        INBOUND_PARTITION,
        INBOUND_PARTITION_FROM_ONE,
        CLIENT_PARTITION,
        ROLLING_RESTART
    }

    private static final List<Fault> PARTITION_FAULTS = List.of(
            Fault.FULL_PARTITION,
            Fault.OUTBOUND_PARTITION,
            Fault.INBOUND_PARTITION,
            Fault.CLIENT_PARTITION,
            Fault.INBOUND_PARTITION_FROM_ONE);

    /** Reads the plan from system properties. The defaults give a short run. */
    static FaultPlan fromProperties(long seed) {
        int rounds = Integer.getInteger("rtm.faults.rounds", 0);
        return new FaultPlan(
                Integer.getInteger("rtm.faults.kills", rounds == 0 ? 1 : rounds),
                Integer.getInteger("rtm.faults.killsOfAll", rounds == 0 ? 1 : Math.min(rounds, 20)),
                Integer.getInteger("rtm.faults.pauses", rounds == 0 ? 1 : Math.min(rounds, 20)),
                Integer.getInteger("rtm.faults.partitions", rounds == 0 ? 1 : Math.min(rounds, 20)),
                Integer.getInteger("rtm.faults.restarts", Math.min(rounds, 1)),
                seed);
    }

    static FaultPlan parse(String text) {
        List<Long> numbers =
                List.of(text.split(",")).stream().map(Long::valueOf).toList();
        return new FaultPlan(
                numbers.get(0).intValue(),
                numbers.get(1).intValue(),
                numbers.get(2).intValue(),
                numbers.get(3).intValue(),
                numbers.get(4).intValue(),
                numbers.get(5));
    }

    String encode() {
        return Stream.of(kills, killsOfAll, pauses, partitions, rollingRestarts, seed)
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }

    List<Fault> faults() {
        List<Fault> faults = new ArrayList<>();
        faults.addAll(Collections.nCopies(kills, Fault.KILL));
        faults.addAll(Collections.nCopies(killsOfAll, Fault.KILL_ALL));
        faults.addAll(Collections.nCopies(pauses, Fault.PAUSE));
        faults.addAll(Collections.nCopies(rollingRestarts, Fault.ROLLING_RESTART));
        for (int i = 0; i < partitions; i++) {
            faults.add(PARTITION_FAULTS.get(i % PARTITION_FAULTS.size()));
        }
        Collections.shuffle(faults, new Random(seed));
        return faults;
    }
}
