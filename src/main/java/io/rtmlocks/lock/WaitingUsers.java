// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A queue as a {@linkplain Moderation host} sees it: the waits of each user, and the positions of the users who have no seat. The first
 * wait of each such user is marked in the queue, so a position is a count of marks.
 */
final class WaitingUsers {

    private final Lock lock;
    private final Sequence<Waiter> queue;

    /** Each list is in the order of the queue. */
    private final Map<String, List<Waiter>> waitsByUser = new HashMap<>();

    WaitingUsers(Lock lock, Sequence<Waiter> queue) {
        this.lock = lock;
        this.queue = queue;
        queue.forEach(this::onAdded);
    }

    /** @return a copy, in the order of the queue */
    List<Waiter> waitsOf(String userId) {
        return List.copyOf(waitsByUser.getOrDefault(userId, List.of()));
    }

    /** @return the position, counting from 1; 0 if the user has a seat or is not waiting */
    int positionOf(String userId) {
        List<Waiter> waits = waitsByUser.get(userId);
        return waits == null ? 0 : queue.markedIndexOf(waits.getFirst()) + 1;
    }

    int lastPosition() {
        return queue.markedCount();
    }

    String userAt(int position) {
        return queue.getMarked(position - 1).session.userId;
    }

    void onAdded(Waiter waiter) {
        List<Waiter> waits = waitsByUser.computeIfAbsent(waiter.session.userId, _ -> new ArrayList<>(1));
        if (!waits.isEmpty()) {
            queue.setMarked(waits.getFirst(), false);
        }
        int index = -1 - Collections.binarySearch(waits, waiter, Comparator.comparingInt(queue::indexOf));
        waits.add(index, waiter);
        recount(waiter.session.userId);
    }

    void onRemoved(Waiter waiter) {
        waitsByUser.computeIfPresent(waiter.session.userId, (_, waits) -> {
            waits.remove(waiter);
            return waits.isEmpty() ? null : waits;
        });
        recount(waiter.session.userId);
    }

    /** Call this after a change of the user's first wait or seat. */
    void recount(String userId) {
        List<Waiter> waits = waitsByUser.get(userId);
        if (waits != null) {
            queue.setMarked(waits.getFirst(), Moderation.seatOf(userId, lock) == null);
        }
    }
}
