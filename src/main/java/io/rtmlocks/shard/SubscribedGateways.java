// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.LockListSync;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.EventKind;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The gateways that have subscribers, by channel and kind of event. A new leader starts without any and learns them from new snapshots. */
final class SubscribedGateways {

    private final Map<ChannelKey, Audience> byChannel = new HashMap<>();
    private final Map<String, Set<ChannelKey>> channelsByGateway = new HashMap<>();
    private long lastRevision;

    private static final class Audience {
        private final Map<EventKind, Set<String>> gatewaysByKind = new EnumMap<>(EventKind.class);

        /** Null until a gateway keeps a copy of the locks. */
        private LockListSync.@Nullable Source source;
    }

    void add(ChannelKey channel, EventKind kind, String gateway) {
        audienceOf(channel)
                .gatewaysByKind
                .computeIfAbsent(kind, key -> new LinkedHashSet<>(2))
                .add(gateway);
        channelsByGateway.computeIfAbsent(gateway, key -> new HashSet<>()).add(channel);
    }

    private Audience audienceOf(ChannelKey channel) {
        return byChannel.computeIfAbsent(channel, key -> new Audience());
    }

    /** The gateway gets this snapshot, and from now on the events of the kinds in it. */
    void add(Effect.SubscriptionStarted snapshot, String gateway) {
        if (snapshot.locks() != null) {
            add(snapshot.channel(), EventKind.LOCK, gateway);
        }
        if (snapshot.storage() != null) {
            add(snapshot.channel(), EventKind.STORAGE, gateway);
        }
        if (snapshot.queues() != null) {
            add(snapshot.channel(), EventKind.QUEUE, gateway);
        }
    }

    /** @return the answer to a read, without the locks that the gateway's copy has */
    Effect.ChannelRead reduce(Effect.ChannelRead answer) {
        if (!answer.read().keepsCopy() || answer.snapshot().locks() == null) {
            return answer;
        }
        Audience audience = audienceOf(answer.snapshot().channel());
        if (audience.source == null) {
            audience.source = new LockListSync.Source();
        }
        return audience.source.reduce(answer, ++lastRevision);
    }

    /** The gateway has no subscriber of the channel any more. */
    void remove(ChannelKey channel, String gateway) {
        Set<ChannelKey> channels = channelsByGateway.get(gateway);
        if (channels != null && channels.remove(channel)) {
            leave(channel, gateway);
        }
    }

    /** Removes the gateway from all channels. */
    void remove(String gateway) {
        Set<ChannelKey> channels = channelsByGateway.remove(gateway);
        if (channels != null) {
            channels.forEach(channel -> leave(channel, gateway));
        }
    }

    /** Removes all other gateways. */
    void retainGateways(Predicate<String> isRetained) {
        List.copyOf(channelsByGateway.keySet()).stream()
                .filter(isRetained.negate())
                .forEach(this::remove);
    }

    private void leave(ChannelKey channel, String gateway) {
        Map<EventKind, Set<String>> gatewaysByKind = audienceOf(channel).gatewaysByKind;
        gatewaysByKind.values().removeIf(gateways -> gateways.remove(gateway) && gateways.isEmpty());
        if (gatewaysByKind.isEmpty()) {
            byChannel.remove(channel);
        }
    }

    Set<String> gatewaysOf(ChannelKey channel, EventKind kind) {
        Audience audience = byChannel.get(channel);
        return audience == null ? Set.of() : audience.gatewaysByKind.getOrDefault(kind, Set.of());
    }
}
