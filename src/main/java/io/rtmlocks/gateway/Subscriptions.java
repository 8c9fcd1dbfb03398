// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.gateway.PendingRequests.PendingRequest;
import io.rtmlocks.gateway.socket.TextFrame;
import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.lock.Request;
import io.rtmlocks.wire.FrameWriter;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** The subscriptions of this gateway's sessions. Passes events of the shards on to them. */
final class Subscriptions {

    private final Map<ChannelKey, Set<ChannelSubscription>> byChannel = new HashMap<>();
    private final Map<ClientSession, Map<ChannelKey, ChannelSubscription>> bySession = new HashMap<>();
    private final ConcurrentMap<String, Integer> countByUser;
    private final ShardSender shardSender;
    private final GatewayMeters meters;

    /** @param countByUser the subscriptions of each user at all gateways of this node */
    Subscriptions(ShardSender shardSender, GatewayMeters meters, ConcurrentMap<String, Integer> countByUser) {
        this.countByUser = countByUser;
        this.shardSender = shardSender;
        this.meters = meters;
    }

    int size() {
        return byChannel.values().stream().mapToInt(Set::size).sum();
    }

    /** The number of subscriptions of all sessions of the user at this node. */
    int countOf(String userId) {
        return countByUser.getOrDefault(userId, 0);
    }

    int countOf(ClientSession session) {
        return channelsOf(session).size();
    }

    @Nullable
    ChannelSubscription get(ClientSession session, ChannelKey channel) {
        return channelsOf(session).get(channel);
    }

    private Map<ChannelKey, ChannelSubscription> channelsOf(ClientSession session) {
        return bySession.getOrDefault(session, Map.of());
    }

    /** Adds a subscription, in place of the session's former one to the channel. */
    void add(ChannelSubscription subscription) {
        subscription.previous = replace(subscription);
    }

    private @Nullable ChannelSubscription replace(ChannelSubscription subscription) {
        ChannelKey channel = subscription.request.channel();
        ChannelSubscription previous = bySession
                .computeIfAbsent(subscription.session, key -> new HashMap<>())
                .put(channel, subscription);
        Set<ChannelSubscription> subscribers = byChannel.computeIfAbsent(channel, key -> new LinkedHashSet<>());
        subscribers.add(subscription);
        if (previous != null) {
            subscribers.remove(previous);
        } else {
            countByUser.merge(subscription.session.userId(), 1, Integer::sum);
        }
        return previous;
    }

    void remove(ChannelSubscription subscription) {
        ChannelKey channel = subscription.request.channel();
        Map<ChannelKey, ChannelSubscription> ofSession = bySession.get(subscription.session);
        if (ofSession != null && ofSession.remove(channel, subscription)) {
            countByUser.computeIfPresent(subscription.session.userId(), (user, count) -> count == 1 ? null : count - 1);
            if (ofSession.isEmpty()) {
                bySession.remove(subscription.session);
            }
        }
        Set<ChannelSubscription> subscribers = byChannel.get(channel);
        if (subscribers != null && subscribers.remove(subscription) && subscribers.isEmpty()) {
            byChannel.remove(channel);
            shardSender.announceNoSubscribers(channel);
        }
    }

    /** A request to subscribe or unsubscribe has its reply. Until then, and when it is refused, the former subscription goes on. */
    void onReply(ClientSession session, PendingRequest pending, boolean isRefused) {
        Request request = pending.request();
        if (request.operation() != Operation.SUBSCRIBE && request.operation() != Operation.UNSUBSCRIBE) {
            return;
        }
        ChannelSubscription successor = null;
        ChannelSubscription latest = get(session, request.channel());
        for (ChannelSubscription each = latest; each != null; each = each.previous) {
            if (each.request == request) {
                onSubscribeReply(each, successor, isRefused);
                return;
            }
            if (request instanceof Request.Unsubscribe && each.onUnsubscribeReply(pending.id())) {
                onUnsubscribeReply(each, successor, isRefused);
                return;
            }
            successor = each;
        }
    }

    /** @param successor the subscription that has replaced this one since, or null */
    private void onSubscribeReply(
            ChannelSubscription subscription, @Nullable ChannelSubscription successor, boolean isRefused) {
        ChannelSubscription previous = subscription.previous;
        if (!isRefused) {
            subscription.previous = null;
        } else if (successor != null) {
            successor.previous = previous;
        } else if (previous == null) {
            remove(subscription);
        } else {
            replace(previous);
            previous.markStale();
            renewSnapshot(previous);
        }
    }

    private void onUnsubscribeReply(
            ChannelSubscription subscription, @Nullable ChannelSubscription successor, boolean isRefused) {
        if (isRefused) {
            if (successor == null) {
                renewSnapshot(subscription);
            }
        } else if (successor == null) {
            remove(subscription);
        } else {
            successor.previous = null;
        }
    }

    /** The shard may have applied this request to subscribe or unsubscribe. */
    void onOutcomeUnknown(ClientSession session, PendingRequest pending) {
        ChannelSubscription latest = get(session, pending.request().channel());
        for (ChannelSubscription each = latest; each != null; each = each.previous) {
            if (each.request == pending.request()) {
                each.previous = null;
            }
            each.onUnsubscribeOutcomeUnknown(pending.id());
        }
    }

    /** Ends the subscriptions that these rights do not allow. */
    void endForbidden(ClientSession session, Rights rights) {
        List.copyOf(channelsOf(session).values()).stream()
                .filter(subscription -> !rights.allowsRequest(subscription.request))
                .forEach(this::endForbidden);
    }

    /** The client gets an event for a subscription that it knows, and a failure for a pending request to subscribe. */
    private void endForbidden(ChannelSubscription latest) {
        remove(latest);
        boolean isKnownToClient = false;
        for (ChannelSubscription each = latest; each != null; each = each.previous) {
            PendingRequest pending = each.pendingRequest();
            if (pending == null) {
                isKnownToClient = true;
            } else {
                pending.revokeRight();
            }
        }
        if (isKnownToClient) {
            latest.session.delivery().send(FrameWriter.event(latest::describeEnd));
        }
    }

    /** The session's connection is over, and its subscriptions with it. */
    void removeAll(ClientSession session) {
        List.copyOf(channelsOf(session).values()).forEach(this::remove);
    }

    void onSnapshot(ClientSession session, Effect.SubscriptionStarted snapshot) {
        ChannelSubscription subscription = get(session, snapshot.channel());
        if (subscription != null && subscription.isExpecting(snapshot)) {
            subscription.onSnapshot(snapshot);
            for (String frame : FrameWriter.snapshots(snapshot)) {
                if (get(session, snapshot.channel()) == subscription) {
                    session.delivery().send(frame);
                }
            }
        }
    }

    /** @return the number of clients that get the event */
    int onEvent(Effect.Published event) {
        Set<ChannelSubscription> subscribers = byChannel.get(event.channel());
        if (subscribers == null) {
            shardSender.announceNoSubscribers(event.channel());
            return 0;
        }
        int written = 0;
        try (TextFrame frame = new TextFrame(FrameWriter.event(event))) {
            for (ChannelSubscription subscription : subscribers) {
                switch (subscription.onEvent(event, frame)) {
                    case WRITTEN -> written++;
                    case NEEDS_SNAPSHOT -> renewSnapshot(subscription);
                    case FELL_BEHIND -> meters.fellBehind();
                    case SKIPPED -> {}
                }
            }
        }
        meters.eventsDelivered(event.kind(), written);
        return written;
    }

    /** The client has caught up, and gets new snapshots for the events that it missed. */
    void onWritable(ClientSession session) {
        channelsOf(session).values().forEach(this::renewSnapshot);
    }

    /** The session is online again, and gets new snapshots for the events that it missed. */
    void onBackOnline(ClientSession session) {
        channelsOf(session).values().forEach(ChannelSubscription::onBackOnline);
        onWritable(session);
    }

    /** The session may have missed events of all its channels. */
    void renewSnapshots(ClientSession session) {
        List.copyOf(channelsOf(session).values()).forEach(this::renewAfterLoss);
    }

    /** The session may have missed events of the channels of this shard. */
    void renewSnapshots(ClientSession session, int shard) {
        List.copyOf(channelsOf(session).values()).stream()
                .filter(subscription -> shardSender.shardOf(subscription.request.channel()) == shard)
                .forEach(this::renewAfterLoss);
    }

    /** A pending request to subscribe brings a snapshot anyway, and a session that is offline asks for one when it is back. */
    private void renewAfterLoss(ChannelSubscription subscription) {
        subscription.markStale();
        if (subscription.session.isOnline() && subscription.pendingRequest() == null) {
            renewSnapshot(subscription);
        }
    }

    private void renewSnapshot(ChannelSubscription subscription) {
        if (subscription.startRenewal()) {
            meters.snapshotRenewed();
            shardSender.send(subscription.session, subscription.request, null);
        }
    }
}
