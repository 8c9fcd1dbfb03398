// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.sim.scripted.Meetings.History;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Two clusters with random histories and sizes meet while some of their nodes are down. Those start in a random order and at random times.
 * The expected winner follows from the histories alone, so the verdict cannot depend on that order, nor change when one of the winner's
 * nodes restarts afterwards. {@link Meetings} has the invariants, and {@code -Drtm.trace=true} prints what was drawn.
 */
@Tag(Tags.SLOW)
class MeetingSimulationTest {
    private static final Seeds SEEDS = new Seeds(3, 40, 600);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void anyMeetingInAnyOrder_theClusterWithMoreVotersOrElseTheOlderGoesOn() {
        SEEDS.forEach(seed -> new Run(new Random(new SplittableRandom(seed).nextLong())).run());
    }

    private static final class Run {
        private static final int SIZE_MAX = 5;
        private static final int SHARDS_MAX = 5;
        private static final int PAUSE_MILLIS_MAX = 15_000;

        private enum Origin {
            BEGUN_SEPARATELY,
            /** Only one or two nodes are left of the older cluster, which had four or five. */
            MOSTLY_LOST,
            RESTORED,
            /** Only one of the restored folders is ever started. */
            DRILL
        }

        private final Random random;
        private final Origin origin;
        private final boolean hasFolders;
        private final Meetings meetings;
        private final List<Integer> names;

        /** The nodes that are up in the end. */
        private final Set<Integer> nodes = new HashSet<>();

        /** The nodes whose cluster keeps its state without them, even if it has no folders. */
        private final List<Integer> spareNodes = new ArrayList<>();

        Run(Random random) {
            this.random = random;
            origin = List.of(
                            Origin.BEGUN_SEPARATELY,
                            Origin.BEGUN_SEPARATELY,
                            Origin.RESTORED,
                            Origin.RESTORED,
                            Origin.MOSTLY_LOST,
                            Origin.DRILL)
                    .get(random.nextInt(6));
            hasFolders = origin != Origin.BEGUN_SEPARATELY || random.nextInt(4) > 0;
            int shards = 1 + random.nextInt(SHARDS_MAX);
            meetings = new Meetings(random.nextLong(), shards, hasFolders);
            names = shuffled(IntStream.range(0, Meetings.NODES_MAX).boxed().toList());
            trace(origin + " with " + shards + " shards" + (hasFolders ? "" : " in memory"));
        }

        void run() {
            int sizeMin = switch (origin) {
                case BEGUN_SEPARATELY -> 1;
                case RESTORED, DRILL -> 3;
                case MOSTLY_LOST -> 4;
            };
            List<Integer> olderNodes = names.subList(0, random.nextInt(sizeMin, SIZE_MAX + 1));
            History older = begin("older", olderNodes);
            History winner = switch (origin) {
                case BEGUN_SEPARATELY -> beginSecond(older, olderNodes);
                case RESTORED, DRILL -> restore(older, olderNodes);
                case MOSTLY_LOST -> replace(olderNodes);
            };
            List<Integer> down = drawDownNodes();
            trace(winner + " has to go on; down at the meeting: " + down);

            down.forEach(meetings::stop);
            pause();
            meetings.meet();
            nodes.stream().filter(node -> !down.contains(node)).forEach(meetings::start);
            for (int node : down) {
                pause();
                restartSometimes(down);
                meetings.start(node);
            }
            meetings.assertGoesOn(winner);

            if (hasFolders) {
                restart(shuffled(meetings.nodesOf(winner)).get(0));
                meetings.assertGoesOn(winner);
            }
        }

        private History begin(String name, List<Integer> members) {
            trace(name + " begins on " + members);
            nodes.addAll(members);
            History history = meetings.begin(name, members);
            if (members.size() >= 3) {
                spareNodes.addAll(members);
            }
            if (members.size() >= 3 && random.nextInt(5) == 0) {
                trace(name + " loses most of a shard");
                meetings.loseMostOfFirstShard(history, members);
            }
            return history;
        }

        private History beginSecond(History older, List<Integer> olderNodes) {
            List<Integer> laterNodes = names.subList(SIZE_MAX, SIZE_MAX + 1 + random.nextInt(SIZE_MAX));
            History later = begin("later", laterNodes);
            int olderVoters = meetings.votersKnownTo(olderNodes.get(0)).size();
            return meetings.votersKnownTo(laterNodes.get(0)).size() > olderVoters ? later : older;
        }

        /** At most half of the older cluster's voters remain, so it cannot take over. */
        private History replace(List<Integer> olderNodes) {
            List<Integer> voters = shuffled(List.copyOf(meetings.votersKnownTo(olderNodes.get(0))));
            List<Integer> lost = new ArrayList<>(olderNodes);
            lost.removeAll(voters.subList(0, voters.size() / 2));
            trace("lost for good: " + lost);
            lost.forEach(meetings::stop);
            lost.forEach(nodes::remove);
            return begin("later", names.subList(SIZE_MAX, SIZE_MAX + 3));
        }

        /** The restored nodes have names of the old cluster, new names, or some of each. */
        private History restore(History older, List<Integer> olderNodes) {
            List<Integer> candidates = names.subList(0, olderNodes.size() + random.nextInt(4));
            List<Integer> restoredNames = shuffled(candidates).subList(0, 3);
            List<Integer> installed = origin == Origin.DRILL ? restoredNames.subList(0, 1) : restoredNames;
            trace("folders are made for " + restoredNames + ", and installed on " + installed);
            Set<Integer> olderVoters = new HashSet<>(meetings.votersKnownTo(olderNodes.get(0)));
            installed.forEach(olderVoters::remove);
            nodes.addAll(installed);
            History restored = meetings.restore(older, olderNodes.get(0), restoredNames, installed);
            return installed.size() > olderVoters.size() ? restored : older;
        }

        private List<Integer> drawDownNodes() {
            if (!hasFolders) {
                return spareNodes.isEmpty() ? List.of() : shuffled(spareNodes).subList(0, 1);
            }
            int count = random.nextBoolean() ? random.nextInt(3) : random.nextInt(nodes.size() + 1);
            return shuffled(List.copyOf(nodes)).subList(0, count);
        }

        private void restartSometimes(List<Integer> down) {
            int node = shuffled(List.copyOf(nodes)).get(0);
            if (hasFolders && !down.contains(node) && random.nextInt(3) == 0) {
                restart(node);
            }
        }

        private void restart(int node) {
            trace("n" + node + " restarts");
            meetings.stop(node);
            pause();
            meetings.start(node);
        }

        private void pause() {
            meetings.runFor(random.nextInt(random.nextBoolean() ? 1_500 : PAUSE_MILLIS_MAX));
        }

        private List<Integer> shuffled(List<Integer> all) {
            List<Integer> copy = new ArrayList<>(all);
            Collections.sort(copy);
            Collections.shuffle(copy, random);
            return copy;
        }

        private static void trace(String event) {
            if (Boolean.getBoolean("rtm.trace")) {
                System.out.println("meeting: " + event);
            }
        }
    }
}
