// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Mode;
import java.util.List;

/** A request; {@code list} has the names when it asks for several locks together. */
record ModelWaiter(
        ModelSession session,
        List<ModelLock> locks,
        List<String> list,
        long requestId,
        long sinceUtcMillis,
        long sinceMonotonicMillis,
        boolean withPosition,
        GrantTerms terms,
        String message,
        long takeOverSerial) {

    WaiterKey key() {
        return new WaiterKey(session, requestId);
    }

    boolean isShared() {
        return terms.isShared();
    }

    ModelWaiter withTakeOverSerial(long serial) {
        return new ModelWaiter(
                session,
                locks,
                list,
                requestId,
                sinceUtcMillis,
                sinceMonotonicMillis,
                withPosition,
                terms,
                message,
                serial);
    }

    Mode mode() {
        return isShared() ? Mode.SHARED : Mode.EXCLUSIVE;
    }

    ModelWaiter with(boolean newPosition, long newSinceMonotonicMillis, String newMessage) {
        return new ModelWaiter(
                session,
                locks,
                list,
                requestId,
                sinceUtcMillis,
                newSinceMonotonicMillis,
                newPosition,
                terms,
                newMessage,
                takeOverSerial);
    }

    ModelLock firstLock() {
        return locks.get(0);
    }

    boolean isIn(ChannelKey channel) {
        return firstLock().channel.equals(channel);
    }

    int ttlSeconds() {
        return locks.stream().mapToInt(lock -> lock.ttlSeconds).min().orElseThrow();
    }
}
