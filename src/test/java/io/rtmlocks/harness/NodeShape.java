// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.VertxOptions;

/** The threads of the nodes in tests, which must not depend on the machine. {@code -Drtm.threads} chooses another number of gateways. */
public final class NodeShape {
    public static final int GATEWAYS = Integer.getInteger("rtm.threads", 3);

    /** The value of the setting {@code http.threads}. */
    public static final String THREADS = String.valueOf(GATEWAYS);

    private static final int EVENT_LOOPS_MIN = 4;

    private NodeShape() {}

    /** For a node in the test's process. */
    public static VertxOptions vertxOptions() {
        return new VertxOptions().setEventLoopPoolSize(Math.max(EVENT_LOOPS_MIN, GATEWAYS));
    }
}
