// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.shard.log.Suspension.State;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which of two clusters goes on. The one with more voters <em>outranks</em> the other, and the older one wins a tie. A cluster that
 * has given way outranks no cluster that has not.
 *
 * <p>Voters count whether they are up or not, and a node that runs the other cluster counts only there. But a voter that is down is <em>in
 * doubt</em> if both clusters list it, or if the later cluster comes from a restore, because the old nodes may be lost, and a restored
 * folder may never be started. If the result depends on voters in doubt, the later cluster outranks the older one for the time being.
 *
 * <pre>
 * the higher-ranking cluster                                      | itself  | the other one
 * ----------------------------------------------------------------+---------+--------------
 * can take over, however the voters in doubt return               | ACTIVE  | SUSPENDED
 * can take over, but may be outranked when voters in doubt return | ACTIVE  | PAUSED
 * cannot take over, and the other one can serve a shard           | WAITING | ACTIVE
 * cannot take over, and the other one cannot serve either         | ACTIVE  | ACTIVE
 * </pre>
 *
 * <p>The nodes that are up therefore decide when a verdict takes effect, but not what it is. Pure.
 */
final class Meeting {

    /**
     * One of the clusters, over all its shards.
     *
     * @param origin its oldest bootstrap
     * @param voters the nodes that are stored as voters of any shard
     * @param nodesUp the nodes that are up and run this cluster
     * @param hasGivenWay whether it has given way in any shard
     * @param canServe whether enough voters are up for any shard
     */
    record Side(
            ShardBootstrap origin,
            Set<String> voters,
            Set<String> nodesUp,
            boolean isRestored,
            boolean hasGivenWay,
            boolean canServe) {

        /** A cluster that is still growing to three replicas, as after a recovery, is about to make its other nodes voters. */
        private long futureVoters() {
            long others =
                    nodesUp.stream().filter(node -> !voters.contains(node)).count();
            return Math.min(others, Math.max(0, PlacementPlan.REPLICAS_MAX - voters.size()));
        }

        /** @param elsewhere the nodes that run the other cluster */
        private long possibleVoters(Set<String> elsewhere) {
            return voters.stream().filter(node -> !elsewhere.contains(node)).count() + futureVoters();
        }

        private long votersUp() {
            return voters.stream().filter(nodesUp::contains).count();
        }

        private boolean isMostlyUp() {
            return votersUp() > voters.size() / 2;
        }
    }

    /**
     * What a meeting means for one of the clusters.
     *
     * @param state the state that the meeting demands of its nodes
     * @param isPreferred whether this node should choose it over the other if it has no bootstrap
     */
    record Verdict(boolean outranks, State state, boolean isPreferred) {}

    /** Release 1.3.0 can leave two clusters with the same origin, each in other shards. They must still agree on their order. */
    private static final Comparator<Side> OLDEST_FIRST = Comparator.comparing(Side::origin, ShardBootstrap.OLDEST_FIRST)
            .thenComparing(side -> new TreeSet<>(side.nodesUp).toString());

    private final Side one;
    private final Side other;
    private final boolean isOlder;
    private final boolean isAfterRestore;

    Meeting(Side one, Side other) {
        this.one = one;
        this.other = other;
        isOlder = OLDEST_FIRST.compare(one, other) < 0;
        isAfterRestore = (isOlder ? other : one).isRestored;
    }

    /** The verdict for the first cluster, as the node {@code self} sees it. */
    Verdict verdict(String self) {
        boolean wins = certainlyOutranks(one, other, isOlder);
        boolean loses = certainlyOutranks(other, one, !isOlder);
        boolean outranks = wins || (!loses && !isOlder);
        Side higher = outranks ? one : other;
        Side lower = outranks ? other : one;
        boolean takesOver = canTakeOver(higher, lower);
        boolean higherWaits = !takesOver && lower.canServe && !lower.hasGivenWay;
        boolean staysWithLower = !takesOver && isIntactWith(self, lower, higher);
        // A voter without data would change the verdict if it joined the other cluster.
        boolean isHigherPreferred = !staysWithLower && (!higherWaits || higher.voters.contains(self));
        if (outranks) {
            return new Verdict(true, higherWaits ? State.WAITING : State.ACTIVE, isHigherPreferred);
        }
        State stopped = loses ? State.SUSPENDED : State.PAUSED;
        return new Verdict(false, takesOver ? stopped : State.ACTIVE, !isHigherPreferred);
    }

    /**
     * Whether the cluster lists this node and shows no sign of being lost: most of its voters are up, or no other one is down. Its rival
     * may then be a drill, which a node that has lost its disk must not help to a majority.
     */
    private static boolean isIntactWith(String self, Side side, Side rival) {
        boolean isNoOtherDown = side.voters.stream()
                .allMatch(node -> node.equals(self) || side.nodesUp.contains(node) || rival.nodesUp.contains(node));
        return side.voters.contains(self) && (side.isMostlyUp() || isNoOtherDown);
    }

    private boolean certainlyOutranks(Side side, Side rival, boolean winsTie) {
        if (side.hasGivenWay != rival.hasGivenWay) {
            return rival.hasGivenWay;
        }
        long lead = certainVoters(side, rival) - rival.possibleVoters(side.nodesUp);
        return lead > 0 || (lead == 0 && winsTie);
    }

    private long certainVoters(Side side, Side rival) {
        long certainlyOwn = side.voters.stream()
                .filter(node -> side.nodesUp.contains(node) || !mayHaveLeft(node, rival))
                .count();
        return certainlyOwn + side.futureVoters();
    }

    private boolean mayHaveLeft(String voter, Side rival) {
        return isAfterRestore || rival.voters.contains(voter) || rival.nodesUp.contains(voter);
    }

    /**
     * A few nodes of a cluster that is otherwise gone must not stop a larger one for the sake of the few shards that they can serve. That
     * one's voters count whether they are up or not, because they may only be restarting.
     */
    private static boolean canTakeOver(Side higher, Side lower) {
        boolean isOutnumbered = higher.nodesUp.size() < lower.possibleVoters(higher.nodesUp) && !lower.hasGivenWay;
        return higher.canServe && (higher.isMostlyUp() || !isOutnumbered);
    }
}
