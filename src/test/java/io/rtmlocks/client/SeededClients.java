// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.random.RandomGenerator;

/** Clients whose pauses follow a seed, for simulations in other packages. */
public final class SeededClients {
    private SeededClients() {}

    public static LocksClient open(ClientBuilder builder, EventLoop loop, Transport transport, RandomGenerator random) {
        return builder.open(loop, transport, random);
    }
}
