// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The network of a {@link Sandbox}. Each node has its own namespace, with one interface to the other nodes and one to the clients. Packets
 * on each interface can be dropped, in one direction or both.
 */
final class NetworkNamespaces {

    static final int BUS_PORT = 5702;

    private static final int CLUSTER_PORT = 5701;
    private static final int WEB_PORT = 8080;
    private static final int MANAGEMENT_PORT = 9080;

    /** The node whose monotonic clock is far ahead of the others. */
    private static final int NODE_WITH_CLOCK_OFFSET = 1;

    private static final int CLOCK_OFFSET_SECONDS = 1_000_000;

    private final List<NodeAddresses> addresses = new ArrayList<>();
    private final boolean hasTimeNamespaces;

    /** Creates the namespaces and interfaces. */
    NetworkNamespaces(int nodes) throws IOException, InterruptedException {
        hasTimeNamespaces = Programs.succeeds(
                "unshare", "--time", "--monotonic", String.valueOf(CLOCK_OFFSET_SECONDS), "--fork", "true");
        run("ip link add mesh type bridge");
        run("ip link set mesh up");
        run("ip link add web type bridge");
        run("ip addr add 10.77.2.1/24 dev web");
        run("ip link set web up");
        for (int i = 0; i < nodes; i++) {
            run("ip netns add n" + i);
            run("ip -n n" + i + " link set lo up");
            connect("mesh", i, "10.77.1.1" + i);
            connect("web", i, "10.77.2.1" + i);
            addresses.add(new NodeAddresses(
                    "10.77.1.1" + i, CLUSTER_PORT, "10.77.2.1" + i, WEB_PORT, MANAGEMENT_PORT, commandPrefix(i)));
        }
    }

    private static void connect(String bridge, int node, String address) throws IOException, InterruptedException {
        String hostInterface = bridge + node;
        String inNamespace = "ip -n n" + node;
        run("ip link add " + hostInterface + " type veth peer name " + bridge + " netns n" + node);
        run("ip link set " + hostInterface + " master " + bridge);
        run("ip link set " + hostInterface + " up");
        run(inNamespace + " addr add " + address + "/24 dev " + bridge);
        run(inNamespace + " link set " + bridge + " up");
    }

    private List<String> commandPrefix(int node) {
        List<String> prefix = new ArrayList<>(List.of("ip", "netns", "exec", "n" + node));
        if (node == NODE_WITH_CLOCK_OFFSET && hasTimeNamespaces) {
            prefix.addAll(List.of(
                    "unshare",
                    "--time",
                    "--monotonic",
                    String.valueOf(CLOCK_OFFSET_SECONDS),
                    "--fork",
                    "--kill-child"));
        }
        return prefix;
    }

    List<NodeAddresses> addresses() {
        return addresses;
    }

    String describeClocks() {
        return hasTimeNamespaces
                ? "the monotonic clock of n" + NODE_WITH_CLOCK_OFFSET + " is " + CLOCK_OFFSET_SECONDS + " s ahead"
                : "all nodes have the same monotonic clock: time namespaces are not available";
    }

    /** Separates the node from the other nodes, in both directions. */
    void partition(int node) {
        dropOutbound(node);
        dropInbound(node);
    }

    void dropOutbound(int node) {
        addDropRule(node, "OUTPUT -o mesh");
    }

    void dropInbound(int node) {
        addDropRule(node, "INPUT -i mesh");
    }

    /** Drops the packets that the node gets from one other node. */
    void dropInboundFrom(int node, int other) {
        addDropRule(node, "INPUT -i mesh -s " + addresses.get(other).clusterHost());
    }

    /** Drops the large packets that the node gets from one other node, as a link with a wrong MTU does. */
    void dropLargePacketsFrom(int node, int other) {
        addDropRule(node, "INPUT -i mesh -s " + addresses.get(other).clusterHost() + " -m length --length 1401:65535");
    }

    /** The node cannot connect to the others, but they can connect to it, so its messages are lost while theirs arrive. */
    void dropOwnConnections(int node) {
        addDropRule(node, "OUTPUT -o mesh -p tcp --dport " + BUS_PORT);
    }

    /** Separates the node from its clients, in both directions. */
    void partitionFromClients(int node) {
        addDropRule(node, "INPUT -i web");
        addDropRule(node, "OUTPUT -o web");
    }

    void heal(int node) {
        runInNamespace(node, "iptables -w -F");
    }

    private static void addDropRule(int node, String rule) {
        runInNamespace(node, "iptables -w -A " + rule + " -j DROP");
    }

    private static void runInNamespace(int node, String command) {
        try {
            run("ip netns exec n" + node + " " + command);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs a command, whose parts single spaces separate. */
    static void run(String command) throws IOException, InterruptedException {
        Programs.run(command.split(" "));
    }
}
