// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts what the sessions of a gateway keep in memory beyond their connections: the whole of a closed session, and the losses that a
 * connected one remembers. Nothing is refused for this memory. Beyond its budget, the gateway forgets the oldest of these early:
 *
 * <ol>
 *   <li>what belongs to users who have more than an eighth of the budget, so that one user cannot displace the others;
 *   <li>what no client would miss, such as a closed session without grants, waits and replies;
 *   <li>the rest.
 * </ol>
 *
 * <p>A forgotten session cannot be resumed, and its locks expire after their ttl. Confined to the gateway's context.
 */
public final class Leftovers {

    /** A user's share is the budget divided by this. The same amount is freed at once, so that the sessions rarely need sorting. */
    private static final int USER_SHARE_DIVISOR = 8;

    /** In the order in which they were last counted. */
    private final Map<ClientSession, Long> bytesBySession = new LinkedHashMap<>();

    private long bytes;

    public long bytes() {
        return bytes;
    }

    void count(ClientSession session) {
        remove(session);
        long sessionBytes = session.leftoverBytes();
        if (sessionBytes > 0) {
            bytesBySession.put(session, sessionBytes);
            bytes += sessionBytes;
        }
    }

    void remove(ClientSession session) {
        Long counted = bytesBySession.remove(session);
        bytes -= counted == null ? 0 : counted;
    }

    /** @return the closed sessions that the caller has to forget, which are no longer counted */
    public List<ClientSession> shedBeyond(long budgetBytes) {
        if (bytes <= budgetBytes) {
            return List.of();
        }
        long shareBytes = budgetBytes / USER_SHARE_DIVISOR;
        Map<String, Long> bytesByUser = new HashMap<>();
        bytesBySession.forEach((session, count) -> bytesByUser.merge(session.userId(), count, Long::sum));
        List<ClientSession> candidates = new ArrayList<>(bytesBySession.keySet());
        candidates.sort(Comparator.comparing(ClientSession::isNeeded));

        List<ClientSession> closed = new ArrayList<>();
        for (long keptPerUser : new long[] {shareBytes, 0}) {
            for (ClientSession session : candidates) {
                Long count = bytesBySession.get(session);
                if (bytes > budgetBytes - shareBytes
                        && count != null
                        && bytesByUser.getOrDefault(session.userId(), 0L) > keptPerUser) {
                    bytesByUser.merge(session.userId(), -count, Long::sum);
                    remove(session);
                    if (session.isConnected()) {
                        session.delivery().forgetSentLosses();
                    } else {
                        closed.add(session);
                    }
                }
            }
        }
        return closed;
    }
}
