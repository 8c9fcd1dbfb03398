// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.fanout.FanOutLimits;
import io.rtmlocks.lock.model.Times;
import java.util.List;

/**
 * The settings of a node's gateways. Their limits apply to all of them together.
 *
 * @param config the node's configuration
 * @param connectionsMax the value of {@code limits.connections}, or less if the limit on open files requires it
 * @param resumeSecrets the secrets for resume tokens, which are the same on all nodes. New tokens are signed with the first secret, and a
 *     token signed with any of them is accepted
 * @param deliveryTimeoutMs the time after which a request fails if no shard has accepted it
 * @param replyTimeoutMs the time after which an unanswered request fails with an unknown outcome, unless it waits for a lock
 * @param resumesMax how many logins may be resuming their sessions at a time
 * @param backlogMax the units of work that may be under way before the node counts as overloaded
 * @param fanOut the thresholds that pace the sending of events to subscribers
 */
public record GatewaySettings(
        Config config,
        int connectionsMax,
        List<String> resumeSecrets,
        int deliveryTimeoutMs,
        int replyTimeoutMs,
        int resumesMax,
        int backlogMax,
        FanOutLimits fanOut) {

    /** Enough concurrent resumes to keep the shards busy, and few enough that each finishes well within its timeout. */
    private static final int RESUMES_MAX = 400;

    /**
     * The limit on unfinished work, in units of cost. It equals about 3,000 plain requests: enough to keep the shards busy, and few enough
     * that a request that queues behind them is answered well within its timeout.
     */
    private static final int BACKLOG_MAX = 6_000;

    /** Creates settings with the standard timeouts and limits. */
    public GatewaySettings(Config config, int connectionsMax, List<String> resumeSecrets) {
        this(
                config,
                connectionsMax,
                resumeSecrets,
                Times.DELIVERY_MILLIS,
                Times.REPLY_MILLIS,
                RESUMES_MAX,
                BACKLOG_MAX,
                FanOutLimits.STANDARD);
    }
}
