// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** Selects locks by the name of their channel and by their own name. It is written {@code CHANNEL/LOCK}. */
public record LockPattern(Glob channel, Glob lock) {

    public static LockPattern allLocksOf(Glob channel) {
        return new LockPattern(channel, Glob.ANY);
    }

    public boolean matches(String channelName, String lockName) {
        return channel.matches(channelName) && lock.matches(lockName);
    }

    @Override
    public String toString() {
        return channel + (lock.equals(Glob.ANY) ? "" : "/" + lock);
    }
}
