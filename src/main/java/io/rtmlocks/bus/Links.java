// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The links of this node to the others, as their pulses show them. A link <i>works</i> if each end hears the other. Both ends of a broken
 * link also send their pulses through third nodes, which forward only over links that work. Such a pulse therefore proves a route back.
 *
 * <pre>
 * route   | input                                              | next route
 * --------+----------------------------------------------------+---------------------------
 * direct  | a relayed pulse, while the link does not work      | through that pulse's relay
 * relayed | no pulse through the relay for the silence timeout | direct
 * relayed | the link has worked for RECOVERY_MILLIS            | direct
 * </pre>
 *
 * <p>Times are on the listening clock of {@link NodePulses}. Thread-safe.
 */
final class Links {

    /** Long enough for the connections that were open during the fault to recover, or to time out. */
    static final long RECOVERY_MILLIS = 5_000;

    private final Map<String, Link> byNode = new HashMap<>();

    private static final class Link {
        private long heardUntilMillis;
        private boolean isUnheard;
        private long workingSinceMillis;
        private @Nullable String relay;
        private long relayUntilMillis;

        boolean hasWorkedFor(long millis, long nowMillis) {
            return nowMillis < heardUntilMillis && !isUnheard && nowMillis - workingSinceMillis >= millis;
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
        } else if (relay == null ? !wasWorking : relay.equals(pulse.relay())) {
            link.relay = pulse.relay();
            link.relayUntilMillis = nowMillis + NodePulses.SILENT_MILLIS;
        }
    }

    synchronized void retainAll(Set<String> nodes) {
        byNode.keySet().retainAll(nodes);
    }

    /** Whether the node's pulses arrive directly. */
    synchronized boolean hears(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && nowMillis < link.heardUntilMillis;
    }

    synchronized boolean works(String node, long nowMillis) {
        Link link = byNode.get(node);
        return link != null && link.hasWorkedFor(0, nowMillis);
    }

    /** After a pause, the links of a node return at slightly different times. The first one must not start a detour for the others. */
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
