// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which members are present. The cluster manager admits them, but also drops healthy ones: after a step of the wall clock, or when
 * their link to its oldest member breaks. A dropped member therefore stays for as long as its pulses arrive, unless its node has started
 * again. Pure.
 */
public final class PresentMembers {

    private PresentMembers() {}

    /**
     * @param listed by the cluster manager now, the oldest first
     * @return those, followed by the members that stay
     */
    public static List<Member> next(List<Member> previous, List<Member> listed, Predicate<Member> hasPulse) {
        Stream<Member> staying = previous.stream()
                .filter(each -> listed.stream().map(Member::name).noneMatch(each.name()::equals))
                .filter(hasPulse);
        return Stream.concat(listed.stream(), staying).toList();
    }
}
