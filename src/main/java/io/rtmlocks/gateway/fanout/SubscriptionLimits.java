// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.fanout;

import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.GatewayMeters;
import io.rtmlocks.telemetry.Limit;
import org.jspecify.annotations.Nullable;

/** Limits the subscriptions of a session, and those of a user at this node. */
public record SubscriptionLimits(GatewayLimits limits, GatewayMeters meters) {

    /**
     * Counts a new subscription, if the limits allow it.
     *
     * @param sessionCount how many its session has already
     * @return why it is refused, or null
     */
    @Nullable
    String add(ClientSession session, int sessionCount) {
        if (sessionCount >= limits.subscriptionsPerSession()) {
            meters.limits().requestRefused(Limit.SUBSCRIPTIONS_PER_SESSION, session.userId());
            return "the session has " + sessionCount
                    + " subscriptions, the most that limits.subscriptionsPerSession allows: unsubscribe from a channel first";
        }
        if (!session.account().addSubscription(limits.subscriptionsPerUser())) {
            meters.limits().requestRefused(Limit.SUBSCRIPTIONS_PER_USER, session.userId());
            return "your sessions have " + limits.subscriptionsPerUser()
                    + " subscriptions, the most that limits.subscriptionsPerUser allows: unsubscribe from a channel first";
        }
        return null;
    }
}
