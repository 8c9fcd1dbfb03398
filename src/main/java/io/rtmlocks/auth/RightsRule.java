// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.LockPattern;
import io.rtmlocks.wire.LockPath;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One rule of a token: the rights that it grants on the matching locks of the matching channels. */
record RightsRule(Glob channelPattern, Glob lockPattern, List<Right> rights) {

    RightsRule {
        // Share one instance of the common pattern "*" to save memory. Otherwise each decoded rule would have a copy.
        lockPattern = lockPattern.equals(Glob.ANY) ? Glob.ANY : lockPattern;
    }

    /**
     * Parses {@code PATTERN=OPS}. The rule is split at its last {@code =}, because only the pattern can contain that character.
     *
     * @throws IllegalArgumentException that says what is wrong with the rule
     */
    static RightsRule parse(String rule) {
        int equals = rule.lastIndexOf('=');
        if (equals < 1 || equals == rule.length() - 1) {
            throw new IllegalArgumentException("\"" + rule + "\" is not PATTERN=OPS");
        }
        LockPattern pattern = LockPath.pattern(rule.substring(0, equals));
        return new RightsRule(pattern.channel(), pattern.lock(), rights(rule.substring(equals + 1)));
    }

    boolean allows(Right right, String channelName, String lockName) {
        return (rights.contains(right) || (right == Right.CREATE && rights.contains(Right.SET)))
                && channelPattern.matches(channelName)
                && (right.isChannelWide() ? lockPattern.matchesAll() : lockPattern.matches(lockName));
    }

    /** Whether this is {@code *=*}. */
    boolean allowsEverything() {
        return channelPattern.matchesAll() && lockPattern.matchesAll() && rights.containsAll(Right.OF_SESSIONS);
    }

    RightsRule onAllLocks() {
        return new RightsRule(channelPattern, Glob.ANY, rights);
    }

    private static List<Right> rights(String rightNames) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String rightName : rightNames.split(",", -1)) {
            if (rightName.equals("*")) {
                rights.addAll(Right.OF_SESSIONS);
            } else {
                rights.add(Right.ofTokenName(rightName)
                        .orElseThrow(() -> new IllegalArgumentException("\"" + rightName + "\" is not a known right")));
            }
        }
        return List.copyOf(rights);
    }

    /** The rule in the syntax of a token: {@code PATTERN=OPS}. */
    @Override
    public String toString() {
        return new LockPattern(channelPattern, lockPattern)
                + "="
                + (rights.equals(Right.OF_SESSIONS)
                        ? "*"
                        : rights.stream().map(Right::tokenName).collect(Collectors.joining(",")));
    }
}
