// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static io.rtmlocks.shard.storage.TestLog.bytes;
import static io.rtmlocks.shard.storage.TestLog.entry;
import static io.rtmlocks.shard.storage.TestLog.pieces;
import static io.rtmlocks.shard.storage.TestLog.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a shard wrote is there after the log was opened again, and old files go. */
class DurableLogTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Test
    void newFolder_shardIsEmpty() throws Exception {
        TestLog test = new TestLog(disk);

        assertThat(test.shard(0).restore().isEmpty()).isTrue();
    }

    @Test
    void closedAndOpened_entriesAndStateAreBack() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage first = test.shard(1);
        first.append(entry(1, "a"));
        first.append(entry(2, "b"));
        first.append(entry(3, "c"));
        first.truncateFrom(3);
        first.append(entry(3, "d"));
        first.saveState(0, bytes("term 1"));
        first.saveState(0, bytes("term 2"));
        test.shard(2).append(entry(1, "other"));
        test.log.close();

        TestLog again = new TestLog(disk);

        ShardContents contents = again.shard(1).restore();
        assertThat(texts(contents)).containsExactly("1=a", "2=b", "3=d");
        assertThat(contents.state().get(0)).isEqualTo(bytes("term 2"));
        assertThat(texts(again.shard(2).restore())).containsExactly("1=other");
        assertThat(again.warnings).isEmpty();
    }

    @Test
    void manyCallers_shareOneSync() throws Exception {
        TestLog test = new TestLog(disk);
        List<Integer> durable = new ArrayList<>();
        for (int shard = 0; shard < 10; shard++) {
            int number = shard;
            ShardStorage log = test.shard(shard);
            log.append(entry(1, "x"));
            log.whenDurable(() -> durable.add(number));
        }
        assertThat(durable).isEmpty();

        test.threads.runAll();

        assertThat(durable).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(test.groups).containsExactly(10);
    }

    @Test
    void snapshot_replacesEntriesUpToItsIndex() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "a"));
        log.append(entry(2, "b"));
        log.saveSnapshot(1, 1, List.of(bytes("one"), bytes("two")));
        log.append(entry(3, "c"));
        test.threads.runAll();
        test.log.close();

        ShardContents contents = new TestLog(disk).shard(0).restore();

        assertThat(contents.snapshot().index()).isEqualTo(1);
        assertThat(pieces(contents)).containsExactly("one", "two");
        assertThat(texts(contents)).containsExactly("2=b", "3=c");
    }

    @Test
    void snapshotOfAnotherNode_isDurableBeforeWhatFollows() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "old"));
        log.saveSnapshot(2, 50, List.of(bytes("state")));
        log.append(entry(51, "new"));
        List<String> files = new ArrayList<>();
        log.whenDurable(() -> files.addAll(disk.list()));

        test.threads.runAll();

        assertThat(files).contains("snapshot-0000000001");
        ShardContents contents = new TestLog(disk.afterKill()).shard(0).restore();
        assertThat(contents.snapshot().term()).isEqualTo(2);
        assertThat(texts(contents)).containsExactly("51=new");
    }

    @Test
    void snapshotOfAClearedShard_doesNotCount() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "old"));
        log.saveSnapshot(1, 1, List.of(bytes("state")));
        log.clear();
        log.append(entry(1, "new"));
        test.threads.runAll();

        ShardContents contents = new TestLog(disk.afterKill()).shard(0).restore();

        assertThat(contents.snapshot()).isNull();
        assertThat(texts(contents)).containsExactly("1=new");
        assertThat(disk.list()).noneMatch(name -> name.startsWith("snapshot"));
    }

    @Test
    void entryLargerThanASegment_getsALargerSegment() throws Exception {
        TestLog test = new TestLog(disk);
        String large = "x".repeat(10_000);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "a"));
        log.append(entry(2, large));
        log.append(entry(3, "b"));
        test.threads.runAll();

        ShardContents contents = new TestLog(disk.afterKill()).shard(0).restore();

        assertThat(texts(contents)).containsExactly("1=a", "2=" + large, "3=b");
    }

    @Test
    void snapshotsTaken_oldSegmentsAreDeleted() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        for (int index = 1; index <= 1_000; index++) {
            log.append(entry(index, "x".repeat(100)));
            if (index % 50 == 0) {
                log.saveSnapshot(1, index, List.of(bytes("state " + index)));
                test.threads.runAll();
            }
        }

        assertThat(test.log.segmentBytes()).isLessThanOrEqualTo(4 * 4096);
        assertThat(disk.list()).filteredOn(name -> name.startsWith("snapshot")).hasSize(1);
    }

    @Test
    void idleShard_keepsNoOldSegments() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage idle = test.shard(7);
        idle.append(entry(1, "idle 1"));
        idle.append(entry(2, "idle 2"));
        idle.saveState(3, bytes("vote"));
        ShardStorage busy = test.shard(0);
        for (int index = 1; index <= 2_000; index++) {
            busy.append(entry(index, "x".repeat(100)));
            if (index % 50 == 0) {
                busy.saveSnapshot(1, index, List.of(bytes("state")));
                test.threads.runAll();
            }
        }

        assertThat(test.log.segmentBytes()).isLessThanOrEqualTo(10 * 4096);
        ShardContents contents = new TestLog(disk.afterKill()).shard(7).restore();
        assertThat(texts(contents)).containsExactly("1=idle 1", "2=idle 2");
        assertThat(contents.state().get(3)).isEqualTo(bytes("vote"));
    }

    @Test
    void wrongCalls_areRefused() throws Exception {
        ShardStorage log = new TestLog(disk).shard(0);
        log.append(entry(1, "a"));

        assertThatThrownBy(() -> log.append(entry(3, "c"))).hasMessageContaining("does not follow 1");
        assertThatThrownBy(() -> log.append(entry(2, "x".repeat(20_000)))).hasMessageContaining("more than 16384");
        assertThatThrownBy(() -> log.saveState(16, bytes("x"))).hasMessageContaining("0 to 15");
        log.saveSnapshot(1, 1, List.of());
        assertThatThrownBy(() -> log.truncateFrom(1)).hasMessageContaining("in the snapshot");
        assertThatThrownBy(() -> log.saveSnapshot(1, 1, List.of())).hasMessageContaining("up to 1 already");
    }

    @Test
    void failedSync_endsTheLog() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        List<String> durable = new ArrayList<>();
        disk.failSyncs(new Random(1));
        log.append(entry(1, "a"));
        log.whenDurable(() -> durable.add("a"));
        test.threads.runAll();

        assertThat(test.log.status()).isEqualTo(StorageStatus.FAILED);
        assertThat(test.statuses).containsExactly(StorageStatus.FAILED);
        assertThat(durable).isEmpty();
        assertThatThrownBy(() -> log.append(entry(2, "b"))).isInstanceOf(LogUnavailableException.class);
    }

    /** The next process reads what the failed sync left in memory, and promises it with its first sync. */
    @Test
    void failedSyncThenPowerCut_keepsWhatTheNextProcessRead() throws Exception {
        for (int seed = 0; seed < 20; seed++) {
            SimulatedDisk failing = new SimulatedDisk();
            TestLog test = new TestLog(failing);
            failing.failSyncs(new Random(seed));
            test.shard(0).append(entry(1, "x".repeat(2_000)));
            test.threads.runAll();
            assertThat(test.log.status()).isEqualTo(StorageStatus.FAILED);

            TestLog next = new TestLog(failing.afterKill());
            List<String> read = texts(next.shard(0).restore());
            next.shard(1).append(entry(1, "later"));
            next.threads.runAll();

            TestLog afterPowerCut = new TestLog(next.disk.afterPowerCut(new Random(seed)));
            assertThat(texts(afterPowerCut.shard(0).restore())).isEqualTo(read).hasSize(1);
            assertThat(texts(afterPowerCut.shard(1).restore())).containsExactly("1=later");
        }
    }

    private static void beIdle(TestLog test) {
        for (int check = 0; check < 2 * StallDetector.CHECKS_UNTIL_STALLED; check++) {
            test.log.checkDisk();
            test.threads.runAll();
        }
    }

    @Test
    void idleLog_endsWhenAnotherDiskIsMountedOverItsFolder() throws Exception {
        TestLog test = new TestLog(disk);
        beIdle(test);
        assertThat(test.log.status()).isEqualTo(StorageStatus.OPEN);

        disk.delete(StallDetector.PROBE_FILE);
        beIdle(test);

        assertThat(test.statuses).containsExactly(StorageStatus.FAILED);
    }

    @Test
    void muchWaits_isOverloadedAndThenRefuses() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "x".repeat(16_000)));
        log.append(entry(2, "x".repeat(16_000)));
        assertThat(test.log.status()).isEqualTo(StorageStatus.OPEN);
        log.append(entry(3, "x".repeat(16_000)));
        assertThat(test.log.status()).isEqualTo(StorageStatus.OVERLOADED);
        log.append(entry(4, "x".repeat(16_000)));

        assertThatThrownBy(() -> log.append(entry(5, "x".repeat(16_000)))).isInstanceOf(LogUnavailableException.class);

        test.threads.runAll();
        assertThat(test.log.queuedBytes()).isZero();
        log.append(entry(5, "again"));
    }

    @Test
    void shardOpenedTwice_isRefused() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "a"));
        assertThatThrownBy(() -> test.shard(0)).hasMessageContaining("open already");

        log.clear();

        assertThat(log.isEmpty()).isTrue();
        log.append(entry(1, "b"));
        test.threads.runAll();
        assertThat(texts(new TestLog(disk.afterKill()).shard(0).restore())).containsExactly("1=b");
    }

    @Test
    void snapshotWithWrongPieces_keepsTheLastOneAndTheLogGoesOn() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.append(entry(1, "a"));
        log.saveSnapshot(1, 1, List.of(new byte[TestLog.SMALL.entryBytesMax() + 1]));
        test.threads.runAll();

        assertThat(test.warnings).hasSize(1).first().asString().contains("shard 0 keeps its previous snapshot");
        assertThat(test.log.status()).isEqualTo(StorageStatus.OPEN);
        assertThat(texts(new TestLog(disk.afterKill()).shard(0).restore())).containsExactly("1=a");
    }

    @Test
    void firstWriteOfASegmentCutInHalf_segmentBeginsAnew() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        log.saveState(0, bytes("vote"));
        log.append(entry(1, "a"));
        test.threads.runAll();
        disk.bytes("segment-0000000001")[LogFile.HEADER_BYTES]++;

        TestLog second = new TestLog(disk.afterKill());
        assertThat(second.shard(0).restore().isEmpty()).isTrue();
        second.log.close();

        assertThat(new TestLog(second.disk).warnings).isEmpty();
    }
}
