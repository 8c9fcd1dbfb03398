// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.invariant.AppliedCommand;
import io.rtmlocks.lock.invariant.Invariant;
import io.rtmlocks.lock.invariant.ObservedState;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.JournalPage;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.oracle.Oracle;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a lock table with random commands, and compares it with the invariants, an oracle, and a copy restored from a
 * snapshot.
 */
final class RandomRun {

    /** The checks of a run. */
    enum Check {
        INVARIANTS,
        ORACLE,
        RESTORED_TABLE
    }

    /** The table under test, with its limits and a filter for its effects. */
    record TestSubject(Supplier<LockRules> rules, Supplier<UnaryOperator<List<Effect>>> effectFilter) {
        static final TestSubject CORRECT = of(LockRules::new);

        static TestSubject of(Supplier<LockRules> rules) {
            return new TestSubject(rules, UnaryOperator::identity);
        }
    }

    /** A broken invariant and the commands that broke it. */
    record Failure(String invariant, String message, List<Step> steps) {}

    private static final int SNAPSHOT_EVERY_STEPS = 40;
    private static final int QUEUE_SHOWN_MAX = 2;
    private static final int LAST_TICKS_MAX = 1_000;
    private static final long LAST_EPOCH = 1_000_000;

    private final class Sizes implements Oracle.Sizes {
        @Override
        public long channel(ChannelKey channel) {
            return StateBytes.channel(channel);
        }

        @Override
        public long lock(String name, String creator) {
            return StateBytes.lock(name, creator);
        }

        @Override
        public long deadline() {
            return StateBytes.DEADLINE;
        }

        @Override
        public long item(String key, String value, String author) {
            return StateBytes.item(key, value, author);
        }

        @Override
        public long callRecord(String id) {
            CallRecord record = table.callRecords().get(id, table.lastMonotonicMillis);
            return record == null ? 0 : StateBytes.of(record);
        }

        @Override
        public long callAccount(String userId) {
            return StateBytes.callAccount(userId);
        }

        @Override
        public long tableWhenCallsEnd() {
            return table.callRecords().tableBytesAtLastFinish;
        }
    }

    private final RunConfig config;
    private final TestSubject subject;
    private final Set<Check> checks;
    private final LockTable table;
    private final UnaryOperator<List<Effect>> effectFilter;
    private final Oracle oracle;
    private final ObservedState observedState = new ObservedState();
    private final List<Invariant> invariants;
    private final List<Step> steps = new ArrayList<>();
    private LockTable restored;

    private RandomRun(RunConfig config, TestSubject subject, Set<Check> checks) {
        this.config = config;
        this.subject = subject;
        this.checks = checks;
        this.table = new LockTable(config.limits(), subject.rules.get());
        table.raiseVersion(FormatVersion.CURRENT);
        this.restored = table;
        this.effectFilter = subject.effectFilter.get();
        this.oracle = new Oracle(table.limits(), new Sizes());
        this.invariants = Invariant.all(config.limits().sessionRetentionMillis());
    }

    /** Runs random commands. Returns null if no check fails. */
    static @Nullable Failure run(RunConfig config, int commands, TestSubject subject, Set<Check> checks) {
        RandomCommands randomCommands = new RandomCommands(config);
        RandomRun run = new RandomRun(config, subject, checks);
        return run.failureOf(() -> {
            for (int i = 0; i < commands; i++) {
                randomCommands.learnFrom(run.execute(randomCommands.next()));
            }
            run.finish();
        });
    }

    /** Repeats these commands. */
    static @Nullable Failure replay(RunConfig config, List<Step> steps, TestSubject subject, Set<Check> checks) {
        RandomRun run = new RandomRun(config, subject, checks);
        return run.failureOf(() -> {
            steps.forEach(run::execute);
            run.finish();
        });
    }

    private @Nullable Failure failureOf(Runnable body) {
        try {
            body.run();
            return null;
        } catch (Invariant.Violation violation) {
            return new Failure(violation.invariant(), violation.getMessage(), steps);
        } catch (Mismatch mismatch) {
            return new Failure(mismatch.source, mismatch.getMessage(), steps);
        } catch (RuntimeException e) {
            return new Failure("NoException", e + " at " + e.getStackTrace()[0], steps);
        }
    }

    private List<Effect> execute(Step step) {
        if (steps.size() % SNAPSHOT_EVERY_STEPS == 0 && checks.contains(Check.RESTORED_TABLE)) {
            restored = SnapshotRestorer.restore(table.snapshot(), subject.rules.get());
            expectSameBytes(restored);
        }
        steps.add(step);
        oracle.measure(
                table.ledger.bytes(),
                config.sessions().stream().map(config::userOf).distinct(),
                table.ledger::bytesOf);
        long forgottenBefore = table.sessions.replies.forgottenReplies();
        List<Effect> effects = apply(table, step);
        List<Effect> filteredEffects = effectFilter.apply(effects);
        if (checks.contains(Check.INVARIANTS)) {
            observedState.observe(
                    new AppliedCommand(
                            step.moment(),
                            step.command(),
                            filteredEffects,
                            table.version(),
                            table.pause().isOn()),
                    invariants);
        }
        if (checks.contains(Check.ORACLE)) {
            compareWithOracle(step, filteredEffects);
            expectSame("Oracle", oracle.unusedBytes(), table.ledger.unused.bytes());
            expectSame("Oracle", oracle.permanentBytes(), table.ledger.permanentBytes());
            if (table.sessions.replies.forgottenReplies() > forgottenBefore) {
                table.sessions.all().forEach(session -> oracle.keepOnly(session.id, session.replyCache.entries()));
            }
            expectSame("Oracle", oracle.callEndsMillis(), callEndsMillis());
            expectSame("Oracle", oracle.callBytes(), table.callRecords().bytes());
        }
        if (checks.contains(Check.RESTORED_TABLE)) {
            expectSame("a table from a snapshot", apply(restored, step), effects);
        }
        return filteredEffects;
    }

    private Map<String, Long> callEndsMillis() {
        Map<String, Long> ends = new HashMap<>();
        for (var records : table.callRecords().copies()) {
            records.forEachRemaining(record -> ends.put(record.id(), record.endMillis()));
            records.close();
        }
        return ends;
    }

    /** A restored table has counted everything from the beginning. */
    private void expectSameBytes(LockTable recounted) {
        expectSame("a recount", recounted.ledger.bytes(), table.ledger.bytes());
        expectSame(
                "a recount of calls",
                recounted.callRecords().bytes(),
                table.callRecords().bytes());
        for (String session : config.sessions()) {
            String userId = config.userOf(session);
            expectSame("a recount for " + userId, recounted.ledger.bytesOf(userId), table.ledger.bytesOf(userId));
        }
    }

    private static List<Effect> apply(LockTable table, Step step) {
        return table.apply(table.lastIndex() + 1, step.moment(), step.command());
    }

    private void compareWithOracle(Step step, List<Effect> filteredEffects) {
        expectSame(
                "Oracle", oracle.apply(step.moment(), step.command()), withoutReasons(withoutHolds(filteredEffects)));
        expectSame("Oracle", oracle.nextTimerMillis(), table.nextDeadlineMillis());
        ChannelKey channel =
                config.channels().get(steps.size() % config.channels().size());
        String lock = config.locks().get(steps.size() % config.locks().size());
        expectSame("Oracle", oracle.contendedLocks(channel), ScriptPlayer.contendedLocks(table, channel));
        expectSame("Oracle", oracle.lockWanted(channel, lock), table.lockWanted(channel, lock));
        long nowMillis = step.moment().monotonicMillis();
        expectSame(
                "Oracle",
                oracle.queue(channel, lock, QUEUE_SHOWN_MAX, true),
                table.queue(channel, lock, QUEUE_SHOWN_MAX, nowMillis));
        expectSame("Oracle", oracle.waiterPositions(channel, lock), table.waiterPositions(channel, lock));
    }

    /** Brings all sessions online, then ends them and lets the waits of calls time out, so that every request must have its reply. */
    private void finish() {
        Moment moment =
                steps.isEmpty() ? new Moment(0, 0) : steps.get(steps.size() - 1).moment();
        List<Step> original = List.copyOf(steps);
        for (String session : config.sessions()) {
            execute(new Step(
                    moment,
                    new Command.SessionOnline(
                            session, LAST_EPOCH, config.userOf(session), "g1", List.of(), Long.MAX_VALUE)));
        }
        for (String session : config.sessions()) {
            execute(new Step(moment, new Command.SessionLogout(session, LAST_EPOCH)));
        }
        for (int i = 0; i < LAST_TICKS_MAX && table.counts().waiters() > 0; i++) {
            long millis = Math.max(0, table.nextDeadlineMillis() - moment.monotonicMillis());
            moment = new Moment(moment.utcMillis() + millis, moment.monotonicMillis() + millis);
            execute(new Step(moment, new Command.Tick()));
        }
        if (checks.contains(Check.INVARIANTS)) {
            invariants.forEach(invariant -> invariant.atEnd(observedState));
        }
        if (checks.contains(Check.RESTORED_TABLE)) {
            expectSame("a table from a snapshot", restored.snapshot(), table.snapshot());
            expectSameBytes(table.snapshot().toTable());
            expectSame("a table from the same commands", replayCommands().snapshot(), table.snapshot());
        }
        steps.clear();
        steps.addAll(original);
    }

    private LockTable replayCommands() {
        LockTable replayed = new LockTable(config.limits(), subject.rules.get());
        replayed.raiseVersion(FormatVersion.CURRENT);
        steps.forEach(step -> apply(replayed, step));
        return replayed;
    }

    private static void expectSame(String source, @Nullable Object expected, @Nullable Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new Mismatch(source, "expected %s%n but was %s".formatted(expected, actual));
        }
    }

    /** The invariant {@code HoldsFollowEvents} is the model for the ends of holds, and {@link JournalPropertyTest} for the journal. */
    private static List<Effect> withoutHolds(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> !(effect instanceof Effect.HoldEnded
                        || (effect instanceof Effect.Replied replied
                                && replied.stampedReply().reply() instanceof JournalPage)))
                .toList();
    }

    private static List<Effect> withoutReasons(List<Effect> effects) {
        return effects.stream().map(RandomRun::withoutReason).toList();
    }

    private static Effect withoutReason(Effect effect) {
        if (effect instanceof Effect.Replied replied
                && replied.stampedReply().reply() instanceof Reply.Rejected rejected) {
            Rejection rejection = new Rejection(
                    rejected.rejection().kind(), "", rejected.rejection().detail());
            Reply reply = new Reply.Rejected(rejected.operation(), rejected.channel(), rejected.lockName(), rejection);
            return new Effect.Replied(
                    replied.gateway(),
                    replied.sessionId(),
                    replied.requestId(),
                    replied.isDeferred(),
                    new StampedReply(replied.stampedReply().utcMillis(), reply),
                    replied.subject());
        }
        return effect;
    }

    /** The table and the oracle or the copy differ. */
    private static final class Mismatch extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final String source;

        Mismatch(String source, String message) {
            super(message);
            this.source = source;
        }
    }
}
