// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.Grant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Java clients of two users and the service in memory, in virtual time: two minutes of random calls and faults, then a good network on
 * which the programs release all that they get.
 *
 * <p>Invariants: no client trusts a grant that has ended, except as {@link GrantOracle} says; without faults, none gives a grant up early;
 * no client fails for good; no warning waits for another listener; a subscription works again when the faults are over and its right is
 * back; in the end every call has ended, no lock has an owner or a waiter, and no client has a
 * subscription.
 */
final class ClientSimulation {
    private static final boolean IS_TRACED = Boolean.getBoolean("rtm.trace");
    private static final long ACTIVE_MILLIS = 120_000;
    private static final int BLOCKED_MAX = 2;
    static final int STEP_MILLIS_MAX = 100;

    /** Each of the waits that are left may keep its lock for a minute. */
    private static final long FINISH_MILLIS_MAX = 3_600_000;

    /** Longer than a fault, the idle timeout and the longest ttl together. */
    private static final long REST_MILLIS = 120_000;

    final TestClock clock = new TestClock();
    final MemoryGateway gateway = new MemoryGateway(clock);
    final GrantOracle oracle = new GrantOracle(clock, gateway);
    final List<String> openCalls = new ArrayList<>();

    /** The callbacks of slow programs. They run between the steps of the clock, so that time can pass while one of them blocks. */
    final Deque<Runnable> slowCallbacks = new ArrayDeque<>();

    /** Whether the network has no faults. */
    final boolean isCalm;

    /** How rare the calls are that end the grants of others. In some runs grants live long. */
    final int rarity;

    private final SplittableRandom random;
    private final Map<String, Long> counts;
    private final List<SimulatedProgram> programs = new ArrayList<>();

    /** What listeners have found, which cannot throw through the client. */
    private final List<Runnable> checks = new ArrayList<>();

    private int lastProgram;
    private int blocked;

    /** @param counts gets how often each thing has happened */
    ClientSimulation(long seed, Map<String, Long> counts) {
        this.random = new SplittableRandom(seed);
        this.counts = counts;
        this.isCalm = random.nextInt(4) == 0;
        this.rarity = 8 << random.nextInt(4);
    }

    void run() {
        for (int i = random.nextInt(3, 6); i > 0; i--) {
            programs.add(newProgram());
        }
        int stepsPerCall = 1 << random.nextInt(2, 6);
        int stepsPerFault = 1 << random.nextInt(5, 8);
        while (clock.nowMillis() < ACTIVE_MILLIS) {
            while (random.nextInt(stepsPerCall) == 0) {
                anyProgram().act();
                programs.replaceAll(program -> program.isClosed() ? newProgram() : program);
            }
            if (!isCalm && random.nextInt(stepsPerFault) == 0) {
                anyProgram().link.disturb();
            }
            step(random.nextInt(STEP_MILLIS_MAX));
        }
        programs.forEach(SimulatedProgram::settle);
        step(REST_MILLIS);
        long probeMillis = clock.nowMillis();
        oracle.causeEvent();
        step(5_000);
        programs.forEach(program -> program.checkHasHeard(probeMillis));
        programs.forEach(SimulatedProgram::finish);
        while (!openCalls.isEmpty() && clock.nowMillis() < FINISH_MILLIS_MAX) {
            oracle.endModeration();
            step(1_000);
        }
        assertThat(openCalls).as("calls that never end").isEmpty();
        step(REST_MILLIS);
        oracle.checkAllFree();
        assertThat(new ObjectGraph(gateway).all(MemorySession.class))
                .filteredOn(session -> session.isOnline && SimulatedProgram.USERS.contains(session.userId))
                .allSatisfy(session -> assertThat(session.subscriptions)
                        .as("subscriptions of %s", session.id)
                        .isEmpty());
    }

    private SimulatedProgram newProgram() {
        return new SimulatedProgram(this, ++lastProgram, random.split());
    }

    private SimulatedProgram anyProgram() {
        return programs.get(random.nextInt(programs.size()));
    }

    /** Lets time pass inside a callback. Other callbacks run meanwhile, as they would on other threads. */
    void block(long millis) {
        if (blocked < BLOCKED_MAX) {
            count("blocking callback");
            blocked++;
            advance(millis);
            blocked--;
        }
    }

    private void advance(long millis) {
        long endMillis = clock.nowMillis() + millis;
        runSlowCallbacks();
        do {
            clock.advance(Math.max(0, Math.min(STEP_MILLIS_MAX, endMillis - clock.nowMillis())));
            runSlowCallbacks();
        } while (clock.nowMillis() < endMillis);
    }

    private void runSlowCallbacks() {
        while (!slowCallbacks.isEmpty()) {
            slowCallbacks.remove().run();
        }
    }

    private void step(long millis) {
        advance(millis);
        if (oracle.checkExclusion() > 0) {
            count("excused");
        }
        if (isCalm) {
            oracle.watchEnds();
        }
        checks.forEach(Runnable::run);
        checks.clear();
    }

    void onLost(Grant grant, String cause) {
        count(cause);
        if (isCalm && !cause.equals("CLOSED")) {
            checks.add(() -> oracle.checkNotEarly(grant, cause));
        }
    }

    void fail(String reason) {
        checks.add(() -> {
            throw new AssertionError(reason);
        });
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    void trace(String text) {
        if (IS_TRACED) {
            System.out.println(clock.nowMillis() + " " + text);
        }
    }
}
