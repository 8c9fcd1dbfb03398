// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.fanout.FanOutLimits;
import io.rtmlocks.lock.model.Times;
import java.util.List;

/**
 * The settings of a node's gateways. Their limits apply to all of them together.
 *
 * @param config that of the node
 * @param connectionsMax fewer than {@code limits.connections} if the process may open fewer files
 * @param resumeSecrets the first signs resume tokens, all are accepted; the same on all nodes
 * @param deliveryTimeoutMs after which a request fails that no shard has taken
 * @param replyTimeoutMs after which the outcome of a request that does not wait is unknown
 * @param resumesMax how many logins may be resuming their sessions at a time
 * @param backlogMax the units of work that may be under way before the node counts as overloaded
 * @param fanOut how subscribers share the gateway's time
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

    /** Enough to keep the shards busy, and few enough that each finishes well within its timeout. */
    private static final int RESUMES_MAX = 400;

    /** Some 3,000 plain requests: enough to keep the shards busy, and few enough that others are answered well within their timeout. */
    private static final int BACKLOG_MAX = 6_000;

    /** With the times and limits of the service. */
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
