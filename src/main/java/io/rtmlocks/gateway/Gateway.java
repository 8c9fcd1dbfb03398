// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator;
import io.rtmlocks.budget.Accounts;
import io.rtmlocks.budget.ConnectionMemory;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.fanout.Subscriptions;
import io.rtmlocks.gateway.session.GatewayMeters;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.gateway.socket.ClientRefusalLog;
import io.rtmlocks.gateway.upstream.RequestTimeouts;
import io.rtmlocks.gateway.upstream.ShardCalls;
import io.rtmlocks.gateway.upstream.ShardSender;
import io.rtmlocks.time.TimerWheel;

/**
 * The parts of one gateway. Its handlers work on them: {@link ClientConnection}, {@link Login} and {@link RequestHandler} for the frames of
 * clients, {@link ShardMessageHandler} for the messages of the bus. Confined to the gateway's context.
 */
record Gateway(
        GatewaySettings settings,
        Authenticator authenticator,
        Accounts accounts,
        Admission admission,
        NodeBus bus,
        TimerWheel timers,
        GatewayMeters meters,
        ClientRefusalLog refusalLog,
        SessionRegistry sessions,
        ShardSender shardSender,
        RequestTimeouts timeouts,
        ShardCalls calls,
        Subscriptions subscriptions,
        Presence presence,
        SignOuts signOuts,
        SessionLocator locator,
        LoginQueue logins,
        OwnerRush rush,
        ConnectionMemory memory,
        Heartbeats heartbeats,
        PublicUrls publicUrls) {

    Config config() {
        return settings.config();
    }
}
