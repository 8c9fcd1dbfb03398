// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Identifies a lock, or a whole channel if {@code lockName} is empty. */
record LockRef(String channelType, String channel, String lockName) {
    LockRef {
        Objects.requireNonNull(channel, "channel");
        Objects.requireNonNull(lockName, "lockName");
    }

    static LockRef of(Frame frame) {
        return new LockRef(frame.text("channelType"), frame.text("channel"), frame.text("lockName"));
    }

    /** The locks that a raw request refers to. The protocol also allows integers as names and as the channel type. */
    static List<LockRef> allOf(Map<String, Object> fields) {
        LockRef channel = channelOf(fields);
        Stream<?> names = fields.get("lockNames") instanceof List<?> list
                ? list.stream()
                : Stream.ofNullable(fields.get("lockName"));
        return names.map(name -> new LockRef(channel.channelType, channel.channel, name.toString()))
                .toList();
    }

    /** The channel that a request names. */
    static LockRef channelOf(Map<String, Object> fields) {
        Object type = fields.get("channelType");
        String channelType = "STREAM".equals(type) || Long.valueOf(2).equals(type) ? "STREAM" : "MESSAGE";
        return new LockRef(channelType, Objects.toString(fields.get("channel"), ""), "");
    }

    LockRef ofChannel() {
        return new LockRef(channelType, channel, "");
    }

    /** Returns a new, mutable map with the request fields that identify the channel. */
    Map<String, Object> channelFields() {
        return new LinkedHashMap<>(Map.of("channelType", channelType, "channel", channel));
    }

    /** As {@link #channelFields}, with the name of the lock. */
    Map<String, Object> fields() {
        Map<String, Object> fields = channelFields();
        fields.put("lockName", lockName);
        return fields;
    }

    /** As {@link #fields}, for a request about one grant. */
    Map<String, Object> grantFields(long fencingToken) {
        Map<String, Object> fields = fields();
        fields.put("fencingToken", fencingToken);
        return fields;
    }

    @Override
    public String toString() {
        return channel + '/' + lockName;
    }
}
