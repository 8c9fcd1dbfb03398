// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.Script;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.sim.runtime.LoadFault;
import io.rtmlocks.telemetry.RecordedExit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every scenario in {@code src/test/resources/group-scripts} has the effects that it lists: who leads a shard, and which replicas vote,
 * learn and have stopped, whenever that changes. {@code -Drtm.scripts.rewrite=true} writes the current effects into the files, to be
 * reviewed as a diff.
 *
 * <pre>
 * command          | effect
 * -----------------+-----------------------------------------------------------------
 * disks            | the nodes have disks; the first command, if at all
 * start NODE ...   | the nodes start
 * kill NODE ...    | the nodes stop at once; without disks they lose everything
 * kill leader      | the leader stops at once
 * isolate NODE     | the node is cut off for 10 seconds
 * remove NODE      | an operator has the replica of the node given away
 * restart NODE     | the replica of the node begins anew, without its state
 * fault F NODE ... | the nodes restart with a {@link LoadFault}, or with NONE
 * damage NODE      | the node restarts with a damaged snapshot
 * append N         | the leader is asked to append N entries
 * wait N           | N seconds pass
 * </pre>
 */
@Tag(Tags.SIMULATION)
class GroupScriptTest {

    private static final Path SCRIPTS = Path.of("src/test/resources/group-scripts");

    @RegisterExtension
    private final RecordedExit exit = new RecordedExit();

    static List<String> scripts() throws IOException {
        return Script.namesIn(SCRIPTS);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void scenario_hasExpectedEffects(String name) throws IOException {
        Script.check(SCRIPTS.resolve(name), new Player()::play);
        assertThat(exit.reasons())
                .as("a replica that fails to load must not restart its node")
                .noneMatch(reason -> reason.contains("has no leader"));
    }

    /** Plays the commands of one script on a group of its own. */
    private static final class Player {
        private static final int MILLIS_PER_SECOND = 1_000;
        private static final int MILLIS_PER_ENTRY = 5;
        private static final int ISOLATION_MILLIS = 10_000;

        private GroupSimulation simulation = new GroupSimulation(1, false);
        private final List<String> effects = new ArrayList<>();
        private String lastLeader = "";
        private String lastStopped = "";
        private ReplicaGroup lastGroup = ReplicaGroup.NONE;

        List<String> play(List<String> commands) {
            effects.clear();
            commands.forEach(command -> carryOut(Arrays.asList(command.split(" "))));
            return List.copyOf(effects);
        }

        private void carryOut(List<String> words) {
            List<String> arguments = words.subList(1, words.size());
            switch (words.get(0)) {
                case "disks" -> simulation = new GroupSimulation(1, true);
                case "start" -> arguments.forEach(simulation::start);
                case "kill" ->
                    arguments.forEach(node -> simulation.kill(node.equals("leader") ? simulation.leader() : node));
                case "isolate" -> simulation.isolate(arguments.get(0), ISOLATION_MILLIS);
                case "remove" -> simulation.nodes().forEach(each -> each.remove(arguments.get(0)));
                case "restart" -> simulation.node(arguments.get(0)).restartReplica();
                case "fault" ->
                    arguments.stream()
                            .skip(1)
                            .forEach(node -> simulation.setFault(node, LoadFault.valueOf(arguments.get(0))));
                case "damage" ->
                    assertThat(simulation.damageSnapshot(arguments.get(0))).isTrue();
                case "append" -> append(Integer.parseInt(arguments.get(0)));
                case "wait" -> waitFor((int) (Double.parseDouble(arguments.get(0)) * MILLIS_PER_SECOND));
                default -> throw new IllegalArgumentException("unknown command: " + words);
            }
        }

        private void append(int entries) {
            for (int i = 0; i < entries; i++) {
                simulation.append(new Command.Tick());
                waitFor(MILLIS_PER_ENTRY);
            }
        }

        private void waitFor(int millis) {
            simulation.runFor(millis, this::recordEffects);
        }

        private void recordEffects() {
            String leader = simulation.leader();
            if (!leader.equals(lastLeader)) {
                effects.add(leader.isEmpty() ? "nobody leads" : leader + " leads");
                lastLeader = leader;
            }
            String stopped = simulation.nodes().stream()
                    .filter(each -> each.replica().isStopped())
                    .map(each -> " " + each.process().name())
                    .collect(Collectors.joining());
            if (!stopped.equals(lastStopped)) {
                effects.add(stopped.isEmpty() ? "none is stopped" : "stopped" + stopped);
                lastStopped = stopped;
            }
            ReplicaGroup group = simulation.group().latest(lastGroup);
            if (group.index() > lastGroup.index()) {
                effects.add("voters " + String.join(" ", group.voters())
                        + (group.learners().isEmpty() ? "" : ", learners " + String.join(" ", group.learners())));
                lastGroup = group;
            }
        }
    }
}
