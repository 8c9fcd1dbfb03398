// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Seeds;
import io.rtmlocks.storage.StorageListener.StorageStatus;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power, or kills the process, at random moments. Nothing that was reported durable is lost, and nothing that
 * was removed comes back.
 */
class PowerCutTest {
    private static final Seeds SEEDS = new Seeds(20, 100, 100);
    private static final int CUTS = 4;

    @Test
    void powerCutAnywhere_keepsWhatWasDurable() {
        SEEDS.forEach(seed -> run(seed));
    }

    private static void run(long seed) throws Exception {
        Random dice = new Random(seed);
        List<ShardModel> shards = List.of(new ShardModel(0), new ShardModel(1), new ShardModel(2));
        SimulatedDisk disk = new SimulatedDisk();
        for (int cut = 0; cut <= CUTS; cut++) {
            disk.cutPowerAfter(cut == CUTS ? Long.MAX_VALUE : dice.nextInt(400));
            try {
                work(disk, shards, dice);
            } catch (SimulatedDisk.PowerCut e) {
                // As planned.
            } catch (Exception | AssertionError e) {
                throw new AssertionError("seed " + seed + ", after cut " + cut, e);
            }
            disk = dice.nextInt(4) == 0 ? disk.afterKill() : disk.afterPowerCut(dice);
        }
    }

    private static void work(SimulatedDisk disk, List<ShardModel> shards, Random dice) throws Exception {
        SimulatedThreads threads = new SimulatedThreads(dice.nextLong());
        DurableLog log = DurableLog.open(disk, threads, TestLog.OWNER, TestLog.SMALL, new StorageListener() {});
        for (ShardModel shard : shards) {
            shard.reopen(log);
        }
        for (int step = 0; step < 300; step++) {
            shards.get(dice.nextInt(shards.size())).act(dice);
            for (int task = dice.nextInt(4); task > 0; task--) {
                threads.runOne();
            }
        }
        if (dice.nextBoolean()) {
            log.close();
        }
        assertThat(log.status()).isIn(StorageStatus.OPEN, StorageStatus.CLOSED);
    }
}
