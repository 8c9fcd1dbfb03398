// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static io.rtmlocks.shard.storage.TestLog.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.TestSize;
import io.rtmlocks.shard.storage.Segment.SegmentScan;
import io.rtmlocks.shard.storage.StorageException.DamagedShardException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A damaged log never opens to wrong data: each shard is whole, or refused. */
class DamageTest {
    private static final StorageSettings TINY = new StorageSettings(2_000, 1_000, 64 * 1024, 0, 1_000);

    private static final int POSITION_STEP = TestSize.of(13, 1);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<ShardModel> shards = List.of(new ShardModel(0), new ShardModel(1), new ShardModel(2));

    /** Writes a few segments and snapshots. */
    private void write(boolean close) throws Exception {
        Random dice = new Random(5);
        TestLog test = new TestLog(disk, TINY);
        for (ShardModel shard : shards) {
            shard.reopen(test.log);
        }
        for (int step = 0; step < 30; step++) {
            shards.get(dice.nextInt(shards.size())).act(dice);
            if (dice.nextInt(3) == 0) {
                test.threads.runAll();
            }
        }
        test.threads.runAll();
        if (close) {
            test.log.close();
        }
    }

    private Stream<String> files() {
        return disk.list().stream().filter(name -> name.startsWith("s"));
    }

    /** In the full run every byte, but few of the zeros in a file's header and behind its last record. */
    private int[] positions(String name) {
        byte[] bytes = disk.bytes(name);
        int end = SegmentScan.usedBytes(ByteBuffer.wrap(bytes));
        return IntStream.range(0, bytes.length)
                .filter(at -> at % 97 == 0 || at < 60 || at > 1_015 && at < end + 5)
                .filter(at -> at % POSITION_STEP == 0)
                .toArray();
    }

    /** Opens a damaged copy. Returns how many shards it refuses; the others must be whole. */
    private int refused(SimulatedDisk damaged, int lostMax, String damage) throws Exception {
        DurableLog log =
                DurableLog.open(damaged, new SimulatedThreads(1), TestLog.OWNER, TINY, new StorageListener() {});
        try {
            return (int) shards.stream()
                    .filter(shard -> shard.isRefusedBy(log, lostMax))
                    .count();
        } catch (AssertionError e) {
            throw new AssertionError(damage, e);
        }
    }

    @Test
    void anyByteChanged_shardsAreWholeOrRefused() throws Exception {
        write(true);
        int cases = 0;
        int refused = 0;
        for (String name : files().toList()) {
            for (int at : positions(name)) {
                SimulatedDisk damaged = disk.copy();
                damaged.bytes(name)[at] ^= (byte) (1 + at % 255);
                refused += refused(damaged, 0, "%s, byte %d changed".formatted(name, at));
                cases++;
            }
        }
        assertThat(refused).isBetween(cases / 20, cases);
    }

    @Test
    void cutOffAnywhere_shardsAreWholeOrRefused() throws Exception {
        write(true);
        for (String name : files().toList()) {
            for (int length : positions(name)) {
                SimulatedDisk damaged = disk.copy();
                damaged.setBytes(name, Arrays.copyOf(disk.bytes(name), length));
                refused(damaged, 0, "%s cut off at %d".formatted(name, length));
            }
        }
    }

    @Test
    void fileMissing_shardsAreWholeOrRefused() throws Exception {
        write(true);
        int refused = 0;
        for (String name : files().toList()) {
            SimulatedDisk damaged = disk.copy();
            damaged.delete(name);
            refused += refused(damaged, 0, name + " is missing");
        }
        assertThat(refused).isPositive();
    }

    @Test
    void crashedLogWithAByteChanged_losesAtMostTheLastWrite() throws Exception {
        write(false);
        for (String name : files().toList()) {
            for (int at : positions(name)) {
                SimulatedDisk damaged = disk.copy();
                damaged.bytes(name)[at] ^= 1;
                refused(damaged, 3, "%s, byte %d changed".formatted(name, at));
            }
        }
    }

    @Test
    void refusedShardsCleared_logIsWholeAgain() throws Exception {
        write(true);
        for (String name : files().toList()) {
            for (int at = 0; at < disk.bytes(name).length; at += 301) {
                SimulatedDisk damaged = disk.copy();
                damaged.bytes(name)[at] ^= 1;
                TestLog test = new TestLog(damaged, TINY);
                Random dice = new Random(at);
                List<ShardModel> used = List.of(new ShardModel(0), new ShardModel(1), new ShardModel(2));
                for (ShardModel shard : used) {
                    shard.takeOrClear(test.log);
                    for (int step = 0; step < 15; step++) {
                        shard.act(dice);
                    }
                }
                test.threads.runAll();
                TestLog again = new TestLog(damaged.afterKill(), TINY);
                for (ShardModel shard : used) {
                    assertThat(shard.isRefusedBy(again.log, 0))
                            .as(name + " at " + at)
                            .isFalse();
                }
            }
        }
    }

    @Test
    void damagedRecord_refusesItsShardWithFileOffsetAndRemedy() throws Exception {
        TestLog test = new TestLog(disk);
        for (int shard = 0; shard < 3; shard++) {
            test.shard(shard).append(entry(1, "payload"));
            test.threads.runAll();
        }
        test.log.close();
        String segment = "segment-0000000001";
        int at = new String(disk.bytes(segment), StandardCharsets.ISO_8859_1).indexOf("payload");
        disk.bytes(segment)[at]++;

        TestLog again = new TestLog(disk);

        assertThatThrownBy(() -> again.shard(0).restore())
                .isInstanceOf(DamagedShardException.class)
                .hasMessageStartingWith("shard 0: disk/segment-0000000001 at byte 10")
                .hasMessageContaining("from a backup");
        assertThat(again.shard(1).restore().entries()).hasSize(1);
        assertThat(again.shard(2).restore().entries()).hasSize(1);
    }

    @Test
    void unfinishedLastWrite_isCutOffWithOneWarning() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "first"));
        test.threads.runAll();
        log.append(entry(2, "second"));
        test.threads.runAll();
        String segment = "segment-0000000001";
        int at = new String(disk.bytes(segment), StandardCharsets.ISO_8859_1).indexOf("second");
        disk.bytes(segment)[at]++;

        TestLog again = new TestLog(disk.afterKill());

        assertThat(TestLog.texts(again.shard(0).restore())).containsExactly("1=first");
        assertThat(again.warnings)
                .hasSize(1)
                .first()
                .asString()
                .contains("segment-0000000001: at byte", "unfinished write");
    }
}
