// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import java.util.function.Consumer;

/**
 * Holds outgoing messages back until the disk has synced. While the disk hangs, those beyond a limit are dropped, which Raft treats like a
 * loss in the network. Confined to the shard's context.
 */
final class HeldMessages {
    static final int COUNT_MAX = 256;

    private final Consumer<Runnable> whenDurable;
    private int count;

    HeldMessages(Consumer<Runnable> whenDurable) {
        this.whenDurable = whenDurable;
    }

    void add(Runnable send) {
        if (count < COUNT_MAX) {
            count++;
            whenDurable.accept(() -> {
                count--;
                send.run();
            });
        }
    }
}
