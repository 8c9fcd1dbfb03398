// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.lock.version.Since;

/**
 * The time for which a cluster grants no locks, because clients may still rely on grants that it does not know. Each node counts the time
 * down on its own clock, and {@link #merge} makes the nodes agree.
 *
 * @param startedUtcMillis when the pause last started, or just after an operator ended it; 0 if it has not started
 */
@Since(22)
public record GrantPause(long startedUtcMillis, long leftMillis) {

    public static final GrantPause NONE = new GrantPause(0, 0);

    /** A pause that starts with the cluster's first quorum. */
    public static final GrantPause PENDING = new GrantPause(0, 1);

    boolean isPending() {
        return startedUtcMillis == 0 && leftMillis > 0;
    }

    /** A pause that overrules this one on all nodes, even if their clocks differ. */
    GrantPause restarted(long utcMillis, long lengthMillis) {
        return new GrantPause(Math.max(utcMillis, startedUtcMillis + 1), lengthMillis);
    }

    GrantPause after(long elapsedMillis) {
        return isPending() ? this : new GrantPause(startedUtcMillis, Math.max(0, leftMillis - elapsedMillis));
    }

    GrantPause roundedUp(long stepMillis) {
        return new GrantPause(startedUtcMillis, (leftMillis + stepMillis - 1) / stepMillis * stepMillis);
    }

    /** The later start wins. Of two counts of the same pause, the lower is right, because a node does not count while it is down. */
    GrantPause merge(GrantPause other) {
        if (startedUtcMillis != other.startedUtcMillis) {
            return startedUtcMillis > other.startedUtcMillis ? this : other;
        }
        return leftMillis <= other.leftMillis || isPending() ? this : other;
    }
}
