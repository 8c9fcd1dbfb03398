// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's network links to the other nodes. If a link is broken, it chooses a third node, the <i>relay</i>, to forward the
 * messages.
 *
 * <p>Nodes send each other two kinds of heartbeat. A {@link Pulse} is small and has a connection of its own, so it can arrive while
 * messages do not, as with a wrong MTU. A {@link Probe} queues behind the ordinary messages. This node <i>hears</i> another if both kinds
 * arrive from there, and a link <i>works</i> if each end hears the other. A busy node sends no probes, so a probe counts as missing only
 * after a pulse has reported that the probe was sent.
 *
 * <p>Both ends of a broken link also send their pulses through third nodes, which forward only over links that work. A relayed pulse
 * therefore proves that there is a route back through the same relay.
 *
 * <pre>
 * route   | input                                              | next route
 * --------+----------------------------------------------------+---------------------------
 * direct  | a relayed pulse, while the link does not work      | through that pulse's relay
 * relayed | no pulse through the relay for the silence timeout | direct
 * relayed | the link has worked for RECOVERY_MILLIS            | direct
 * </pre>
 *
 * <p>Times are on the listening clock of {@link NodePulses}, which stands still while this node is too busy to read. Thread-safe.
 */
final class Links {

    /** How long a link must work before it is used again. By then, connections from before the fault have recovered or timed out. */
    static final long RECOVERY_MILLIS = 5_000;

    /**
     * A link has stalled if an announced probe is missing and no other probe has arrived for this long. The time is short enough for
     * relaying to begin before a shard's leader is considered lost.
     */
    static final long STALL_MILLIS = 1_000;

    private final Map<String, Link> byNode = new HashMap<>();

    private static final class Link {
        private long heardUntilMillis;
        private boolean isUnheard;
        private long workingSinceMillis;
        private @Nullable String relay;
        private long relayUntilMillis;
        private long announcedProbe;
        private long receivedProbe;
        private long awaitedSinceMillis;

        boolean hasPulse(long nowMillis) {
            return nowMillis < heardUntilMillis;
        }

        boolean isHeard(long nowMillis) {
            boolean isStalled = announcedProbe > receivedProbe && nowMillis - awaitedSinceMillis >= STALL_MILLIS;
            return hasPulse(nowMillis) && !isStalled;
        }

        boolean hasWorkedFor(long millis, long nowMillis) {
            return isHeard(nowMillis) && !isUnheard && nowMillis - workingSinceMillis >= millis;
        }
    }

    synchronized void onPulse(Pulse pulse, long nowMillis) {
        Link link = byNode.computeIfAbsent(pulse.node(), node -> new Link());
        boolean wasWorking = link.hasWorkedFor(0, nowMillis);
        String relay = relayTo(pulse.node(), nowMillis);
        if (pulse.relay().isEmpty()) {
            link.heardUntilMillis = nowMillis + NodePulses.SILENT_MILLIS;
            link.isUnheard = pulse.isReceiverUnheard();
            link.workingSinceMillis = wasWorking ? link.workingSinceMillis : nowMillis;
            link.awaitedSinceMillis = link.announcedProbe > link.receivedProbe ? link.awaitedSinceMillis : nowMillis;
            link.announcedProbe = Math.max(link.announcedProbe, pulse.latestProbe());
        } else if (relay == null ? !wasWorking : relay.equals(pulse.relay())) {
            link.relay = pulse.relay();
            link.relayUntilMillis = nowMillis + NodePulses.SILENT_MILLIS;
        }
    }

    synchronized void onProbe(Probe probe, long nowMillis) {
        Link link = byNode.computeIfAbsent(probe.node(), node -> new Link());
        link.receivedProbe = Math.max(link.receivedProbe, probe.number());
        link.awaitedSinceMillis = nowMillis;
    }

    synchronized void retainAll(Set<String> nodes) {
        byNode.keySet().retainAll(nodes);
    }

    /** Whether the node's pulses arrive directly. */
    synchronized boolean hasPulse(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && link.hasPulse(nowMillis);
    }

    /** Whether the node's pulses and messages arrive directly. */
    synchronized boolean hears(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && link.isHeard(nowMillis);
    }

    /**
     * Whether the probes to this node must be padded. A new or broken link has to carry large packets to count as recovered. Otherwise the
     * next large message would break it again.
     */
    synchronized boolean needsLargeProbes(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && link.hasPulse(nowMillis) && !link.hasWorkedFor(RECOVERY_MILLIS, nowMillis);
    }

    synchronized boolean works(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && link.hasWorkedFor(0, nowMillis);
    }

    /**
     * Whether the link has worked for long enough to relay messages. After a pause, a node's links recover at slightly different times, and
     * the first one must not become a relay for the others.
     */
    synchronized boolean canCarryDetour(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && link.hasWorkedFor(NodePulses.SILENT_MILLIS, nowMillis);
    }

    /** @return null if messages go to the node directly */
    synchronized @Nullable String relayTo(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link == null || nowMillis >= link.relayUntilMillis || link.hasWorkedFor(RECOVERY_MILLIS, nowMillis)
                ? null
                : link.relay;
    }
}
