// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.EventKind;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The gateways that have subscribers, by channel and kind of event. A new leader starts without any and learns them from new snapshots. */
final class SubscribedGateways {

    private final Map<ChannelKey, Map<EventKind, Set<String>>> gatewaysByChannel = new HashMap<>();

    void add(ChannelKey channel, EventKind kind, String gateway) {
        gatewaysByChannel
                .computeIfAbsent(channel, key -> new EnumMap<>(EventKind.class))
                .computeIfAbsent(kind, key -> new LinkedHashSet<>(2))
                .add(gateway);
    }

    /** The gateway has no subscriber of the channel any more. */
    void remove(ChannelKey channel, String gateway) {
        gatewaysByChannel.computeIfPresent(channel, (key, byKind) -> removeIf(byKind, gateway::equals) ? null : byKind);
    }

    /** Removes all other gateways. */
    void retainGateways(Predicate<String> isRetained) {
        gatewaysByChannel.values().removeIf(byKind -> removeIf(byKind, isRetained.negate()));
    }

    /** @return whether no gateway is left */
    private static boolean removeIf(Map<EventKind, Set<String>> gatewaysByKind, Predicate<String> isRemoved) {
        gatewaysByKind.values().forEach(gateways -> gateways.removeIf(isRemoved));
        return gatewaysByKind.values().stream().allMatch(Set::isEmpty);
    }

    Set<String> gatewaysOf(ChannelKey channel, EventKind kind) {
        return gatewaysByChannel.getOrDefault(channel, Map.of()).getOrDefault(kind, Set.of());
    }
}
