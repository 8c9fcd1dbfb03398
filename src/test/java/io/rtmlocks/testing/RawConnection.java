// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import io.rtmlocks.client.Transport;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A connection to the service in memory that replies to heartbeats, and leaves all else to the test. */
final class RawConnection implements Transport.Listener {
    final List<JsonObject> frames = new ArrayList<>();
    Consumer<JsonObject> onFrame = frames::add;
    int closedWith;

    private Transport.Socket socket;
    private long lastId;

    RawConnection(MemoryGateway gateway) {
        gateway.open(URI.create("ws://in-memory/rtm"), this);
    }

    /** @param fields JSON without the braces, with ' for " */
    void send(String op, String fields) {
        socket.send("{'id': %s, 'op': '%s', %s}".formatted(++lastId, op, fields).replace('\'', '"'));
    }

    /** Sends the request, and returns the last frame after it. */
    JsonObject ask(String op, String fields) {
        send(op, fields);
        return last();
    }

    JsonObject last() {
        return frames.get(frames.size() - 1);
    }

    void close(int code) {
        socket.close(code);
    }

    @Override
    public void onOpen(Transport.Socket opened) {
        socket = opened;
    }

    @Override
    public void onText(String text) {
        JsonObject frame = new JsonObject(text);
        if ("heartbeat".equals(frame.getString("event"))) {
            socket.send(
                    JsonObject.of("op", "heartbeat", "n", frame.getLong("n")).encode());
        }
        onFrame.accept(frame);
    }

    @Override
    public void onClose(int code, String reason) {
        closedWith = code;
    }
}
