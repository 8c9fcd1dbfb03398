// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryCodec;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryReader;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The initial configuration of the Raft groups of one or more shards, usually of all shards of a cluster. All replicas of a shard have the
 * same bootstrap.
 *
 * <p>A shard that has lost most of its disks recovers from the last copy under a new bootstrap. The old id is a prefix of the new one, so
 * every node can tell which of the two is valid, even a node whose disk comes back later.
 *
 * @param id unique; replicas with different bootstrap ids ignore each other's messages
 * @param initialMembers the nodes that were up when the bootstrap was created; after a recovery, only the node with the copy
 */
public record ShardBootstrap(String id, List<Member> initialMembers) {
    static final Comparator<ShardBootstrap> OLDEST_FIRST =
            Comparator.comparingLong(ShardBootstrap::beganUtcMillis).thenComparing(ShardBootstrap::id);

    private static final BinaryCodec<ShardBootstrap> CODEC = BinaryCodecs.of(ShardBootstrap.class);
    private static final char RECOVERED = '+';
    private static final String RESTORED = "restored-";
    private static final char TIME = '@';
    private static final Pattern FIRST_TIME = Pattern.compile("[^+@]*@(\\d{1,18})");

    /**
     * The bootstrap of a shard that a starting node finds on its disk.
     *
     * @param isVoter whether the disk also has a voting replica of the shard
     * @param group the latest group that the node knew
     */
    public record StoredBootstrap(
            ShardBootstrap bootstrap, boolean isVoter, ReplicaGroup group, Suspension suspension) {}

    public ShardBootstrap {
        initialMembers = List.copyOf(initialMembers);
    }

    /** A unique id that includes its creation time. */
    public static String newId(NodeClocks clocks) {
        UUID unique = new UUID(clocks.random().nextLong(), clocks.random().nextLong());
        return unique.toString() + TIME + clocks.utcMillis().getAsLong();
    }

    /**
     * The bootstrap of a restored cluster. Its id records the restore, and so do the ids that recoveries derive from it. Its initial
     * members have never run, so their folders alone identify them.
     */
    public static ShardBootstrap ofRestore(String id, Map<String, String> folderIdsByNode) {
        return new ShardBootstrap(
                RESTORED + id,
                folderIdsByNode.entrySet().stream()
                        .map(each -> new Member(each.getKey(), each.getValue()))
                        .toList());
    }

    /**
     * Whether this bootstrap, which the member runs, goes back to a restore. Releases up to 1.3.0 do not record that in the id, so only a
     * member that still has its restored folder can tell.
     */
    boolean isRestoredOn(Member member) {
        return id.contains(RESTORED)
                || (member.hasFolder() && initialMembers.contains(new Member(member.name(), member.stateId())));
    }

    /** The bootstrap under which the shards recover from this member's copy. */
    ShardBootstrap recoveredBy(Member member, String newId) {
        return new ShardBootstrap(id + RECOVERED + (isRestoredOn(member) ? RESTORED : "") + newId, List.of(member));
    }

    /** Whether this initial Raft group replaces the other one, because recoveries derived it from that. Each recovery extends the id. */
    public boolean supersedes(ShardBootstrap other) {
        return id.startsWith(other.id + RECOVERED);
    }

    /** Whether the two are equal, or one supersedes the other. Otherwise they belong to separate clusters. */
    boolean sharesHistoryWith(ShardBootstrap other) {
        return equals(other) || supersedes(other) || other.supersedes(this);
    }

    /**
     * Whether this bootstrap was first created later than the other one, ignoring recoveries. False if either id lacks a creation time, as
     * after a restore by release 1.1.0.
     */
    boolean beganAfter(ShardBootstrap other) {
        return other.beganUtcMillis() >= 0 && beganUtcMillis() > other.beganUtcMillis();
    }

    /** @return -1 if the id lacks a creation time */
    private long beganUtcMillis() {
        Matcher time = FIRST_TIME.matcher(id);
        return time.lookingAt() ? Long.parseLong(time.group(1)) : -1;
    }

    /** Whether the shards were recovered from this node's copy. */
    public boolean isRecoveredBy(Member node) {
        return isRecovered()
                && initialMembers.stream()
                        .allMatch(member -> member.name().equals(node.name())
                                && member.stateId().equals(node.stateId()));
    }

    /** Whether the shards were recovered from a single copy. */
    boolean isRecovered() {
        return id.indexOf(RECOVERED) >= 0;
    }

    /** The time of the recovery, or 0 if there was none. */
    public long recoveredUtcMillis() {
        return isRecovered() ? Long.parseLong(id.substring(id.lastIndexOf(TIME) + 1)) : 0;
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
