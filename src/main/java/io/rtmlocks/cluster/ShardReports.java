// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the other nodes that are up have last reported about one shard. Pure; confined to one context. */
final class ShardReports {

    private final Member self;
    private final Map<Member, ShardStatus> statusByMember = new HashMap<>();
    private List<Member> members = List.of();

    ShardReports(Member self) {
        this.self = self;
    }

    void onMembers(List<Member> currentMembers) {
        members = currentMembers.stream()
                .sorted(Comparator.comparing(Member::name))
                .toList();
        statusByMember.keySet().retainAll(currentMembers);
    }

    void onStatus(Member member, ShardStatus status) {
        if (members.contains(member) && !member.equals(self)) {
            statusByMember.put(member, status);
        }
    }

    /** The nodes that are up, including this one, sorted by name. */
    List<Member> members() {
        return members;
    }

    Map<Member, ShardStatus> byMember() {
        return Collections.unmodifiableMap(statusByMember);
    }

    /** Whether every node that is up has reported. */
    boolean areComplete() {
        return statusByMember.size() == members.size() - 1;
    }

    /** The bootstrap of each node that has one. */
    Stream<ShardBootstrap> bootstraps() {
        return statusByMember.values().stream().map(ShardStatus::bootstrap).filter(Objects::nonNull);
    }

    /** The nodes that run this bootstrap, in a new map. */
    Map<Member, ShardStatus> nodesOf(ShardBootstrap wanted) {
        Map<Member, ShardStatus> nodes = new HashMap<>(statusByMember);
        nodes.values().removeIf(each -> !wanted.equals(each.bootstrap()));
        return nodes;
    }

    Stream<ReplicaGroup> groupsOf(@Nullable ShardBootstrap wanted) {
        return statusByMember.values().stream()
                .filter(each -> Objects.equals(wanted, each.bootstrap()))
                .map(ShardStatus::group)
                .filter(Objects::nonNull);
    }

    /** Whether none of the other nodes leads this bootstrap. */
    boolean isLeaderless(ShardBootstrap wanted) {
        return statusByMember.values().stream().noneMatch(each -> each.term() > 0 && wanted.equals(each.bootstrap()));
    }
}
