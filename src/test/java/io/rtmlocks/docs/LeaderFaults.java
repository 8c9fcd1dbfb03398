// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.LeaderAnnouncement;
import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.Node;
import java.util.List;

/**
 * Two failures of a shard from the gateway's view: the leader does not respond, or every replica says that it does not
 * lead.
 */
final class LeaderFaults {

    /** A later term than that of the shards, so that the gateway ignores their announcements. */
    private static final int TERM = 2;

    private static final String SILENT_LEADER = "node.of-which-nothing-is-heard";
    private static final String DEPOSED_LEADER = "node.that-leads-no-more";

    /** A gateway ignores announcements for unknown shards. */
    private static final int SHARDS_MAX = 1_024;

    /** The gateway has received the announcement when it has replied to one more request. */
    private static final int ROUND_TRIPS = 4;

    private LeaderFaults() {}

    /** Drops all commands to the shards from now on. */
    static void makeLeadersUnresponsive(Node node) {
        announceLeader(SILENT_LEADER, node);
    }

    /** Makes every shard report from now on that it does not lead. */
    static void makeLeadersStepDown(Node node) {
        node.vertx()
                .eventBus()
                .<byte[]>consumer(
                        DEPOSED_LEADER,
                        message -> NodeMessages.decode(message.body()).stream()
                                .filter(CommandBatch.class::isInstance)
                                .map(CommandBatch.class::cast)
                                .forEach(batch -> send(
                                        node,
                                        batch.gateway(),
                                        new CommandBatch.Refused(
                                                batch.shard(), batch.stream(), batch.sequenceNumber()))));
        announceLeader(DEPOSED_LEADER, node);
    }

    private static void send(Node node, String address, Object message) {
        node.vertx().eventBus().send(address, NodeMessages.encode(message));
    }

    private static void announceLeader(String leader, Node node) {
        for (int shard = 0; shard < SHARDS_MAX; shard++) {
            send(
                    node,
                    node.busAddress(),
                    new LeaderAnnouncement(shard, "", TERM, leader, List.of(), FormatVersion.CURRENT, 0, false, false));
        }
        for (int i = 0; i < ROUND_TRIPS; i++) {
            Futures.await(node.counts());
        }
    }
}
