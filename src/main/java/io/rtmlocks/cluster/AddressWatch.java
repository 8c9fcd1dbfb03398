// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** Keeps a node's {@link NodeAddresses} current while somebody asks for them, without making the caller wait for a name server. */
final class AddressWatch {

    static final long REFRESH_MILLIS = 2_000;

    private final MemberAddresses source;
    private final Executor executor;
    private final LongSupplier clockMillis;
    private final AtomicBoolean isLookingUp = new AtomicBoolean();
    private volatile NodeAddresses latest;
    private volatile long lookedUpMillis;

    /**
     * Blocks for the first lookup.
     *
     * @param executor runs the later ones, which may block too
     */
    AddressWatch(MemberAddresses source, Executor executor, LongSupplier clockMillis) {
        this.source = source;
        this.executor = executor;
        this.clockMillis = clockMillis;
        latest = source.toReport();
        lookedUpMillis = clockMillis.getAsLong();
    }

    NodeAddresses latest() {
        if (clockMillis.getAsLong() - lookedUpMillis >= REFRESH_MILLIS && isLookingUp.compareAndSet(false, true)) {
            executor.execute(this::lookUp);
        }
        return latest;
    }

    private void lookUp() {
        try {
            latest = source.toReport();
        } finally {
            lookedUpMillis = clockMillis.getAsLong();
            isLookingUp.set(false);
        }
    }
}
