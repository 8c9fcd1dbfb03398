// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.bus.BlockList;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.UserBlock;
import java.util.List;

/** Sends the gateways the blocked users that are recorded in the leader's table. Confined to the shard's context. */
final class BlockPublisher {

    private final int shard;
    private final LockTable table;
    private final GatewayStreams streams;
    private final NodeBus bus;
    private long publishedDigest;

    BlockPublisher(int shard, LockTable table, GatewayStreams streams, NodeBus bus) {
        this.shard = shard;
        this.table = table;
        this.streams = streams;
        this.bus = bus;
        this.publishedDigest = table.blocks().digest();
    }

    /**
     * Sends a new block to every gateway. An existing block is sent only to a gateway that submits it again, or that announces a session of
     * the blocked user without knowing of the block.
     */
    void onApplied(String gateway, Command command) {
        if (command instanceof Command.UserBlocked blocked) {
            boolean isNew = table.blocks().digest() != publishedDigest;
            publishedDigest = table.blocks().digest();
            (isNew ? streams.gateways() : List.of(gateway)).forEach(each -> send(each, blocked.block()));
        } else if (command instanceof Command.SessionOnline online) {
            UserBlock block = table.blocks().of(online.userId());
            if (block != null && block.stampMillis() > online.blockStampMillis()) {
                send(gateway, block);
            }
        }
    }

    private void send(String gateway, UserBlock block) {
        bus.send(gateway, new BlockList(shard, List.of(block), false));
    }

    void sendAll(String gateway) {
        bus.send(gateway, new BlockList(shard, table.blocks().toList(), true));
    }
}
