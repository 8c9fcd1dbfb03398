// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.log;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.time.ShardClock;

/**
 * The log of a shard with a single replica in memory. It applies each command at once, and pauses grants while clients may trust those
 * of an earlier process.
 */
public final class LocalLog implements ShardLog {

    private static final int TERM = 1;

    private final ShardClock clock;
    private final ShardStateMachine stateMachine;
    private final EarlierGrants earlierGrants;
    private long lastIndex;

    public LocalLog(ShardClock clock, ShardStateMachine stateMachine, EarlierGrants earlierGrants) {
        this.clock = clock;
        this.stateMachine = stateMachine;
        this.earlierGrants = earlierGrants;
    }

    @Override
    public void start() {
        long trustedMillis = earlierGrants.trustedMillis();
        if (trustedMillis > 0) {
            stateMachine.pauseGrants(trustedMillis);
        }
        stateMachine.onLeader(TERM);
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public AppendResult read(String gateway, Command command) {
        stateMachine.read(clock.now(), gateway, command);
        return AppendResult.ACCEPTED;
    }

    @Override
    public AppendResult append(String gateway, Command command) {
        stateMachine.apply(++lastIndex, clock.now(), gateway, command);
        return AppendResult.ACCEPTED;
    }
}
