// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Sends requests as fast as the service takes them. It does nothing until the service refuses a request for its rate. From then on requests
 * wait here in their order, and leave one by one: a refusal lengthens the pause between them, each reply shortens it a little.
 *
 * <p>A request that keeps or frees a lock does not wait behind that backlog. If the service refuses one all the same, such requests get
 * every other turn, so that a program that renews without a pause neither floods the service nor starves its other calls.
 *
 * <p>When the backlog lasts, it logs a warning, because the program would only get slower. Confined to the event loop.
 */
final class RequestPace {
    private static final System.Logger LOG = System.getLogger(LocksClient.class.getName());

    /** The pace of the default limit of {@code acquireLock}. */
    private static final double FIRST_PAUSE_MILLIS = 100;

    private static final double PAUSE_MILLIS_MAX = 1_000;
    private static final double PAUSE_MILLIS_MIN = 1;
    private static final double LONGER = 1.25;
    private static final double SHORTER = 0.98;

    /** After so long without requests, the service takes several at once again. */
    private static final long REST_MILLIS = 1_000;

    private static final long WARNING_AFTER_MILLIS = 10_000;
    private static final long WARNING_PERIOD_MILLIS = 60_000;

    private final EventLoop loop;
    private final String limit;
    private final Predicate<Requests.Request> send;
    private final TreeMap<Long, Requests.Request> waiting = new TreeMap<>();
    private final TreeMap<Long, Requests.Request> urgent = new TreeMap<>();
    private long urgentPacedUntilMillis = Long.MIN_VALUE;
    private boolean wasUrgent;
    private boolean isActive;
    private double pauseMillis = FIRST_PAUSE_MILLIS;
    private long latestSendMillis;
    private long latestRefusalMillis;
    private long warnMillis;

    /**
     * @param limit the setting of the service that limits these requests
     * @param send sends a request now, and returns false if it need not or cannot be sent any more
     */
    RequestPace(EventLoop loop, String limit, Predicate<Requests.Request> send) {
        this.loop = loop;
        this.limit = limit;
        this.send = send;
    }

    /** Whether the request has to wait. It is sent when it has its turn. */
    boolean holdsBack(Requests.Request request) {
        boolean waits = isActive
                && switch (request.purpose()) {
                    case WORK -> true;
                    case KEEPS_LOCK -> !urgent.isEmpty() || loop.nowMillis() < urgentPacedUntilMillis;
                    case FREES_LOCK -> false;
                };
        if (waits) {
            enqueue(request);
        }
        return waits;
    }

    private void enqueue(Requests.Request request) {
        if (request.purpose() == Requests.Purpose.WORK) {
            waiting.put(request.id(), request);
        } else {
            urgent.put(request.id(), request);
        }
    }

    /** The service refuses the request for its rate. */
    void onRefused(Requests.Request request) {
        enqueue(request);
        long now = loop.nowMillis();
        if (request.purpose() != Requests.Purpose.WORK) {
            urgentPacedUntilMillis = now + REST_MILLIS;
        }
        if (!isActive) {
            isActive = true;
            warnMillis = now + WARNING_AFTER_MILLIS;
            latestRefusalMillis = now;
            loop.schedule((long) pauseMillis, this::sendNext);
        } else if (now - latestRefusalMillis >= pauseMillis) {
            // Requests that left together are refused together.
            latestRefusalMillis = now;
            pauseMillis = Math.min(PAUSE_MILLIS_MAX, pauseMillis * LONGER);
        }
    }

    void onReply() {
        pauseMillis = isActive ? Math.max(PAUSE_MILLIS_MIN, pauseMillis * SHORTER) : pauseMillis;
    }

    private void sendNext() {
        boolean isSent = false;
        while (!isSent && !(waiting.isEmpty() && urgent.isEmpty())) {
            wasUrgent = !urgent.isEmpty() && (!wasUrgent || waiting.isEmpty());
            isSent = send.test((wasUrgent ? urgent : waiting).pollFirstEntry().getValue());
        }
        long now = loop.nowMillis();
        if (isSent) {
            latestSendMillis = now;
            warnIfLong(now);
            loop.schedule((long) pauseMillis, this::sendNext);
        } else if (now - latestSendMillis < REST_MILLIS) {
            loop.schedule(REST_MILLIS, this::sendNext);
        } else {
            isActive = false;
        }
    }

    private void warnIfLong(long now) {
        if (now >= warnMillis && !waiting.isEmpty()) {
            warnMillis = now + WARNING_PERIOD_MILLIS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} requests are queued because the service accepts about {1} per second from each client:"
                            + " raise {2}, or use more clients",
                    String.valueOf(waiting.size()),
                    String.valueOf(Math.round(PAUSE_MILLIS_MAX / pauseMillis)),
                    limit);
        }
    }
}
