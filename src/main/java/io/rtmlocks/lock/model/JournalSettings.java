// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the {@code Journal} of a shard records, for how long, and for which webhooks. The lists are sorted, so that {@code equals} does not
 * depend on their order.
 *
 * @param channels patterns for the names of the recorded channels, which apply to both channel types
 * @param bytesMax the limit for {@code Journal.bytes}
 * @param isKeepDefault whether {@code keepMillis} is only a default, which does not lower the limit that a journal has
 * @param isBytesDefault the same for {@code bytesMax}
 * @param locks patterns for further locks that are recorded
 */
public record JournalSettings(
        List<Glob> channels,
        long keepMillis,
        long bytesMax,
        List<Webhook> webhooks,
        @Since(22) boolean isKeepDefault,
        @Since(22) boolean isBytesDefault,
        @Since(22) List<LockPattern> locks) {

    public JournalSettings(List<Glob> channels, long keepMillis, long bytesMax, List<Webhook> webhooks) {
        this(channels, keepMillis, bytesMax, webhooks, false, false, List.of());
    }

    public JournalSettings {
        channels = sorted(channels);
        locks = sortedLocks(locks);
        webhooks = webhooks.stream().sorted(Comparator.comparing(Webhook::name)).toList();
    }

    /** Which entries a webhook gets. Its URL and its secrets are not replicated. */
    public record Webhook(
            String name,
            List<Glob> channels,
            boolean withStarts,
            boolean withEnds,
            @Since(22) List<LockPattern> locks) {

        public Webhook(String name, List<Glob> channels, boolean withStarts, boolean withEnds) {
            this(name, channels, withStarts, withEnds, List.of());
        }

        public Webhook {
            channels = sorted(channels);
            locks = sortedLocks(locks);
        }

        /** A webhook that is not configured, and only keeps its backlog. */
        public static Webhook paused(String name) {
            return new Webhook(name, List.of(), false, false);
        }

        public boolean isPaused() {
            return channels.isEmpty() && locks.isEmpty();
        }

        public boolean wants(Hold hold) {
            return (hold.end() == null ? withStarts : withEnds)
                    && matches(channels, locks, hold.channel(), hold.lockName());
        }

        private Webhook union(Webhook other) {
            return new Webhook(
                    name,
                    concat(channels, other.channels),
                    withStarts || other.withStarts,
                    withEnds || other.withEnds,
                    concat(locks, other.locks));
        }
    }

    /**
     * Merges two sets of settings, so that the result records, keeps and delivers everything that either one would. The merged settings
     * apply while nodes are configured differently, so that a change of leader loses no entries.
     *
     * @return null if both are null
     */
    public static @Nullable JournalSettings union(@Nullable JournalSettings one, @Nullable JournalSettings other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        Map<String, Webhook> webhooks = new HashMap<>();
        concat(one.webhooks, other.webhooks).forEach(webhook -> webhooks.merge(webhook.name, webhook, Webhook::union));
        return new JournalSettings(
                concat(one.channels, other.channels),
                Math.max(one.keepMillis, other.keepMillis),
                Math.max(one.bytesMax, other.bytesMax),
                List.copyOf(webhooks.values()),
                one.isKeepDefault || other.isKeepDefault,
                one.isBytesDefault || other.isBytesDefault,
                concat(one.locks, other.locks));
    }

    /** The same settings, with limits that count as chosen. */
    public JournalSettings withFixedLimits() {
        return new JournalSettings(channels, keepMillis, bytesMax, webhooks, false, false, locks);
    }

    /** The same settings without the patterns for single locks. A webhook that has no other patterns is paused. */
    JournalSettings withoutLockPatterns() {
        List<Webhook> forChannels = webhooks.stream()
                .map(each -> new Webhook(each.name, each.channels, each.withStarts, each.withEnds))
                .toList();
        return new JournalSettings(
                channels, keepMillis, bytesMax, forChannels, isKeepDefault, isBytesDefault, List.of());
    }

    /** The same limits, without anything to record. */
    public JournalSettings switchedOff() {
        return new JournalSettings(List.of(), keepMillis, bytesMax, List.of());
    }

    /**
     * The settings that apply when these follow {@code former}.
     *
     * @param paused further webhooks, whose names these settings do not have
     */
    public JournalSettings after(JournalSettings former, List<Webhook> paused) {
        return new JournalSettings(
                channels,
                isKeepDefault ? Math.max(keepMillis, former.keepMillis) : keepMillis,
                isBytesDefault ? Math.max(bytesMax, former.bytesMax) : bytesMax,
                concat(webhooks, paused),
                false,
                false,
                locks);
    }

    public boolean hasWebhook(String name) {
        return webhooks.stream().anyMatch(webhook -> webhook.name.equals(name));
    }

    public boolean covers(ChannelKey channel, String lockName) {
        return matches(channels, locks, channel, lockName);
    }

    /** Everything that is recorded. */
    public List<LockPattern> patterns() {
        return concat(channels.stream().map(LockPattern::allLocksOf).toList(), locks);
    }

    private static boolean matches(List<Glob> channels, List<LockPattern> locks, ChannelKey channel, String lockName) {
        for (LockPattern pattern : locks) {
            if (pattern.matches(channel.name(), lockName)) {
                return true;
            }
        }
        for (Glob pattern : channels) {
            if (pattern.matches(channel.name())) {
                return true;
            }
        }
        return false;
    }

    private static List<Glob> sorted(List<Glob> patterns) {
        return patterns.stream()
                .distinct()
                .sorted(Comparator.comparing(Glob::pattern))
                .toList();
    }

    private static List<LockPattern> sortedLocks(List<LockPattern> patterns) {
        return patterns.stream()
                .distinct()
                .sorted(Comparator.comparing(LockPattern::toString))
                .toList();
    }

    private static <T> List<T> concat(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }
}
