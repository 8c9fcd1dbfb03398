// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.upstream;

import io.rtmlocks.gateway.session.PendingRequests.PendingRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Times out the requests of sessions and of the HTTP API. Confined to the gateway's context.
 *
 * <pre>
 * the request                    | times out                                                           | reported as
 * -------------------------------+---------------------------------------------------------------------+------------
 * was not accepted by any shard  | after the delivery timeout, or as soon as the leader counts as lost | undelivered
 * is a session's waiting acquire | never, once it is delivered                                         |
 * is an HTTP call that may wait  | after its maximum wait plus the reply timeout                       | overdue
 * is any other request           | after the reply timeout                                             | overdue
 * </pre>
 */
public final class RequestTimeouts {

    /** Reports the timeout of one request to its sender. It is called at most once, and never after the reply. */
    public interface Sender {
        /** No shard has accepted the request, so it had no effect. */
        void onUndelivered(ShardStream stream);

        /** The reply has not arrived in time, so the request may or may not have been applied. */
        void onOverdue();
    }

    /**
     * The {@code waitMillis} for a session's acquire that waits for its lock. Once a shard has the request, the gateway never times it out,
     * and it can outlive the client's connection.
     */
    public static final long UNLIMITED_WAIT = -1;

    private final ShardSender shardSender;
    private final long deliveryTimeoutMs;
    private final long replyTimeoutMs;

    /** The requests whose timeout is running, in order of arrival. */
    private final Queue<Tracked> recent = new ArrayDeque<>();

    /** Delivered requests that wait for a lock for a limited time. */
    private final List<Tracked> waits = new ArrayList<>();

    private record Tracked(PendingRequest pending, long receivedMillis, long waitMillis, Sender sender) {}

    public RequestTimeouts(ShardSender shardSender, long deliveryTimeoutMs, long replyTimeoutMs) {
        this.shardSender = shardSender;
        this.deliveryTimeoutMs = deliveryTimeoutMs;
        this.replyTimeoutMs = replyTimeoutMs;
    }

    /**
     * Starts the timeout of a request. Also drops answered requests, so that they do not pile up between two sweeps.
     *
     * @param waitMillis for how long it may wait for a lock
     */
    public void track(PendingRequest pending, long receivedMillis, long waitMillis, Sender sender) {
        while (!recent.isEmpty() && recent.element().pending.hasEnded()) {
            recent.remove();
        }
        recent.add(new Tracked(pending, receivedMillis, waitMillis, sender));
    }

    public int size() {
        return recent.size();
    }

    public boolean isOverdue(long ageMillis, long waitMillis) {
        return waitMillis != UNLIMITED_WAIT && ageMillis >= waitMillis + replyTimeoutMs;
    }

    /** Called periodically. */
    public void sweep(long nowMillis) {
        // Drop all answered requests, even those behind a pending one, because no budget counts their memory any more.
        recent.removeIf(each -> each.pending.hasEnded());
        failUndelivered(nowMillis);
        while (!recent.isEmpty()
                && (recent.element().pending.hasEnded() || isOverdue(nowMillis - recent.element().receivedMillis, 0))) {
            failIfOverdue(recent.remove(), nowMillis);
        }
        waits.forEach(wait -> failIfOverdue(wait, nowMillis));
        waits.removeIf(wait -> wait.pending.hasEnded());
    }

    private void failUndelivered(long nowMillis) {
        boolean isAnyLeaderLost = shardSender.isAnyLeaderLost(nowMillis);
        for (Iterator<Tracked> each = recent.iterator(); each.hasNext(); ) {
            Tracked next = each.next();
            boolean isLate = nowMillis - next.receivedMillis >= deliveryTimeoutMs;
            if (!isLate && !isAnyLeaderLost) {
                return;
            }
            ShardStream stream = shardSender.streamOf(next.pending.request().channel());
            boolean shouldFail = isLate || stream.isLeaderLost(nowMillis);
            if (shouldFail && next.pending.isSurelyNotApplied() && !next.pending.hasEnded()) {
                each.remove();
                next.sender.onUndelivered(stream);
            } else if (isLate && next.waitMillis != 0) {
                each.remove();
                if (next.waitMillis != UNLIMITED_WAIT) {
                    waits.add(next);
                }
            }
        }
    }

    private void failIfOverdue(Tracked tracked, long nowMillis) {
        if (!tracked.pending.hasEnded() && isOverdue(nowMillis - tracked.receivedMillis, tracked.waitMillis)) {
            tracked.sender.onOverdue();
        }
    }
}
