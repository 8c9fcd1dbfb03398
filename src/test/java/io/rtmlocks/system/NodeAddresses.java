// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The addresses of a node. They stay the same when the node restarts.
 *
 * @param commandPrefix the command that starts the node in its namespace; empty without namespaces
 */
record NodeAddresses(
        String clusterHost,
        int clusterPort,
        String webHost,
        int webPort,
        int managementPort,
        List<String> commandPrefix) {

    private static final String LOOPBACK = "127.0.0.1";

    static List<NodeAddresses> onLoopback(int size) throws IOException {
        List<Integer> ports = FreePorts.some(3 * size);
        return IntStream.range(0, size)
                .mapToObj(i -> new NodeAddresses(
                        LOOPBACK, ports.get(i), LOOPBACK, ports.get(size + i), ports.get(2 * size + i), List.of()))
                .toList();
    }
}
