// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.telemetry.LogEvent;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves members that have the same name by mistake: the oldest member is active, the others are not until it is gone. All nodes agree,
 * because they see the members in the same order. Confined to one context.
 */
final class DuplicateNames {

    private static final Logger LOG = LoggerFactory.getLogger(DuplicateNames.class);

    private final Function<Member, String> addressLookup;
    private Set<Member> loggedDuplicates = Set.of();

    /** @param addressLookup the address of a member, for the log */
    DuplicateNames(Function<Member, String> addressLookup) {
        this.addressLookup = addressLookup;
    }

    /**
     * Logs each duplicate once.
     *
     * @param members the present members, the oldest first
     * @param isKnown whether a member has said which cluster it belongs to. Until then, its name may be no mistake, and is not logged
     * @return the active members, in the same order
     */
    List<Member> activeMembers(List<Member> members, Predicate<Member> isKnown) {
        Map<String, Member> firstByName = new LinkedHashMap<>();
        Set<Member> duplicates = new HashSet<>();
        for (Member each : members) {
            Member first = firstByName.putIfAbsent(each.name(), each);
            if (first != null && isKnown.test(first) && isKnown.test(each)) {
                duplicates.add(each);
                logDuplicate(first, each);
            }
        }
        loggedDuplicates = duplicates;
        return List.copyOf(firstByName.values());
    }

    private void logDuplicate(Member first, Member duplicate) {
        if (!loggedDuplicates.contains(duplicate)) {
            LogEvent.DUPLICATE_NAME
                    .on(LOG)
                    .addKeyValue("node", duplicate.name())
                    .addKeyValue("at", addressLookup.apply(first))
                    .addKeyValue("ignoredAt", addressLookup.apply(duplicate))
                    .log();
        }
    }
}
