// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.ops.Readiness;
import io.rtmlocks.telemetry.LogEvent;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates whether a member of a cluster is ready to serve clients. Logs the reason if the node stays not ready, repeats it in intervals,
 * and logs when the node is ready again. Confined to one context.
 */
final class ClusterReadiness {

    static final Readiness DISK_STALLED = Readiness.notReady("the disk with data.dir is not responding");
    static final long FIRST_LOG_AFTER_MILLIS = 3_000;
    static final long LOG_INTERVAL_MILLIS = 10_000;
    static final long MISSING_LOG_MILLIS = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReadiness.class);

    private Set<String> missingNodes = Set.of();
    private Set<String> loggedMissingNodes = Set.of();
    private long missingMillis;
    private long notReadyMillis;
    private long nextLogMillis = FIRST_LOG_AFTER_MILLIS;
    private boolean hasServed;

    /**
     * The cluster as this node sees it.
     *
     * @param hasDisk whether the disk of this node answers, if it has one
     * @param presentNodes the names of the nodes that are up, with this one
     * @param missingNodes the names of the nodes that have replicas and are not up
     * @param hasBegun whether the cluster has begun
     * @param isCaughtUp whether all replicas on this node vote
     * @param shardsWithoutLeader the number of shards whose leader this node cannot reach
     * @param networkProblem a likely reason why messages between the nodes fail; empty for none
     */
    record Observation(
            boolean hasQuorum,
            boolean hasDisk,
            Set<String> presentNodes,
            Set<String> missingNodes,
            boolean hasBegun,
            boolean isCaughtUp,
            int shardsWithoutLeader,
            String networkProblem) {}

    /** @param elapsedMillis the time since the previous evaluation */
    Readiness evaluate(Observation cluster, long elapsedMillis) {
        logMissingNodes(cluster.missingNodes(), elapsedMillis);
        Readiness state = evaluate(cluster);
        if (state.isReady()) {
            onReady();
        } else {
            onNotReady(state.reason(), elapsedMillis);
        }
        return state;
    }

    private Readiness evaluate(Observation cluster) {
        if (!cluster.hasDisk) {
            return DISK_STALLED;
        }
        if (!cluster.hasQuorum) {
            return Readiness.notReady("no quorum of nodes is reachable" + remedy(cluster.missingNodes));
        }
        if (!cluster.hasBegun) {
            return Readiness.notReady("waiting for the other nodes; present so far: "
                    + new TreeSet<>(cluster.presentNodes) + hint(cluster));
        }
        if (!cluster.isCaughtUp) {
            return Readiness.notReady("catching up with the other nodes");
        }
        if (cluster.shardsWithoutLeader > 0) {
            return Readiness.notReady(cluster.shardsWithoutLeader + " shards have no leader"
                    + remedy(cluster.missingNodes) + hint(cluster));
        }
        Set<String> missing = new TreeSet<>(cluster.missingNodes());
        return missing.isEmpty()
                ? Readiness.READY
                : new Readiness(true, "shards are under-replicated because these nodes are missing: " + missing);
    }

    private static String hint(Observation cluster) {
        return cluster.networkProblem.isEmpty() ? "" : "; " + cluster.networkProblem;
    }

    private static String remedy(Set<String> missing) {
        return missing.isEmpty()
                ? ""
                : "; missing: " + new TreeSet<>(missing)
                        + ". Start them. If their disks are lost, start them with empty folders, or use data restore";
    }

    /** Logs the nodes once, when they have been missing for longer than a restart takes. */
    private void logMissingNodes(Set<String> missing, long elapsedMillis) {
        missingMillis = missing.equals(missingNodes) ? missingMillis + elapsedMillis : 0;
        missingNodes = missing;
        if (!missing.isEmpty() && missingMillis >= MISSING_LOG_MILLIS && !missing.equals(loggedMissingNodes)) {
            loggedMissingNodes = missing;
            LogEvent.REPLICAS_MISSING.log(LOG, "nodes", missing);
        }
    }

    private void onNotReady(String reason, long elapsedMillis) {
        notReadyMillis += elapsedMillis;
        if (notReadyMillis >= nextLogMillis) {
            nextLogMillis += LOG_INTERVAL_MILLIS;
            LogEvent.NODE_NOT_READY.log(LOG, "why", reason, "forMs", notReadyMillis);
        }
    }

    private void onReady() {
        if (hasServed && nextLogMillis > FIRST_LOG_AFTER_MILLIS) {
            LogEvent.NODE_SERVES_AGAIN.log(LOG, "afterMs", notReadyMillis);
        }
        hasServed = true;
        notReadyMillis = 0;
        nextLogMillis = FIRST_LOG_AFTER_MILLIS;
    }
}
