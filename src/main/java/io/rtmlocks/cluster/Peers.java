// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that are up, and the cluster that each of them belongs to. Hazelcast admits every node that has the cluster's name and secret,
 * also one of a drill or of the cluster before a restore. Two nodes belong to the same cluster if they have the same
 * {@link ShardBootstrap}s. Pure; confined to one context.
 */
final class Peers {

    private final Member self;
    private final int shardCount;
    private final StatusExchange exchange = new StatusExchange();
    private final Map<Member, Peer> reported = new HashMap<>();
    private List<Member> present = List.of();

    Peers(Member self, int shardCount) {
        this.self = self;
        this.shardCount = shardCount;
    }

    /** @param members the members that are up, the oldest first, including this node */
    void onMembers(List<Member> members) {
        present = members;
        reported.keySet().retainAll(members);
        exchange.onMembers(members);
    }

    StatusExchange exchange() {
        return exchange;
    }

    /** @return whether the report says something new about the cluster of its sender, or about an {@code init} */
    boolean onReport(MemberReport report, MemberReport.Changes changes, long utcMillis) throws BadMessageException {
        Map<Integer, ShardStatus> changed = exchange.onChanges(report.member(), changes);
        if (changed == null || report.member().equals(self)) {
            return false;
        }
        Peer earlier = reported.get(report.member());
        List<ShardStatus> shards =
                new ArrayList<>(earlier == null ? Collections.nCopies(shardCount, ShardStatus.NONE) : earlier.shards());
        IntStream.range(0, shardCount)
                .forEach(shard -> shards.set(shard, changed.getOrDefault(shard, shards.get(shard))));
        Peer peer = Peer.of(report, shards, utcMillis);
        reported.put(peer.member(), peer);
        return earlier == null
                || earlier.bootstraps().size() != peer.bootstraps().size()
                || earlier.isRetired() != peer.isRetired();
    }

    /** Null until a report of the member has arrived. */
    @Nullable
    Peer get(Member member) {
        return reported.get(member);
    }

    /** Those of these members that have reported. */
    List<Peer> of(List<Member> members) {
        return members.stream().map(reported::get).filter(Objects::nonNull).toList();
    }

    /** All other nodes that have reported, the oldest first. */
    List<Peer> all() {
        return of(present);
    }

    /** The nodes with the data of another cluster, unless they have stopped serving for good. */
    List<Peer> foreignTo(Map<Integer, ShardBootstrap> own) {
        return all().stream()
                .filter(peer -> !peer.isEmpty() && !peer.isRetired() && !peer.belongsTo(own))
                .toList();
    }

    /**
     * The members that belong to this node's cluster, or still may: those that are empty, or have not reported. Those with data come first,
     * so that they keep their name if another node has it too.
     *
     * @param own this node's bootstraps; empty while it is empty, and may still join any cluster
     */
    List<Member> candidates(Map<Integer, ShardBootstrap> own) {
        List<Member> excluded = all().stream()
                .filter(peer -> !peer.isEmpty() && (peer.isRetired() || !(own.isEmpty() || peer.belongsTo(own))))
                .map(Peer::member)
                .toList();
        Comparator<Member> withDataFirst =
                Comparator.comparing(member -> member.equals(self) ? own.isEmpty() : !hasData(member));
        return present.stream()
                .filter(member -> !excluded.contains(member))
                .sorted(withDataFirst)
                .toList();
    }

    boolean hasData(Member member) {
        Peer peer = reported.get(member);
        return peer != null && !peer.isEmpty();
    }

    /** The nodes of other clusters without an ID that could elect a leader for any shard. */
    List<Peer> rivalsOf(Map<Integer, ShardBootstrap> own) {
        List<Peer> withoutId = foreignTo(own).stream()
                .filter(peer -> peer.identity().id() == null)
                .toList();
        return withoutId.stream()
                .filter(peer -> hasQuorum(withoutId.stream()
                        .filter(other -> other.belongsTo(peer.bootstraps()))
                        .toList()))
                .toList();
    }

    private boolean hasQuorum(List<Peer> cluster) {
        return IntStream.range(0, shardCount)
                .anyMatch(shard -> cluster.stream()
                        .map(peer -> peer.shards().get(shard).group())
                        .filter(Objects::nonNull)
                        .reduce(ReplicaGroup::latest)
                        .filter(group -> countVoters(cluster, shard, group)
                                > group.voters().size() / 2)
                        .isPresent());
    }

    private static long countVoters(List<Peer> cluster, int shard, ReplicaGroup group) {
        return cluster.stream()
                .filter(peer -> group.voters().contains(peer.name())
                        && peer.shards().get(shard).canVote())
                .count();
    }
}
