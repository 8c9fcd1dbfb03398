// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.wire.ErrorCode;

/** Why a leader does not accept a request. Clients get the name as {@code detail.cause}. */
enum Shortage {
    OVERLOADED(Limit.SHARD_BACKLOG, ErrorCode.UNAVAILABLE, "the service is overloaded: try again after a pause"),
    DISK_FULL(
            Limit.DISK_SPACE, ErrorCode.UNAVAILABLE, "the service's disk is full: try again once space has been freed"),
    STATE_FULL(
            Limit.STATE_BYTES,
            ErrorCode.FAILED,
            "the service has no room for another session (limits.stateBytes): try again later");

    final Limit limit;
    final ErrorCode code;
    final String reason;

    Shortage(Limit limit, ErrorCode code, String reason) {
        this.limit = limit;
        this.code = code;
        this.reason = reason;
    }

    static Shortage of(Effect.NotAccepted effect) {
        return effect.isOverloaded() ? OVERLOADED : effect.isStateFull() ? STATE_FULL : DISK_FULL;
    }
}
