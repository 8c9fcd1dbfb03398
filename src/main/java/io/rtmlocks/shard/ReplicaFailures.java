// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the failures of a replica. Confined to the shard's context. */
final class ReplicaFailures {

    private static final Logger LOG = LoggerFactory.getLogger(ShardVerticle.class);

    private final int shard;
    private final ShardMeters meters;
    private final LogThrottle throttle;

    ReplicaFailures(int shard, ShardMeters meters) {
        this.shard = shard;
        this.meters = meters;
        this.throttle = new LogThrottle(meters.nanos());
    }

    /** Logs only the request's operation and channel, because its other fields may be private. */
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

    void onStopped(Throwable failure) {
        Failures.endProcessIfError(failure);
        LogEvent.REPLICA_FAILED
                .on(LOG)
                .addKeyValue("shard", shard)
                .setCause(failure)
                .log();
    }
}
