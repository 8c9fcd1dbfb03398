// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.oracle.Oracle;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * For any sequence of commands, the lock table keeps all invariants, agrees with the {@link Oracle}, and continues
 * equally from a snapshot and from a replay of its commands.
 */
@Tag(Tags.SIMULATION)
class LockTablePropertyTest {

    static final int COMMANDS_PER_RUN = 500;
    static final Seeds SEEDS = new Seeds(20, 200, 400);
    private static final Seeds UNCHECKED_SEEDS = new Seeds(60, 200, 600);

    private static final int REQUEST_COVERAGE_RUNS = 20;
    private static final int EFFECT_COVERAGE_RUNS = 100;
    private static final Set<RandomRun.Check> ALL_CHECKS = EnumSet.allOf(RandomRun.Check.class);

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void randomCommands_violateNoInvariant() {
        SEEDS.forEach(seed -> run(seed, ALL_CHECKS));
    }

    /** Without the checks a run is much faster. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void manyRandomCommands_throwNothing() {
        UNCHECKED_SEEDS.forEach(seed -> run(seed, Set.of()));
    }

    /** A new kind of request, or a new field of one, fails this test until the generator draws it. */
    @Test
    void randomCommands_drawEveryRequestAndEveryField() {
        CommandCoverage kinds = new CommandCoverage();
        FieldCoverage fields = new FieldCoverage();
        for (long seed = 0; seed < REQUEST_COVERAGE_RUNS; seed++) {
            RandomCommands commands = new RandomCommands(RunConfig.of(seed));
            LockTable table = new LockTable(TableLimits.STANDARD);
            table.raiseVersion(FormatVersion.CURRENT);
            for (int i = 1; i <= COMMANDS_PER_RUN; i++) {
                Step step = commands.next();
                kinds.markUsed(step.command());
                fields.add(step.command());
                commands.learnFrom(table.apply(i, step.moment(), step.command()));
            }
        }

        assertThat(kinds.unused()).filteredOn(CommandCoverage::isCommand).containsExactly(Command.VersionRaised.class);
        assertThat(fields.constantFields()).isEmpty();
    }

    /** Shows that the random commands of the first test reach everything. */
    @Test
    void randomCommands_produceEveryEffect() {
        CommandCoverage coverage = new CommandCoverage();
        RandomRun.TestSubject subject = new RandomRun.TestSubject(LockRules::new, () -> coverage::markUsed);
        for (long seed = 0; seed < EFFECT_COVERAGE_RUNS; seed++) {
            RandomRun.run(RunConfig.of(seed), COMMANDS_PER_RUN, subject, Set.of());
        }

        assertThat(coverage.unused()).allMatch(CommandCoverage::isCommand);
    }

    private static void run(long seed, Set<RandomRun.Check> checks) {
        RunConfig config = RunConfig.of(seed);
        RandomRun.Failure failure = RandomRun.run(config, COMMANDS_PER_RUN, RandomRun.TestSubject.CORRECT, checks);
        if (failure != null) {
            fail(failureReport(config, failure));
        }
    }

    private static String failureReport(RunConfig config, RandomRun.Failure failure) {
        Shrinker shrinker =
                new Shrinker(steps -> RandomRun.replay(config, steps, RandomRun.TestSubject.CORRECT, ALL_CHECKS));
        RandomRun.Failure shrunk = shrinker.shrink(failure);
        List<Step> steps = shrunk.steps();
        return "%s is broken: %s%n%nby %d commands:%n%s"
                .formatted(
                        shrunk.invariant(),
                        shrunk.message(),
                        steps.size(),
                        steps.stream().map(Step::toString).collect(Collectors.joining(System.lineSeparator())));
    }
}
