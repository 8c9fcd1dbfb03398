// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the failures of a replica, and ends the process if it has run out of memory. Confined to the shard's context. */
final class ReplicaFailures {

    private static final Logger LOG = LoggerFactory.getLogger(ShardVerticle.class);

    /** The exit code of Java with {@code -XX:+ExitOnOutOfMemoryError}. */
    private static final int OUT_OF_MEMORY_STATUS = 3;

    private final int shard;
    private final ShardMeters meters;
    private final LogThrottle throttle;

    ReplicaFailures(int shard, ShardMeters meters) {
        this.shard = shard;
        this.meters = meters;
        this.throttle = new LogThrottle(meters.nanos());
    }

    /** Logs no more of a request than its operation and channel: the rest may be private. */
    void onCommandFailed(Command command, Throwable failure) {
        meters.onCommandFailed();
        Request request = command instanceof Command.ClientRequest client ? client.request() : null;
        String name = (request == null ? command.getClass() : request.getClass()).getSimpleName();
        if (throttle.shouldLog(name + failure.getClass())) {
            LogEvent.COMMAND_FAILED
                    .on(LOG)
                    .addKeyValue("shard", shard)
                    .addKeyValue("command", name)
                    .addKeyValue(
                            "channel", request == null ? "" : request.channel().name())
                    .setCause(failure)
                    .log();
        }
    }

    /** The replica has stopped. After an {@link OutOfMemoryError} the process exits, so that its supervisor can start a fresh one. */
    void onStopped(Throwable failure) {
        try {
            LogEvent.REPLICA_FAILED
                    .on(LOG)
                    .addKeyValue("shard", shard)
                    .setCause(failure)
                    .log();
        } finally {
            if (failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError) {
                Runtime.getRuntime().halt(OUT_OF_MEMORY_STATUS);
            }
        }
    }
}
