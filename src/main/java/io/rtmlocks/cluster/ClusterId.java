// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.lock.version.Since;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The ID of a cluster or of a single node: its lineage, and the time at which it began. A restore that replaces a cluster inherits its
 * lineage, so the later of two clusters of one lineage is the real one.
 *
 * @param lineage empty after the restore of a backup without an ID; that matches every lineage that an earlier release began
 * @param beganUtcMillis 0 for a cluster that an earlier release began, so that every restore is later
 */
@Since(22)
public record ClusterId(String lineage, Origin origin, long beganUtcMillis) {

    /** Stands for the ID that the data of an earlier release lacks. */
    private static final ClusterId UNKNOWN = new ClusterId("", Origin.EARLIER_RELEASE, 0);

    /** How the lineage began. */
    @Since(22)
    public enum Origin {
        INIT,
        EARLIER_RELEASE,
        COPY
    }

    /** The ID that the data of an earlier release gets. Equal names give equal IDs, so nodes can agree on it without a message. */
    public static ClusterId ofUpgrade(String name) {
        UUID lineage = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return new ClusterId(lineage.toString(), Origin.EARLIER_RELEASE, 0);
    }

    /**
     * The ID of a cluster that is restored to replace this one. It is later than its source even if the clock is wrong.
     *
     * @param source null for a backup without an ID
     */
    public static ClusterId replacing(@Nullable ClusterId source, long utcMillis) {
        ClusterId earlier = source == null ? UNKNOWN : source;
        return new ClusterId(earlier.lineage, earlier.origin, Math.max(utcMillis, earlier.beganUtcMillis + 1));
    }

    boolean isOfUpgrade() {
        return beganUtcMillis == 0;
    }

    /**
     * Whether another cluster must stop serving once this one has had a quorum.
     *
     * @param other null for a cluster without an ID
     */
    boolean replaces(@Nullable ClusterId other) {
        if (other == null) {
            return origin != Origin.COPY;
        }
        boolean mayBeSameLineage = lineage.equals(other.lineage) || lineage.isEmpty() || other.lineage.isEmpty();
        return origin == other.origin && mayBeSameLineage && beganUtcMillis > other.beganUtcMillis;
    }

    @Override
    public String toString() {
        String name = lineage.isEmpty() ? "unnamed" : lineage;
        return isOfUpgrade() ? name : name + "@" + Instant.ofEpochMilli(beganUtcMillis);
    }
}
