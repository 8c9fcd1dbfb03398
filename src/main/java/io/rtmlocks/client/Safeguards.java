// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes misspellings of the optional fields that safeguard data, such as {@code fencingToken}. Without them, a request would
 * overwrite, remove or lose more than the caller intends.
 */
final class Safeguards {
    private static final int TYPOS_MAX = 2;

    private static final Pattern WORD_BOUNDARY = Pattern.compile("[^A-Za-z]+|(?<=[a-z])(?=[A-Z])");

    private static final Set<String> WRITE_SAFEGUARDS =
            Set.of("channelType", "data", "lockName", "fencingToken", "ticket", "majorRevision", "revision");

    private static final Map<String, Set<String>> BY_OPERATION = Map.of(
            "setChannelMetadata",
            WRITE_SAFEGUARDS,
            "updateChannelMetadata",
            WRITE_SAFEGUARDS,
            "removeChannelMetadata",
            WRITE_SAFEGUARDS,
            "commitLock",
            Set.of("lockName", "storage", "fencingToken", "majorRevision", "revision"),
            "revokeLock",
            Set.of("channelType", "owner", "fencingToken"),
            "removeLock",
            Set.of("channelType", "onlyIfFree", "fencingToken"),
            "setLock",
            Set.of("moderated"),
            "dropWaiter",
            Set.of("channelType", "userId"));

    /**
     * For each safeguard, the words in an unknown field name that suggest that the caller meant this safeguard. The list for
     * {@code revision} includes the words of other safeguards, because a storage item supports no other safeguard.
     */
    private static final Map<String, List<String>> WORDS = Map.of(
            "lockName", List.of("lock", "locks", "guard", "grant"),
            "fencingToken", List.of("fencing", "fence", "token"),
            "ticket", List.of("ticket"),
            "majorRevision", List.of("major", "revision", "rev", "expected", "match"),
            "revision", List.of("revision", "rev", "version", "lock", "fencing", "ticket"),
            "storage", List.of("data", "metadata", "items", "values"),
            "owner", List.of("owner", "user", "holder"),
            "onlyIfFree", List.of("free"),
            "moderated", List.of("moderated", "moderator", "moderation"),
            "userId", List.of("user", "waiter", "owner"));

    private Safeguards() {}

    static boolean isSafeguard(String operation, String field) {
        return BY_OPERATION.getOrDefault(operation, Set.of()).contains(field);
    }

    /** Whether an unknown field, or a field nested in its value, looks like a misspelling of the safeguard. */
    static boolean resembles(String safeguard, String name, Object value) {
        return isWithinEdits(TYPOS_MAX, lowerCase(safeguard), lowerCase(name))
                || WORD_BOUNDARY
                        .splitAsStream(name)
                        .map(Safeguards::lowerCase)
                        .anyMatch(WORDS.getOrDefault(safeguard, List.of())::contains)
                || (value instanceof Map<?, ?> object
                        && object.entrySet().stream()
                                .anyMatch(member ->
                                        resembles(safeguard, member.getKey().toString(), member.getValue())));
    }

    /** Whether the edit distance between the two strings is at most {@code edits}. */
    private static boolean isWithinEdits(int edits, String one, String other) {
        if (edits < 0 || one.isEmpty() || other.isEmpty()) {
            return one.length() + other.length() <= edits;
        }
        if (one.charAt(0) == other.charAt(0)) {
            return isWithinEdits(edits, one.substring(1), other.substring(1));
        }
        return isWithinEdits(edits - 1, one.substring(1), other)
                || isWithinEdits(edits - 1, one, other.substring(1))
                || isWithinEdits(edits - 1, one.substring(1), other.substring(1));
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
