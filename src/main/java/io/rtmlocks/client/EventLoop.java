// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.concurrent.Executor;

/**
 * A client's clock, and the single thread on which the client's state changes. Its methods may be called from any thread. Only tests need
 * to supply their own implementation, through {@link ClientBuilder#connect(EventLoop, Transport)}.
 */
public interface EventLoop {
    /** Returns the time in milliseconds on a monotonic clock that keeps running while the machine is suspended. */
    long nowMillis();

    /** Runs the task after all tasks that were submitted earlier. */
    void execute(Runnable task);

    /** Returns the executor for application code, which may block. */
    Executor users();

    /**
     * Runs the task after the given delay.
     *
     * @return an action that cancels the task if it has not run yet
     */
    Runnable schedule(long delayMillis, Runnable task);

    /**
     * Lets idle threads of {@link #users} end. A closing client waits until each thread that holds a lock has released it or ended. If a
     * callback forgot to release its lock, its idle pool thread would otherwise keep the client open.
     */
    default void endIdleUserThreads() {}

    /**
     * Called when the client closes. Lets the loop's thread end as soon as it is idle, and makes later calls of {@link #schedule} do
     * nothing. {@link #execute} must keep working, so that a call to a closed client fails instead of hanging. The default implementation
     * starts a short-lived replacement thread for such late tasks.
     */
    void stop();
}
