// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.node.Node;
import io.vertx.core.eventbus.Message;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends a replica the restart request of a leader. */
final class RestartRequest {

    private final Node node;
    private final String address;
    private final ReplicaMessage message;

    private RestartRequest(Node node, String address, ReplicaMessage message) {
        this.node = node;
        this.address = address;
        this.message = message;
    }

    /** Waits for a message to the replica, which names its current endpoint. */
    static RestartRequest capture(Node node, int shard) {
        CompletableFuture<RestartRequest> restartRequest = new CompletableFuture<>();
        node.vertx().eventBus().addInboundInterceptor(delivery -> {
            Message<?> message = delivery.message();
            if (!restartRequest.isDone()
                    && message.address().equals(node.busAddress())
                    && message.body() instanceof byte[] body) {
                NodeMessages.decode(body).stream()
                        .filter(ReplicaMessage.class::isInstance)
                        .map(ReplicaMessage.class::cast)
                        .filter(each -> each.shard() == shard)
                        .findAny()
                        .ifPresent(each -> restartRequest.complete(replyTo(each, node)));
            }
            delivery.next();
        });
        return restartRequest.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private static RestartRequest replyTo(ReplicaMessage message, Node node) {
        ReplicaEnvelope envelope = Objects.requireNonNull(ReplicaEnvelope.decode(message.bytes()));
        return new RestartRequest(
                node,
                node.busAddress(),
                new ReplicaMessage(
                        message.shard(),
                        new ReplicaEnvelope(envelope.bootstrapId(), envelope.sender(), envelope.receiver(), new byte[0])
                                .encode()));
    }

    void send() {
        node.vertx().eventBus().send(address, NodeMessages.encode(message));
    }
}
