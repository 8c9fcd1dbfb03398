// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.UndoableTable;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes commands throw on the replicas of a simulated shard, after they have changed the table. It also says what must come of it: the
 * table that the log gives when the confirmed commands are left out from the start, and no effect that this table does not have.
 */
final class PlantedFailures {

    /** The count of failures that nobody planted. */
    static final String UNPLANNED = "unplanned failures";

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final int SESSIONS = 6;
    private static final int LOCKS = 3;
    private static final int FAILURE_ONE_IN = 40;

    private final List<Step> log = new ArrayList<>();
    private final Set<Long> confirmed = new HashSet<>();
    private final Set<Outcome> told = new LinkedHashSet<>();
    private final long[] epochs = new long[SESSIONS];
    private Rule rule = (process, index, command) -> false;
    private @Nullable SplittableRandom random;
    private long lastRequestId;
    private long lastFailingIndex = Long.MAX_VALUE;

    /** Which command throws where. */
    interface Rule {
        boolean isThrowing(SimulatedProcess process, long index, Command command);
    }

    static final class PlantedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private record Step(Moment moment, Command command) {}

    private record Outcome(Step step, List<Effect> effects) {}

    /**
     * Some commands of every kind throw on all replicas, and as many only on one node. After every other start, a node has a release in
     * which the commands that the log has confirmed do not throw.
     */
    static PlantedFailures random(long seed) {
        PlantedFailures failures = none(seed);
        String oddNode = "n" + failures.random.nextInt(3);
        failures.plant((process, index, command) -> {
            boolean isFixed = process.startNumber() % 2 == 0 && failures.confirmed.contains(index);
            int draw = new SplittableRandom(seed + index).nextInt(FAILURE_ONE_IN);
            return !isFixed && (draw == 0 || (draw == 1 && process.name().equals(oddNode)));
        });
        return failures;
    }

    /** Commands of every kind, as for {@link #random}, of which none throws by itself. */
    static PlantedFailures none(long seed) {
        PlantedFailures failures = new PlantedFailures();
        failures.random = new SplittableRandom(seed);
        return failures;
    }

    void plant(Rule newRule) {
        rule = newRule;
    }

    /** No later command throws. */
    void stop() {
        lastFailingIndex = log.size();
    }

    UndoableTable.Applier applierOf(SimulatedProcess process) {
        return (table, index, moment, command) -> {
            boolean canFail = table.version() >= FormatVersion.RECORDED_SKIPS
                    && index <= lastFailingIndex
                    && !(command instanceof Command.VersionRaised || command instanceof Command.SkipsConfirmed);
            List<Effect> effects = table.apply(index, moment, command);
            if (canFail && rule.isThrowing(process, index, command)) {
                throw new PlantedException();
            }
            return effects;
        };
    }

    /** @param usual makes the command of a run without random failures */
    List<Command> nextCommands(Supplier<Command> usual) {
        if (random == null) {
            return List.of(usual.get());
        }
        Command next = nextCommand(random);
        return switch (random.nextInt(8)) {
            case 0 -> List.of(new Command.VersionRaised(FormatVersion.CURRENT), next);
            case 1, 2 -> List.of(new Command.Tick(), next);
            default -> List.of(next);
        };
    }

    private Command nextCommand(SplittableRandom draws) {
        int session = draws.nextInt(SESSIONS);
        String sessionId = "s" + session;
        Caller caller = new Caller(sessionId, epochs[session], ++lastRequestId);
        String lock = "l" + draws.nextInt(LOCKS);
        return switch (draws.nextInt(12)) {
            case 0, 1 -> new Command.SessionOnline(sessionId, ++epochs[session], "u" + session, "g");
            case 2 -> new Command.SessionOffline(sessionId, ++epochs[session]);
            case 3, 4, 5, 6 -> new Command.ClientRequest(caller, Requests.release(CHANNEL, lock));
            default -> new Command.ClientRequest(caller, Requests.acquire(CHANNEL, lock, draws.nextBoolean(), 10));
        };
    }

    void onCommitted(long index, Moment moment, Command command) {
        if (index > log.size()) {
            log.add(new Step(moment, command));
            if (command instanceof Command.SkipsConfirmed confirmation) {
                confirmed.addAll(confirmation.indexes());
            }
        }
    }

    /** A leader has passed these effects on. */
    void onTold(Moment moment, Command command, List<Effect> effects) {
        told.add(new Outcome(new Step(moment, command), effects));
    }

    /** The effects of a command that leaders have passed on. */
    List<Effect> toldOf(Command command) {
        return told.stream()
                .filter(each -> each.step.command.equals(command))
                .flatMap(each -> each.effects.stream())
                .toList();
    }

    /** How many commands the log says were skipped. */
    int confirmedCount() {
        return confirmed.size();
    }

    Snapshot expectedTable() {
        return replay(outcome -> {});
    }

    private Snapshot replay(Consumer<Outcome> outcomes) {
        LockTable table = new LockTable(TableLimits.STANDARD);
        long index = 0;
        for (Step step : log) {
            outcomes.accept(new Outcome(
                    step,
                    confirmed.contains(++index)
                            ? table.skip(index, step.moment, step.command)
                            : table.apply(index, step.moment, step.command)));
        }
        return table.snapshot();
    }

    /** @throws InvariantViolation if clients were told something that did not stay true, or a command threw by itself */
    void check(Map<String, Long> counts) {
        Set<Outcome> wrong = new LinkedHashSet<>(told);
        replay(wrong::remove);
        if (!wrong.isEmpty()) {
            throw new InvariantViolation(
                    "EffectsStayTrue", "a leader told of " + wrong.iterator().next());
        }
        if (counts.containsKey(UNPLANNED)) {
            throw new InvariantViolation("NoCommandThrows", counts.toString());
        }
        counts.put("confirmed skips", (long) confirmed.size());
    }
}
