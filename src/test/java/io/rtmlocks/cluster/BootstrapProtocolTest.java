// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cluster.MemberReport.ShardStatus;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.log.Suspension;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the node {@code a} has left over from an earlier bootstrap, or hears about one, costs it no data. */
class BootstrapProtocolTest {
    private static final BootstrapProtocol.Conditions FIVE_NODES = new BootstrapProtocol.Conditions(true, true, 5);

    /** @param names one letter for each node */
    private static List<Member> members(String names) {
        return Stream.of(names.split(""))
                .map(name -> Member.withFolder(name, "disk", "1"))
                .toList();
    }

    private static ReplicaGroup group(long index, String names) {
        return new ReplicaGroup(index, List.of(names.split("")), List.of());
    }

    private static BootstrapProtocol voterOf(ShardBootstrap bootstrap, ReplicaGroup stored) {
        return new BootstrapProtocol(
                members("a").get(0), 0, new StoredBootstrap(bootstrap, true, stored, Suspension.NONE), () -> "new@9");
    }

    private static void tick(BootstrapProtocol protocol, long nowMillis, ReplicaStatus replica) {
        protocol.onTick(nowMillis, replica, FIVE_NODES, new Census("a", List.of(protocol.groups()), false));
    }

    @Test
    void votersLoadSlowlyAndTheStoredGroupIsWrong_shardDoesNotRecoverFromOneOfThem() {
        ShardBootstrap bootstrap = new ShardBootstrap("first@1", members("abc"));
        ReplicaGroup stale = group(900, "ade");
        BootstrapProtocol protocol = voterOf(bootstrap, stale);
        protocol.onMembers(members("abcde"));
        members("bcde")
                .forEach(each -> protocol.onStatus(
                        each, new ShardStatus(bootstrap, "bc".contains(each.name()), 0, stale, Suspension.NONE)));

        tick(protocol, 0, ReplicaStatus.NONE);
        tick(protocol, 2 * BootstrapProtocol.RECOVERY_MILLIS, ReplicaStatus.NONE);

        assertThat(protocol.bootstrap()).isEqualTo(bootstrap);
    }

    /** A removed voter's copy would otherwise delay a recovery from the last real one. */
    @ParameterizedTest
    @CsvSource({"abc, 3, true", "bcd, 0, true", "bcd, 3, false"})
    void loadingVoter_countsUntilALeaderReportsAGroupWithoutIt(String voters, int term, boolean counts) {
        ShardBootstrap bootstrap = new ShardBootstrap("first@1", members("abc"));
        BootstrapProtocol protocol = voterOf(bootstrap, group(0, "abc"));
        protocol.onMembers(members("ab"));
        protocol.onStatus(
                members("b").get(0), new ShardStatus(bootstrap, true, term, group(40, voters), Suspension.NONE));

        tick(protocol, 0, ReplicaStatus.NONE);

        assertThat(protocol.status().isVoter()).isEqualTo(counts);
    }

    /** An empty replica reports the initial group. If that made its node wait, the node could not move its other shards. */
    @Test
    void firstVoterHasHandedTheShardToAnotherOnlyVoter_itsNodeMayStillChangeGroups() {
        ShardBootstrap bootstrap = new ShardBootstrap("first@1", members("a"));
        BootstrapProtocol protocol = voterOf(bootstrap, group(9, "b"));
        protocol.onMembers(members("ab"));
        protocol.onStatus(members("b").get(0), new ShardStatus(bootstrap, true, 2, group(9, "b"), Suspension.NONE));

        tick(protocol, 0, new ReplicaStatus(bootstrap.id(), false, false, true, 0, group(0, "a"), List.of()));

        assertThat(protocol.mayChangeGroup()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"own@1, a, ''", "own@3, a, b", "own@1, c, b"})
    void rivalIsSuspendedToo_onlyTheOlderOfTwoThatGaveWayToEachOtherResumes(
            String ownId, String rivalOfRival, String rival) {
        ShardBootstrap own = new ShardBootstrap(ownId, members("a"));
        ShardBootstrap other = new ShardBootstrap("other@2", members("b"));
        BootstrapProtocol protocol = new BootstrapProtocol(
                members("a").get(0),
                0,
                new StoredBootstrap(own, true, group(0, "a"), Suspension.by("b")),
                () -> "new@9");
        protocol.onMembers(members("ab"));
        protocol.onStatus(
                members("b").get(0), new ShardStatus(other, true, 0, group(0, "b"), Suspension.by(rivalOfRival)));

        tick(protocol, 0, ReplicaStatus.NONE);

        assertThat(protocol.suspension().rival()).isEqualTo(rival);
    }

    @ParameterizedTest
    @CsvSource({
        "own@1, other@2, true",
        "own@2, other@1, false",
        "own@2, other@1+recovery@3, false",
        "own, other@1, false"
    })
    void minorityWithALeaderExpectsThisNode_itFollowsOnlyALaterBootstrap(
            String ownId, String otherId, boolean follows) {
        ShardBootstrap own = new ShardBootstrap(ownId, members("ade"));
        ShardBootstrap other = new ShardBootstrap(otherId, members("abc"));
        BootstrapProtocol protocol = voterOf(own, group(0, "ade"));
        protocol.onMembers(members("abc"));
        members("bc")
                .forEach(each -> protocol.onStatus(
                        each,
                        new ShardStatus(
                                other, true, each.name().equals("b") ? 3 : 0, group(0, "abc"), Suspension.NONE)));

        tick(protocol, 0, ReplicaStatus.NONE);

        assertThat(protocol.bootstrap()).isEqualTo(follows ? other : own);
    }
}
