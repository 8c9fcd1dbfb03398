// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.netty.channel.ConnectTimeoutException;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.LogEvent;
import io.vertx.core.Context;
import io.vertx.core.eventbus.EventBus;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the messages for other nodes. All messages for one node in one turn of the event loop are sent in one bundle, which
 * costs as much as one small message.
 *
 * <p>Any context can post. The messages of one context to one node are sent in order.
 */
final class Outbox {

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /**
     * A bundle is sent as soon as it has this many bytes of replica messages. Otherwise the log entries of all shards would go into one
     * array, and arrays of half a megabyte make the garbage collector mark the whole heap every second.
     */
    static final int REPLICA_BYTES_THRESHOLD = 64 * 1024;

    /** The flush waits for this many tasks of the event loop, so that the effects and entries that follow a commit share one bundle. */
    private static final int TASKS_BEFORE_FLUSH = 5;

    private final EventBus bus;
    private final Consumer<String> onRefused;
    private final ObjIntConsumer<String> onSent;
    private final Context context;
    private final ToIntFunction<String> versions;
    private final Function<String, @Nullable String> relays;
    private final Queue<QueuedMessage> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();

    private record QueuedMessage(String receiver, NodeMessage message) {}

    /** The messages for one node. */
    private static final class PendingBundle {
        private final List<NodeMessage> messages = new ArrayList<>();
        private int replicaBytes;
    }

    /**
     * @param context the context that sends
     * @param versions returns the format version in which to encode the messages for a receiver
     * @param relays returns the node that forwards the messages to a receiver, or null if they go directly
     * @param onRefused is given a receiver whose node has refused the connection
     * @param onSent called for each bundle with the address to which it was sent (the receiver or the relay), and its size in bytes
     */
    Outbox(
            EventBus bus,
            Context context,
            ToIntFunction<String> versions,
            Function<String, @Nullable String> relays,
            Consumer<String> onRefused,
            ObjIntConsumer<String> onSent) {
        this.relays = relays;
        this.onRefused = onRefused;
        this.onSent = onSent;
        this.bus = bus;
        this.context = context;
        this.versions = versions;
    }

    void post(String receiver, NodeMessage message) {
        queue.add(new QueuedMessage(receiver, message));
        if (isFlushScheduled.compareAndSet(false, true)) {
            flushAfter(TASKS_BEFORE_FLUSH);
        }
    }

    private void flushAfter(int tasks) {
        try {
            context.runOnContext(_ -> {
                if (tasks > 1) {
                    flushAfter(tasks - 1);
                } else {
                    flush();
                }
            });
        } catch (RejectedExecutionException _) {
            // The node is stopping, and the event loop of the bus has ended before the sender's.
        }
    }

    private void flush() {
        isFlushScheduled.set(false);
        Map<String, PendingBundle> byReceiver = new LinkedHashMap<>();
        for (QueuedMessage next = queue.poll(); next != null; next = queue.poll()) {
            PendingBundle bundle = byReceiver.computeIfAbsent(next.receiver, _ -> new PendingBundle());
            bundle.messages.add(next.message);
            bundle.replicaBytes +=
                    next.message instanceof ReplicaMessage replicaMessage ? replicaMessage.bytes().length : 0;
            if (bundle.replicaBytes >= REPLICA_BYTES_THRESHOLD) {
                byReceiver.remove(next.receiver);
                sendOrSplit(next.receiver, bundle.messages);
            }
        }
        byReceiver.forEach((receiver, bundle) -> sendOrSplit(receiver, bundle.messages));
    }

    /** Sends a bundle. If that throws, it sends the messages one by one, so that only the faulty message is lost. */
    private void sendOrSplit(String receiver, List<NodeMessage> messages) {
        FailureScope.STREAM.run(() -> sendBundle(receiver, messages), _ -> {
            if (messages.size() > 1) {
                messages.forEach(each -> sendOrSplit(receiver, List.of(each)));
            }
        });
    }

    private void sendBundle(String receiver, List<NodeMessage> messages) {
        byte[] body = NodeMessageCodec.encode(messages, versions.applyAsInt(receiver));
        String relay = relays.apply(receiver);
        if (relay == null) {
            send(bus, receiver, body, () -> onRefused.accept(receiver));
        } else {
            send(bus, relay, new RelayedBundle(receiver, body).encode(), () -> onRefused.accept(relay));
        }
        onSent.accept(relay == null ? receiver : relay, body.length);
    }

    /** Catches what Vert.x can throw when a connection ends, so that the messages for other nodes are still sent. */
    static void send(EventBus bus, String receiver, byte[] body, Runnable onRefused) {
        try {
            bus.sender(receiver).write(body).onFailure(failure -> {
                if (failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException)) {
                    onRefused.run();
                }
            });
        } catch (IllegalStateException e) {
            LogEvent.MESSAGE_LOST.log(LOG, "node", receiver, e);
        }
    }
}
