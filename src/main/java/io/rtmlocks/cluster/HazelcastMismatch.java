// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import com.hazelcast.logging.LogEvent;
import com.hazelcast.logging.LogListener;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the cluster has refused this node because it runs another minor version of Hazelcast. Hazelcast gives that reason only in
 * its log, and then fails the join with a general exception.
 */
final class HazelcastMismatch implements LogListener {

    private static final Pattern REFUSAL =
            Pattern.compile("version (\\S+) is not compatible with cluster version (\\d+\\.\\d+)");

    private volatile @Nullable String versions;

    @Override
    public void log(LogEvent event) {
        Matcher refusal = REFUSAL.matcher(String.valueOf(event.getLogRecord().getMessage()));
        if (refusal.find()) {
            versions = "this node has Hazelcast " + refusal.group(1) + " and the cluster has " + refusal.group(2);
        }
    }

    /** @throws IllegalStateException with the advice for the operator */
    void throwIfSeen() {
        if (versions != null) {
            throw new IllegalStateException(
                    versions + ", which rules out a rolling upgrade: stop all nodes together and"
                            + " start them with one release; see operating/upgrade.md#upgrade-with-a-short-stop in the manual");
        }
    }
}
