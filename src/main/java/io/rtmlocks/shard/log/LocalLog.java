// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.support.time.ShardClock;
import io.rtmlocks.support.time.Slices;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.Failures;

/** The log of a shard with a single replica in memory, for development and tests. It applies each command at once. */
public final class LocalLog implements ShardLog {

    private final Slices timers;
    private final ShardClock clock;
    private final ShardStateMachine stateMachine;
    private long lastIndex;
    private int term;
    private boolean isLeader;
    private boolean isHalted;

    public LocalLog(Slices timers, ShardClock clock, ShardStateMachine stateMachine) {
        this.timers = timers;
        this.clock = clock;
        this.stateMachine = stateMachine;
    }

    @Override
    public void start() {
        lead();
    }

    private void lead() {
        if (!isHalted) {
            isLeader = true;
            stateMachine.onLeader(++term);
        }
    }

    @Override
    public void endTerm() {
        isLeader = false;
        timers.schedule(TERM_PAUSE_MILLIS, this::lead);
    }

    @Override
    public void halt(Throwable failure) {
        stop();
        Failures.endProcess("the only replica of a shard has stopped", failure);
    }

    @Override
    public void stop() {
        isHalted = true;
        isLeader = false;
    }

    @Override
    public boolean isLeader() {
        return isLeader;
    }

    @Override
    public AppendResult read(String gateway, Command command) {
        stateMachine.read(clock.now(), gateway, command);
        return AppendResult.ACCEPTED;
    }

    @Override
    public AppendResult append(String gateway, Command command) {
        if (!isLeader) {
            return AppendResult.NOT_LEADER;
        }
        try {
            stateMachine.apply(++lastIndex, clock.now(), gateway, command);
        } catch (RuntimeException | Error failure) {
            FailureScope.REPLICA.report(failure);
            stateMachine.onLogFailed(failure);
        }
        return AppendResult.ACCEPTED;
    }
}
