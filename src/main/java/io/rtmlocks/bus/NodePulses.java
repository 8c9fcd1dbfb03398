// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A failure detector that distinguishes a busy node from one that is dead, paused or cut off. Every node sends the others a heartbeat,
 * called a {@link Pulse}. Pulses use an otherwise idle thread and their own connection, so no load delays them. Pulses and {@link Probe}s
 * also show which {@link Links} work.
 *
 * <p>Pulses are read by the event loop of the bus, which can be busy itself. Silence is therefore measured on the <i>listening clock</i>,
 * which runs only while that loop keeps reading.
 *
 * <p>A node whose port refuses a connection is <i>gone</i>, and counts as silent at once. But the refusal may come from a firewall or a
 * proxy. If another pulse arrives, the node is therefore no longer gone, and its refusals are ignored for a while. Thread-safe.
 */
public final class NodePulses {

    /** The period of {@link #send}, and of Raft's heartbeats. */
    public static final long PERIOD_MILLIS = 250;

    /** The period of {@link #onListening}. */
    public static final long LISTENING_PERIOD_MILLIS = PERIOD_MILLIS / 2;

    /** The result of {@link #silentMillis} for a node that is gone, or from which no pulse has ever arrived. */
    public static final long NEVER_HEARD = Long.MAX_VALUE;

    /** A node counts as silent when three pulses in a row are missing. */
    static final long SILENT_MILLIS = 3 * PERIOD_MILLIS;

    /** A node that has been silent for this long no longer counts as {@linkplain #isPresent present}. */
    public static final long ABSENT_MILLIS = 5_000;

    /**
     * The most that the listening clock advances between two calls of {@link #onListening}. A longer gap means that this node was too busy
     * to read, which must not count as silence of the other nodes.
     */
    private static final long STEP_MILLIS_MAX = LISTENING_PERIOD_MILLIS + 25;

    /**
     * How long a node's refused connections are ignored after the node was wrongly considered gone. Such false alarms therefore cause at
     * most one leader election in this time.
     */
    static final long DISTRUST_MILLIS = 30_000;

    /** An extra probe is sent to a node after this many bytes of messages. */
    private static final int BYTES_PER_PROBE = 256 * 1024;

    private static final String PREFIX = "pulse.";

    private final EventBus eventBus;
    private final NodeBus bus;
    private final Links links = new Links();
    private final Map<String, Long> heardMillisByNode = new ConcurrentHashMap<>();
    private final Set<String> goneNodes = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> distrustEndsByNode = new ConcurrentHashMap<>();
    private final Map<String, Integer> bytesSinceProbeByNode = new ConcurrentHashMap<>();
    private volatile Step lastStep = new Step(() -> 0, 0, 0);

    /**
     * The number of the latest probe that the event loop has had time to write to the network. Pulses report this number instead of
     * {@code sentProbe}, so that other nodes do not expect a probe that has not left yet.
     */
    private volatile long writtenProbe;

    private long sentProbe;

    /** A reading of the listening clock, with the monotonic time at which it was taken. */
    private record Step(LongSupplier monotonicMillis, long atMillis, long listenedMillis) {

        long listenedMillisAt(long nowMillis) {
            return listenedMillis + Math.min(nowMillis - atMillis, STEP_MILLIS_MAX);
        }

        long listenedMillisNow() {
            return listenedMillisAt(monotonicMillis.getAsLong());
        }
    }

    NodePulses(EventBus eventBus, NodeBus bus) {
        this.eventBus = eventBus;
        this.bus = bus;
    }

    /** The address at which a node receives pulses. */
    public static String addressOf(String node) {
        return PREFIX + node;
    }

    /** Starts to receive pulses. Call it on the event loop of the bus. */
    public Future<Void> open(LongSupplier monotonicMillis) {
        lastStep = new Step(monotonicMillis, monotonicMillis.getAsLong(), 0);
        return bus.receiveAt(addressOf(bus.nodeAddress()));
    }

    /**
     * Advances the listening clock, and sends the probes. Call it from a timer on the bus's event loop: that loop reads its connections
     * between two runs of a timer, so each call proves that the node was listening.
     */
    public void onListening() {
        Step step = lastStep;
        long nowMillis = step.monotonicMillis.getAsLong();
        lastStep = new Step(step.monotonicMillis, nowMillis, step.listenedMillisAt(nowMillis));
        Set<String> live = bus.liveNodes().addresses();
        heardMillisByNode.keySet().retainAll(live);
        distrustEndsByNode.keySet().retainAll(live);
        goneNodes.retainAll(live);
        links.retainAll(live);
        if (writtenProbe < sentProbe) {
            writtenProbe = sentProbe;
        } else {
            sendProbes(++sentProbe);
        }
    }

    private void sendProbes(long number) {
        long nowMillis = lastStep.listenedMillisNow();
        bytesSinceProbeByNode.clear();
        for (String node : bus.liveNodes().addresses()) {
            sendProbe(node, number, links.needsLargeProbes(node, nowMillis) ? Probe.PADDING_BYTES : 0);
        }
    }

    /**
     * Repeats the latest probe within a burst of messages, such as the entries for a replica that catches up. A slow link can need seconds
     * for the messages of one period, and would count as broken meanwhile.
     */
    void onSent(String node, int bytes) {
        if (bytesSinceProbeByNode.merge(node, bytes, Integer::sum) >= BYTES_PER_PROBE) {
            bytesSinceProbeByNode.remove(node);
            sendProbe(node, writtenProbe, 0);
        }
    }

    /** A probe is never relayed, because it tests the direct link. */
    private void sendProbe(String node, long number, int paddingBytes) {
        int version = bus.liveNodes().versionFor(node);
        if (!bus.isLocal(node)) {
            Probe probe = new Probe(bus.nodeAddress(), number, new byte[paddingBytes]);
            Outbox.send(eventBus, node, NodeMessageCodec.encode(List.of(probe), version), () -> onRefused(node));
        }
    }

    /** Sends a pulse to every other node that is up. Call it on a thread that is never busy. */
    public void send() {
        LiveNodes nodes = bus.liveNodes();
        long nowMillis = lastStep.listenedMillisNow();
        for (String node : nodes.addresses()) {
            if (!bus.isLocal(node)) {
                Pulse pulse = new Pulse(bus.nodeAddress(), !links.hears(node, nowMillis), "", writtenProbe);
                send(node, NodeMessageCodec.encode(List.of(pulse), nodes.versionFor(node)));
                if (!links.works(node, nowMillis) || links.relayTo(node, nowMillis) != null) {
                    sendThroughOthers(node, nodes, nowMillis);
                }
            }
        }
    }

    private void sendThroughOthers(String node, LiveNodes nodes, long nowMillis) {
        for (String relay : nodes.addresses()) {
            int version = Math.min(nodes.versionFor(node), nodes.versionFor(relay));
            if (!relay.equals(node) && links.canCarryDetour(relay, nowMillis)) {
                byte[] pulse = NodeMessageCodec.encode(List.of(new Pulse(bus.nodeAddress(), false, relay, 0)), version);
                send(relay, new RelayedBundle(addressOf(node), pulse).encode());
            }
        }
    }

    private void send(String node, byte[] body) {
        Outbox.send(eventBus, addressOf(node), body, () -> onRefused(node));
    }

    void onPulse(Pulse pulse) {
        String node = pulse.node();
        long nowMillis = lastStep.listenedMillisNow();
        links.onPulse(pulse, nowMillis);
        heardMillisByNode.put(node, nowMillis);
        if (goneNodes.remove(node)) {
            distrustEndsByNode.put(node, nowMillis + DISTRUST_MILLIS);
        }
    }

    void onProbe(Probe probe) {
        links.onProbe(probe, lastStep.listenedMillisNow());
    }

    /** Marks a node as gone after it has refused a connection. A node that has never sent a pulse is exempt: it may still be starting. */
    void onRefused(String node) {
        boolean isCredible = heardMillisByNode.containsKey(node)
                && relayTo(node) == null
                && lastStep.listenedMillisNow() >= distrustEndsByNode.getOrDefault(node, 0L);
        if (isCredible && goneNodes.add(node)) {
            bus.deliverNodeGone(node);
        }
    }

    public boolean isGone(String node) {
        return goneNodes.contains(node);
    }

    /** The time on the listening clock since the node's latest pulse, or {@link #NEVER_HEARD}. */
    public long silentMillis(String node) {
        Long heardMillis = heardMillisByNode.get(node);
        return heardMillis == null || isGone(node)
                ? NEVER_HEARD
                : Math.max(0, lastStep.listenedMillisNow() - heardMillis);
    }

    /** Whether the node has sent pulses, and they have stopped. */
    public boolean hasFallenSilent(String node) {
        return !isRunning(node) && heardMillisByNode.containsKey(node);
    }

    /** Whether the node is this one, or its pulses arrive. */
    public boolean isRunning(String node) {
        return bus.isLocal(node) || silentMillis(node) < SILENT_MILLIS;
    }

    /**
     * Whether a pulse of the node has arrived within {@link #ABSENT_MILLIS}. If so, the node stays a member of the cluster even if
     * Hazelcast has dropped it.
     */
    public boolean isPresent(String node) {
        return silentMillis(node) < ABSENT_MILLIS;
    }

    /** The relay for messages to the given node, or null if they go directly. */
    @Nullable
    String relayTo(String node) {
        return links.relayTo(node, lastStep.listenedMillisNow());
    }

    boolean canForwardTo(String node) {
        return links.canCarryDetour(node, lastStep.listenedMillisNow());
    }

    /** Whether the node is this one, or messages get through in both directions, if only through a third node. */
    public boolean isReachable(String node) {
        return bus.isLocal(node) || links.works(node, lastStep.listenedMillisNow()) || relayTo(node) != null;
    }

    /** Whether the node runs, but says that it cannot hear this one, and there is no other route to it. */
    public boolean isDeaf(String node) {
        return links.hears(node, lastStep.listenedMillisNow()) && !isReachable(node);
    }

    /** Whether the node's pulses arrive, but messages fail in at least one direction, and there is no other route to it. */
    public boolean hasOnlyPulses(String node) {
        return links.hasPulse(node, lastStep.listenedMillisNow()) && !isReachable(node);
    }

    /** Whether the node can be reached only through a third one. */
    public boolean needsRelay(String node) {
        return relayTo(node) != null && !links.works(node, lastStep.listenedMillisNow());
    }
}
