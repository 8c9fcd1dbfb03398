// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.web.DemoNodes;
import io.rtmlocks.shard.storage.StorageException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

/** Starts real nodes in the process of a test. */
public final class TestNodes {
    private TestNodes() {}

    /** Starts a node in a {@link Vertx} of its own. Its demo page lists no nodes. */
    public static Future<Node> start(VertxOptions options, Config config) {
        return Node.start(options, config, DemoNodes.NONE);
    }

    /** Starts a single node in the test's {@link Vertx}, which the test closes, also after a failure. */
    public static Future<Node> start(Vertx vertx, Config config) {
        try {
            return Node.startAlone(vertx, config, Node.openData(config));
        } catch (StorageException e) {
            return Future.failedFuture(e);
        }
    }
}
