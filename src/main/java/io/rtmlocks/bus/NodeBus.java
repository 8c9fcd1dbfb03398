// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.GatewayMessage.GatewayEndpoint;
import io.rtmlocks.bus.ShardMessage.ShardEndpoint;
import io.rtmlocks.lock.model.GatewayAddress;
import io.rtmlocks.telemetry.FailureScope;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to nodes by their addresses, and delivers the messages for this node to the endpoints that are registered for them.
 *
 * <p>Messages can be lost. Those from one sender to one receiver arrive in the order in which they were sent, with one exception: a message
 * that is under way when a link breaks or recovers can be overtaken by later ones. Any context can send.
 *
 * <p>The first gateway of a node uses the node's address. Each further gateway has its own address and its own {@link #ofGateway bus}.
 * These buses share the state of the node.
 */
public final class NodeBus {

    private final Vertx vertx;
    private final Context busContext;
    private final Outbox outbox;
    private final String address;

    private final LocalNode node;
    private final FailureDetector failureDetector;
    private volatile @Nullable Registration<GatewayEndpoint> gateway;

    /** What the gateways of this node have in common. */
    private static final class LocalNode {
        private final Map<String, NodeBus> gateways = new ConcurrentHashMap<>();
        private final Map<Integer, Registration<ShardEndpoint>> shards = new ConcurrentHashMap<>();
        private final SharedNodeState shared = new SharedNodeState();
        private volatile @Nullable Registration<Consumer<byte[]>> member;
        private volatile @Nullable Registration<Runnable> replicaWatcher;
        private volatile LiveNodes liveNodes;

        LocalNode(String address) {
            liveNodes = new LiveNodes(Set.of(address), 1);
        }
    }

    /** @param id the node's id on the bus, which is different each time that a node starts */
    public NodeBus(Vertx vertx, String id) {
        this(vertx, vertx.getOrCreateContext(), id);
    }

    /**
     * @param busContext encodes and decodes the messages; in a cluster, this context is on the event loop that handles the connections to
     *     other nodes
     */
    public NodeBus(Vertx vertx, Context busContext, String id) {
        this(vertx, busContext, addressOf(id), null);
        vertx.eventBus().serializableChecker(_ -> false).clusterSerializableChecker(_ -> false);
    }

    /** @param sibling another bus of the same node; null for the first */
    private NodeBus(Vertx vertx, Context busContext, String address, @Nullable NodeBus sibling) {
        this.vertx = vertx;
        this.busContext = busContext;
        this.address = address;
        this.node = sibling == null ? new LocalNode(address) : sibling.node;
        this.failureDetector = sibling == null ? new FailureDetector(vertx.eventBus(), this) : sibling.failureDetector;
        this.outbox = new Outbox(
                vertx.eventBus(),
                busContext,
                receiver -> liveNodes().versionFor(receiver),
                receiver -> failureDetector.relayTo(nodeOf(receiver)),
                receiver -> failureDetector.onRefused(nodeOf(receiver)),
                (receiver, bytes) -> failureDetector.onSent(nodeOf(receiver), bytes));
        node.gateways.put(address, this);
    }

    /**
     * Creates the bus for an additional gateway of this node.
     *
     * @param number numbers the additional gateways, starting at 1
     */
    public NodeBus ofGateway(int number) {
        return new NodeBus(vertx, busContext, GatewayAddress.of(number, address), this);
    }

    public static String addressOf(String id) {
        return GatewayAddress.ofNode(id);
    }

    /** The address of the node that has this gateway. */
    public static String nodeOf(String gateway) {
        return GatewayAddress.nodeOf(gateway);
    }

    /** The address of this gateway. */
    public String address() {
        return address;
    }

    /** The address of this node, which is that of its first gateway. */
    public String nodeAddress() {
        return nodeOf(address);
    }

    public boolean isFirstGateway() {
        return address.equals(nodeAddress());
    }

    /** Whether this gateway belongs to this node. */
    public boolean isLocal(String gateway) {
        return node.gateways.containsKey(gateway);
    }

    /** Starts to receive messages: on the bus's context for the first gateway, and on the caller's context for any other. */
    public Future<Void> open() {
        if (!isFirstGateway()) {
            return receiveAt(address);
        }
        Promise<Void> opened = Promise.promise();
        busContext.runOnContext(_ -> receiveAt(address).onComplete(opened));
        return opened.future();
    }

    /** Receives messages on the current context. Malformed ones are dropped and counted. */
    Future<Void> receiveAt(String receiver) {
        return vertx.eventBus()
                .consumer(
                        receiver,
                        message -> NodeMessageCodec.decodeOrDrop(message).forEach(each -> deliver(each, this)))
                .completion();
    }

    public FailureDetector failureDetector() {
        return failureDetector;
    }

    /** Registers the receiver of this gateway's messages. The bus calls the endpoint on the given context. */
    public void registerGateway(Context context, GatewayEndpoint endpoint) {
        gateway = new Registration<>(context, endpoint);
    }

    /** Registers this node's replica of a shard. The bus calls the endpoint on the given context. */
    public void registerShard(int shard, Context context, ShardEndpoint endpoint) {
        node.shards.put(shard, new Registration<>(context, endpoint));
    }

    /** Registers the receiver of each {@link MemberMessage}. The bus calls the endpoint on the given context. */
    public void registerMember(Context context, Consumer<byte[]> endpoint) {
        node.member = new Registration<>(context, endpoint);
    }

    /** Registers the receiver of {@link #onReplicaChange}. The bus calls it on the given context. */
    public void watchReplicas(Context context, Runnable watcher) {
        node.replicaWatcher = new Registration<>(context, watcher);
    }

    /** Tells this node that the status of one of its replicas has changed. */
    public void onReplicaChange() {
        run(node.replicaWatcher, Runnable::run);
    }

    /** Sends a message; one for this node itself is delivered without the network. */
    public void send(String receiver, NodeMessage message) {
        NodeBus local = node.gateways.get(receiver);
        if (local == null) {
            outbox.post(receiver, message);
        } else {
            deliver(message, local);
        }
    }

    /**
     * Delivers a message. If its receiver throws, the message counts as lost. The exception does not reach the sender, and the other
     * messages that arrived in the same batch are still delivered.
     */
    private static void deliver(NodeMessage message, NodeBus receiver) {
        FailureScope.STREAM.run(() -> receiver.dispatch(message));
    }

    private void dispatch(NodeMessage message) {
        switch (message) {
            case GatewayMessage forGateway -> deliverToGateways(forGateway);
            case ShardMessage forShard -> deliverToShard(forShard);
            case MemberMessage(byte[] bytes) -> run(node.member, endpoint -> endpoint.accept(bytes));
            case NodeHeartbeat heartbeat -> failureDetector.onHeartbeat(heartbeat);
            case Probe probe -> failureDetector.onProbe(probe);
            case RelayedBundle bundle -> forward(bundle);
        }
    }

    /** Announcements go to every gateway of this node, and other messages only to the one that they are addressed to. */
    private void deliverToGateways(GatewayMessage message) {
        Consumer<GatewayEndpoint> call = endpoint -> endpoint.onMessage(message);
        if (message instanceof LeaderAnnouncement || message instanceof NodeUrl) {
            node.gateways.values().forEach(each -> run(each.gateway, call));
        } else {
            run(gateway, call);
        }
    }

    private void deliverToShard(ShardMessage message) {
        Registration<ShardEndpoint> replica = node.shards.get(message.shard());
        if (replica != null) {
            replica.run(endpoint -> endpoint.onMessage(message));
        } else if (message instanceof CommandBatch batch) {
            send(batch.gateway(), batch.refused());
        }
    }

    private static <T> void run(@Nullable Registration<T> registration, Consumer<T> call) {
        if (registration != null) {
            registration.run(call);
        }
    }

    /** Sends a message to every node that is up, this one included. */
    public void broadcast(NodeMessage message) {
        liveNodes().addresses().forEach(each -> send(each, message));
    }

    private void forward(RelayedBundle bundle) {
        String target = nodeOf(bundle.receiver());
        if (failureDetector.canForwardTo(target)) {
            Outbox.send(vertx.eventBus(), bundle.receiver(), bundle.body(), () -> failureDetector.onRefused(target));
            failureDetector.onSent(target, bundle.body().length);
        }
    }

    void deliverNodeGone(String other) {
        node.shards.values().forEach(shard -> shard.runLater(ShardEndpoint::onNodeGone));
        for (NodeBus each : node.gateways.values()) {
            Registration<GatewayEndpoint> registration = each.gateway;
            if (registration != null) {
                registration.runLater(endpoint -> endpoint.onNodeGone(other));
            }
        }
    }

    public SharedNodeState shared() {
        return node.shared;
    }

    public void setLiveNodes(LiveNodes currentNodes) {
        node.liveNodes = currentNodes;
    }

    public LiveNodes liveNodes() {
        return node.liveNodes;
    }

    /**
     * Whether messages get through to a majority of the nodes and back. This changes seconds before {@link #liveNodes} reflects a network
     * fault.
     */
    public boolean reachesQuorum() {
        LiveNodes nodes = liveNodes();
        return nodes.addresses().stream().filter(failureDetector::isReachable).count() >= nodes.quorumSize();
    }

    /** How many received messages were dropped, by all nodes in this process. */
    public long droppedMessages() {
        return NodeMessageCodec.droppedCount();
    }

    /** A registered receiver of messages, and the Vert.x context on which that receiver must be called. */
    private record Registration<T>(Context context, T endpoint) {

        void run(Consumer<T> call) {
            if (context.equals(Vertx.currentContext())) {
                call.accept(endpoint);
            } else {
                runLater(call);
            }
        }

        void runLater(Consumer<T> call) {
            try {
                context.runOnContext(_ -> FailureScope.STREAM.run(() -> call.accept(endpoint)));
            } catch (RejectedExecutionException _) {
                // The node is stopping, and the receiver's event loop has ended before the sender's.
            }
        }
    }
}
