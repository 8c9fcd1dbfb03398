// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;

/** A connection to a server that pushes changes to subscribers. Confined to the event loop. */
interface PushClient {

    /** Creates whatever a room needs before it can change. */
    Future<?> create(String room);

    Future<?> subscribe(String room);

    /** Causes one event for each subscriber of the room. */
    void change(String room);

    /** @param handler gets the number of events in each frame */
    void onEvents(IntConsumer handler);

    void close();

    /** Subscribes as the SDK does. A change acquires or releases the room's lock. */
    final class OfService implements PushClient {

        private static final Pattern GROUP_SIZE = Pattern.compile("\"count\":(\\d+)");

        private final LoadSession session;
        private final Set<String> heldRooms = new HashSet<>();

        OfService(LoadSession session) {
            this.session = session;
        }

        private static String lockRequest(String op, String room) {
            return "\"op\":\"" + op + "\",\"lockName\":\"l\",\"channel\":\"" + room + '"';
        }

        @Override
        public Future<?> create(String room) {
            return session.send(lockRequest("acquireLock", room) + ",\"create\":true")
                    .compose(granted -> session.send(lockRequest("releaseLock", room)));
        }

        @Override
        public Future<?> subscribe(String room) {
            return session.send("\"op\":\"subscribe\",\"compact\":true,\"channel\":\"" + room + '"');
        }

        @Override
        public void change(String room) {
            boolean wasHeld = heldRooms.remove(room);
            if (!wasHeld) {
                heldRooms.add(room);
            }
            session.send(0, lockRequest(wasHeld ? "releaseLock" : "acquireLock", room), reply -> {});
        }

        @Override
        public void onEvents(IntConsumer handler) {
            session.onEvent(text -> {
                if (text.startsWith("{\"event\":\"batch\"")) {
                    handler.accept(GROUP_SIZE
                            .matcher(text)
                            .results()
                            .mapToInt(size -> Integer.parseInt(size.group(1)))
                            .sum());
                } else if (text.startsWith("{\"event\":\"lock\"") && !text.contains("SNAPSHOT")) {
                    handler.accept(1);
                }
            });
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
