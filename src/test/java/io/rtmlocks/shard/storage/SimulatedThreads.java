// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;

/** Both threads of a log in the thread of a test, in virtual time. Dice say which of the two goes next. */
public final class SimulatedThreads implements LogThreads {
    private final Random dice;
    private final ArrayDeque<Runnable> commits = new ArrayDeque<>();
    private final ArrayDeque<Runnable> backgrounds = new ArrayDeque<>();
    private final PriorityQueue<Delayed> delayed = new PriorityQueue<>(Comparator.comparingLong(Delayed::atMs));
    private long nowMs;

    private record Delayed(long atMs, Runnable task) {}

    public SimulatedThreads(long seed) {
        dice = new Random(seed);
    }

    @Override
    public void commit(Runnable task) {
        commits.add(task);
    }

    @Override
    public void background(Runnable task) {
        backgrounds.add(task);
    }

    @Override
    public void backgroundLater(long delayMs, Runnable task) {
        delayed.add(new Delayed(nowMs + delayMs, task));
    }

    @Override
    public void close() {
        runAll();
    }

    /** Runs one task. Returns false if there is none. */
    public boolean runOne() {
        boolean commitNext = backgrounds.isEmpty() || !commits.isEmpty() && dice.nextBoolean();
        Runnable task = (commitNext ? commits : backgrounds).poll();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    public void runAll() {
        while (runOne()) {}
    }

    /** Lets time pass, and runs what is due. */
    public void advance(long ms) {
        nowMs += ms;
        while (!delayed.isEmpty() && delayed.peek().atMs() <= nowMs) {
            backgrounds.add(delayed.poll().task());
        }
        runAll();
    }
}
