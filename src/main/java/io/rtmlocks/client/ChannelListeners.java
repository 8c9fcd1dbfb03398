// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The channels whose events this client wants. The service has one subscription for each, which ends with the connection, so each login
 * renews it. Confined to the event loop, except {@link #subscribe}.
 */
final class ChannelListeners {
    /** A listener of one channel. */
    private record Listener(Set<EventKind> kinds, Consumer<Frame> events) {}

    private final SessionLocks locks;
    private final Requests requests;
    private final Map<LockRef, List<Listener>> channels = new LinkedHashMap<>();

    ChannelListeners(SessionLocks locks) {
        this.locks = locks;
        this.requests = locks.requests();
    }

    /** Adds a listener of the user, from any thread. Completes when the service has replied. */
    CompletableFuture<Subscription> subscribe(LockRef channel, Set<EventKind> kinds, Consumer<Frame> events) {
        Scheduler scheduler = locks.scheduler();
        Listener listener =
                new Listener(EnumSet.copyOf(kinds), event -> scheduler.callListener(() -> events.accept(event)));
        Subscription subscription = () -> scheduler.loop().execute(() -> remove(channel, listener));
        return scheduler.submit(() -> add(channel, listener).thenApply(reply -> subscription));
    }

    private CompletableFuture<?> add(LockRef channel, Listener listener) {
        channels.computeIfAbsent(channel, key -> new ArrayList<>()).add(listener);
        return requests.start("subscribe", options(channel)).whenComplete((reply, failure) -> {
            if (failure != null) {
                removeListener(channel, listener);
            }
        });
    }

    private boolean removeListener(LockRef channel, Listener listener) {
        List<Listener> listeners = channels.getOrDefault(channel, new ArrayList<>());
        boolean isRemoved = listeners.remove(listener);
        if (listeners.isEmpty()) {
            channels.remove(channel);
        }
        return isRemoved;
    }

    private void remove(LockRef channel, Listener listener) {
        if (removeListener(channel, listener)) {
            narrow(channel);
        }
    }

    /** Each attempt decides anew, because the client may have got locks and listeners in the channel since the previous one. */
    private void narrow(LockRef channel) {
        // After an unsubscribe the locks of the channel would expire.
        boolean isNeeded =
                channels.containsKey(channel) || !locks.locksIn(channel).isEmpty();
        Requests.Request request = requests.startWithoutRetry(isNeeded ? "subscribe" : "unsubscribe", options(channel));
        var unused = request.whenComplete((reply, failure) -> {
            if (failure instanceof LocksException refusal && refusal.isUndecided()) {
                locks.scheduler().loop().schedule(requests.backoffMillis(refusal), () -> {
                    if (!channels.containsKey(channel)) {
                        narrow(channel);
                    }
                });
            }
        });
    }

    void renewAll() {
        for (LockRef channel : channels.keySet()) {
            Requests.Request request = requests.startWithoutTimeout("subscribe", options(channel));
            var unused = request.exceptionally(failure -> {
                Map<String, Object> ended = channel.channelFields();
                ended.putAll(Map.of("event", "session", "type", "SUBSCRIPTION_ENDED", "reason", failure.getMessage()));
                onEvent(new Frame(ended));
                return new Frame(Map.of());
            });
        }
    }

    private Map<String, Object> options(LockRef channel) {
        Set<EventKind> wanted = EnumSet.noneOf(EventKind.class);
        channels.getOrDefault(channel, List.of()).forEach(listener -> wanted.addAll(listener.kinds));
        Map<String, Object> fields = channel.channelFields();
        for (EventKind kind : EventKind.values()) {
            fields.put(kind.option(), wanted.contains(kind));
        }
        return fields;
    }

    void onEvent(Frame event) {
        LockRef channel = LockRef.of(event).ofChannel();
        boolean isForAll = event.text("event").equals("session");
        for (Listener listener : List.copyOf(channels.getOrDefault(channel, List.of()))) {
            if (isForAll || listener.kinds.contains(EventKind.of(event))) {
                listener.events.accept(event);
            }
        }
    }
}
