// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.NetClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client that has logged in. It may have one request under way in each of its slots, and knows an answer's slot by its number.
 * A refusal is a failure of the whole window: no workload asks for what is refused.
 */
final class LoadSession {
    /** No power of two: ids that are multiples of one are none that a client would choose, and all meet in few places of a hash table. */
    static final int SLOTS = 61;

    private static final String ID = "{\"id\":";
    private static final String SUCCESS = ",\"errorCode\":0,";
    private static final String HEARTBEAT = "{\"event\":\"heartbeat\",\"n\":";

    final String user;
    private final Consumer<Throwable> onFailure;

    @SuppressWarnings({"unchecked", "rawtypes"})
    private final Consumer<String>[] replyHandlers = new Consumer[SLOTS];

    private LoadSocket socket;
    private Consumer<String> onEvent = event -> {};
    private long requestCount;

    private LoadSession(String user, Consumer<Throwable> onFailure) {
        this.user = user;
        this.onFailure = onFailure;
    }

    static Future<LoadSession> login(NetClient net, Endpoint endpoint, String user, Consumer<Throwable> onFailure) {
        LoadSession session = new LoadSession(user, onFailure);
        return LoadSocket.connect(net, endpoint, session::onText, session::onEnd)
                .compose(socket -> {
                    session.socket = socket;
                    return session.send("\"op\":\"login\",\"withHeld\":true,\"userId\":\"" + user + '"')
                            .map(session);
                });
    }

    private void onEnd(String reason) {
        onFailure.accept(new IllegalStateException(user + ": " + reason));
    }

    private void onText(String text) {
        if (!text.startsWith(ID)) {
            if (text.startsWith(HEARTBEAT)) {
                socket.send("{\"op\":\"heartbeat\",\"n\":"
                        + text.substring(HEARTBEAT.length(), end(text, HEARTBEAT.length())) + '}');
            } else {
                onEvent.accept(text);
            }
            return;
        }
        int end = end(text, ID.length());
        if (!text.startsWith(SUCCESS, end)) {
            onFailure.accept(new IllegalStateException(user + " was refused: " + text));
            return;
        }
        replyHandlers[(int) (Long.parseLong(text, ID.length(), end, 10) % SLOTS)].accept(text);
    }

    private static int end(String text, int from) {
        int index = from;
        while (text.charAt(index) >= '0' && text.charAt(index) <= '9') {
            index++;
        }
        return index;
    }

    /** @param slot has no other request under way */
    void send(int slot, String fields, Consumer<String> onReply) {
        replyHandlers[slot] = onReply;
        socket.send(ID + (++requestCount * SLOTS + slot) + ',' + fields + '}');
    }

    /** For what is asked before the window. Uses the last slot. */
    Future<String> send(String fields) {
        Promise<String> reply = Promise.promise();
        send(SLOTS - 1, fields, reply::tryComplete);
        return reply.future();
    }

    /** Many at once; as many as there are slots but one. */
    Future<?> sendAll(List<String> requests) {
        List<Future<?>> all = new ArrayList<>();
        for (int slot = 0; slot < requests.size(); slot++) {
            Promise<String> reply = Promise.promise();
            send(slot, requests.get(slot), reply::tryComplete);
            all.add(reply.future());
        }
        return Future.all(all);
    }

    void onEvent(Consumer<String> handler) {
        onEvent = handler;
    }

    void close() {
        socket.close();
    }
}
