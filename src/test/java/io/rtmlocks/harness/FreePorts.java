// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds free ports on this machine. A port stays free until its node listens, so no port is given out twice: each test JVM of a build has
 * a range of its own, and goes through it in order.
 */
public final class FreePorts {

    /** The number of this JVM in its build. A value that is no number fails: all JVMs would share one range. */
    private static final int FORK = Integer.parseInt(System.getProperty("rtm.test.fork", "0"));

    /** The six ranges begin above 10080, which browsers refuse, and end below those that outgoing connections take. */
    private static final int PORT_MIN = 10_100 + 3_700 * (FORK % 6);

    private static final int COUNT = 400;

    /** The distance from {@code cluster.port} to {@code cluster.busPort}, unless a node has a setting for it. */
    public static final int BUS_PORT_OFFSET = 100;

    private static final int DEV_PORT_MIN = PORT_MIN + 2 * COUNT;
    private static final int DEV_CLUSTERS = 80;
    private static final int DEV_NODES_MAX = 10;
    private static final List<Integer> DEV_PORT_OFFSETS = List.of(0, 1_000, 2_000, 2_000 + BUS_PORT_OFFSET);

    private static final AtomicInteger portsTried =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));
    private static final AtomicInteger devClustersTried =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(DEV_CLUSTERS));

    private FreePorts() {}

    public static int one() {
        return some(1).get(0);
    }

    /** @return distinct ports; the bus port of a node with such a {@code cluster.port} is free also */
    public static List<Integer> some(int count) {
        List<Integer> ports = IntStream.generate(FreePorts::next)
                .limit(COUNT)
                .filter(port -> isFree(port) && isFree(port + BUS_PORT_OFFSET))
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw tooFewPorts();
        }
        return ports;
    }

    /** Leaves out every second hundred, for the bus ports. */
    private static int next() {
        int number = portsTried.getAndIncrement() % COUNT;
        return PORT_MIN + number + number / BUS_PORT_OFFSET * BUS_PORT_OFFSET;
    }

    /** @return a value for {@code dev --port}: all ports that the nodes derive from it are free */
    public static int firstForDevNodes(int nodes) {
        return IntStream.generate(
                        () -> DEV_PORT_MIN + devClustersTried.getAndIncrement() % DEV_CLUSTERS * DEV_NODES_MAX)
                .limit(DEV_CLUSTERS)
                .filter(first -> DEV_PORT_OFFSETS.stream()
                        .flatMapToInt(offset -> IntStream.range(first + offset, first + offset + nodes))
                        .allMatch(FreePorts::isFree))
                .findFirst()
                .orElseThrow(FreePorts::tooFewPorts);
    }

    private static IllegalStateException tooFewPorts() {
        return new IllegalStateException("Too few ports from " + PORT_MIN + " up are free. Is another build running?");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
