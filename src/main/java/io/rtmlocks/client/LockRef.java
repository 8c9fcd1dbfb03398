// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** The names of a lock. With an empty {@code lockName}, the names of a channel. */
record LockRef(String channelType, String channel, String lockName) {
    LockRef {
        Objects.requireNonNull(channel, "channel");
        Objects.requireNonNull(lockName, "lockName");
    }

    static LockRef of(Frame frame) {
        return new LockRef(frame.text("channelType"), frame.text("channel"), frame.text("lockName"));
    }

    LockRef ofChannel() {
        return new LockRef(channelType, channel, "");
    }

    /** A new map, for a request to add its own fields. */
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
