// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The initial configuration of the Raft groups of a cluster's shards. It never changes, and all nodes of the cluster have the same.
 *
 * <p>Releases up to 1.4.0 could give single shards a new bootstrap. If they recovered a shard from its last copy, the old id is a prefix of
 * the new one.
 *
 * @param id unique; replicas with different bootstrap ids ignore each other's messages
 * @param initialMembers the nodes with which the cluster began; after a recovery, only the node with the copy
 */
public record ShardBootstrap(String id, List<Member> initialMembers) {
    private static final BinaryCodec<ShardBootstrap> CODEC = BinaryCodecs.of(ShardBootstrap.class);
    private static final char RECOVERED = '+';

    /**
     * The bootstrap of a shard that a starting node finds on its disk.
     *
     * @param isVoter whether the disk also has a voting replica of the shard
     * @param group the latest group that the node knew
     * @param isSuspended whether an earlier release has suspended the replica
     */
    public record StoredBootstrap(ShardBootstrap bootstrap, boolean isVoter, ReplicaGroup group, boolean isSuspended) {

        /** For a shard of which the disk has nothing. */
        public StoredBootstrap(ShardBootstrap bootstrap) {
            this(bootstrap, false, ReplicaGroup.NONE, false);
        }
    }

    public ShardBootstrap {
        initialMembers = List.copyOf(initialMembers);
    }

    /** Whether the cluster began with this node and its present data folder. */
    boolean includes(Member node) {
        return initialMembers.stream()
                .anyMatch(member ->
                        member.name().equals(node.name()) && member.stateId().equals(node.stateId()));
    }

    /** Whether this initial Raft group replaces the other one, because recoveries derived it from that. Each recovery extends the id. */
    public boolean supersedes(ShardBootstrap other) {
        return id.startsWith(other.id + RECOVERED);
    }

    /** Whether the shards were recovered from a single copy. */
    boolean isRecovered() {
        return id.indexOf(RECOVERED) >= 0;
    }

    /** Equal bootstraps have equal encodings. */
    public byte[] encode() {
        return new BinaryWriter().value(this, CODEC).toBytes();
    }

    public static ShardBootstrap decode(byte[] bytes) throws BadMessageException {
        return CODEC.decode(new BinaryReader(bytes));
    }

    /** @return the initial members with a replica of the shard, evenly spread; the first is the preferred leader */
    public List<String> nodesOf(int shard) {
        List<String> nodes = initialMembers.stream().map(Member::name).sorted().toList();
        return IntStream.range(0, Math.min(PlacementPlan.REPLICAS_MAX, nodes.size()))
                .mapToObj(i -> nodes.get((shard + i) % nodes.size()))
                .toList();
    }

    /** @return the initial members with a replica of this shard: the {@link Member#stateId} of each by its name */
    public Map<String, String> initialMembersOf(int shard) {
        List<String> names = nodesOf(shard);
        return initialMembers.stream()
                .filter(each -> names.contains(each.name()))
                .collect(Collectors.toMap(Member::name, Member::stateId));
    }
}
