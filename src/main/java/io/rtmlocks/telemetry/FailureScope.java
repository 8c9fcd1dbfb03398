// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import java.util.function.Consumer;

/**
 * The part of a node that is shut down after an unexpected failure. It is the smallest unit that can be rebuilt, so that nothing continues
 * after a half-done step. An {@link Error} ends the process in every scope, see {@link Failures}. A command that throws in the lock table
 * is skipped instead.
 */
public enum FailureScope {
    /** One session's frame or effect failed. Its client resumes the session, which every shard then confirms again. */
    CONNECTION,
    /** A message between a gateway and a shard, or between nodes, is lost or half handled. The gateway starts a new stream. */
    STREAM,
    /** A leader failed to route effects, or in one of its timers. The shard gets a new leader. */
    TERM,
    /** An entry could not be applied or stored. The shard's group replaces the replica; a single node restarts. */
    REPLICA,
    /** Anything else. A periodic task runs again. */
    TASK;

    /**
     * Runs a step, and reports what it throws.
     *
     * @param end shuts down the affected part after a failure. What it throws goes to the enclosing scope
     */
    public void run(Runnable step, Consumer<Throwable> end) {
        try {
            step.run();
        } catch (RuntimeException | Error failure) {
            Failures.report(this, failure);
            end.accept(failure);
        }
    }

    /** Runs a step, and reports what it throws. For steps that need no cleanup after a failure. */
    public void run(Runnable step) {
        run(step, failure -> {});
    }

    /** Logs and counts a failure. The caller is responsible for shutting down the affected part. Any thread may call this. */
    public void report(Throwable failure) {
        Failures.report(this, failure);
    }
}
