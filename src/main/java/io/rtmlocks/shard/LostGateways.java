// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.NodePulses;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.support.time.Slices;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Takes the sessions of gateways that are down offline. The sessions are visited only when such a gateway has one that is online, and then
 * a slice at a time.
 *
 * <p>A gateway behind a network partition confirms to its clients that they are online until its own failure detector notices the
 * partition. So its sessions go offline only when it must have noticed. Confined to the shard's context.
 */
final class LostGateways {

    static final int SESSIONS_PER_SLICE = 500;

    /**
     * After a refused connection, a leader can be elected this much sooner than after missing heartbeats, while its predecessor still
     * acknowledges messages. No gateway counts as down before.
     */
    static final long EARLY_ELECTION_MILLIS = 2 * NodePulses.PERIOD_MILLIS;

    private final LockTable table;
    private final Slices slices;
    private final Predicate<String> isLive;
    private final Predicate<Command> append;
    private final Map<String, Long> downSinceMillisByGateway = new HashMap<>();
    private long firstSweepMillis = Long.MAX_VALUE;
    private long sweepMillis;
    private boolean isVisiting;

    /** @param append returns whether the log took the command; if not, the next sweep starts again */
    LostGateways(LockTable table, Slices slices, Predicate<String> isLive, Predicate<Command> append) {
        this.table = table;
        this.slices = slices;
        this.isLive = isLive;
        this.append = append;
    }

    /** Called periodically. */
    void sweep(long nowMillis) {
        sweepMillis = nowMillis;
        Set<String> gateways = table.onlineGateways();
        firstSweepMillis = Math.min(firstSweepMillis, nowMillis);
        long sinceMillis = Math.max(nowMillis, firstSweepMillis + EARLY_ELECTION_MILLIS);
        gateways.forEach(gateway -> downSinceMillisByGateway.putIfAbsent(gateway, sinceMillis));
        downSinceMillisByGateway.keySet().removeIf(isLive);
        if (!isVisiting && gateways.stream().anyMatch(this::isLost)) {
            isVisiting = true;
            Iterator<List<Command>> commands = table.offlineCommandsFor(this::isLost, SESSIONS_PER_SLICE);
            slices.run(
                    () -> !commands.next().stream().allMatch(append) || !commands.hasNext(), () -> isVisiting = false);
        }
    }

    private boolean isLost(String gateway) {
        return sweepMillis - downSinceMillisByGateway.getOrDefault(gateway, sweepMillis)
                        >= Times.FAILURE_DETECTION_MILLIS
                && !isLive.test(gateway);
    }
}
