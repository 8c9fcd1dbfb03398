// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Reads channels and locks from frames. */
public final class Frames {

    private Frames() {}

    static JsonObject of(String op, ChannelKey channel) {
        return new JsonObject()
                .put("op", op)
                .put("channel", channel.name())
                .put("channelType", channel.type().name());
    }

    static JsonObject of(String op, HeldLocks.LockRef lock) {
        return of(op, lock.channel()).put("lockName", lock.name());
    }

    public static ChannelKey channelOf(JsonObject frame) {
        return new ChannelKey(ChannelType.valueOf(frame.getString("channelType")), frame.getString("channel"));
    }

    static HeldLocks.LockRef lockOf(JsonObject frame) {
        return new HeldLocks.LockRef(channelOf(frame), frame.getString("lockName"));
    }

    /** The lock that the frame names, or all of its list. */
    public static List<HeldLocks.LockRef> locksOf(JsonObject frame) {
        ChannelKey channel = channelOf(frame);
        return frame.getJsonArray("lockNames", JsonArray.of(frame.getString("lockName"))).stream()
                .map(name -> new HeldLocks.LockRef(channel, (String) name))
                .toList();
    }

    /** The objects of a list in the frame; none if the field is absent. */
    public static List<JsonObject> objectsOf(JsonObject frame, String field) {
        return frame.getJsonArray(field, new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    public static HeldLocks.Grant grantOf(JsonObject frame) {
        return new HeldLocks.Grant(lockOf(frame), frame.getLong("fencingToken"));
    }
}
