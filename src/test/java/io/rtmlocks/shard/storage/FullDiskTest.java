// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import static io.rtmlocks.shard.storage.TestLog.bytes;
import static io.rtmlocks.shard.storage.TestLog.entry;
import static io.rtmlocks.shard.storage.TestLog.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a full disk nothing is lost or confused, and the log goes on by itself when there is room. */
class FullDiskTest {
    private static final long ROOMY = 1_000_000;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<Long> durable = new ArrayList<>();

    private void append(ShardStorage log, long from, long to) {
        for (long index = from; index <= to; index++) {
            long appended = index;
            log.append(entry(index, String.format(Locale.ROOT, "%03d", index) + "x".repeat(97)));
            log.whenDurable(() -> durable.add(appended));
        }
    }

    @Test
    void diskFull_statusSaysSoAndEntriesWaitForRoom() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        disk.setCapacity(disk.usedBytes());
        append(log, 1, 300);
        test.threads.runAll();

        assertThat(test.log.status()).isEqualTo(StorageStatus.FULL);
        assertThat(durable).isNotEmpty().hasSizeLessThan(300);

        disk.setCapacity(ROOMY);
        test.threads.advance(1_000);

        assertThat(test.log.status()).isEqualTo(StorageStatus.OPEN);
        assertThat(test.statuses).containsExactly(StorageStatus.FULL, StorageStatus.OPEN);
        assertThat(durable).hasSize(300).isSorted();
        assertThat(test.log.queuedBytes()).isZero();
        assertThat(new TestLog(disk.afterKill()).shard(0).restore().entries()).hasSize(300);
    }

    @Test
    void snapshotOnAFullDisk_usesTheReserveAndMakesRoom() throws Exception {
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        append(log, 1, 200);
        test.threads.runAll();
        disk.setCapacity(disk.usedBytes());
        append(log, 201, 230);
        test.threads.runAll();
        assertThat(test.log.status()).isEqualTo(StorageStatus.FULL);

        log.saveSnapshot(1, 230, List.of(bytes("state")));
        test.threads.runAll();
        test.threads.advance(1_000);
        test.threads.advance(1_000);

        assertThat(test.log.status()).isEqualTo(StorageStatus.OPEN);
        assertThat(disk.list()).contains("reserve");
        assertThat(durable).hasSize(230);
    }

    @Test
    void startOnAFullDisk_opensAndWrites() throws Exception {
        TestLog test = new TestLog(disk);
        append(test.shard(0), 1, 50);
        test.threads.runAll();
        SimulatedDisk killed = disk.afterKill();
        killed.setCapacity(killed.usedBytes());

        TestLog again = new TestLog(killed);
        ShardStorage log = again.shard(0);
        assertThat(texts(log.restore())).hasSize(50);
        durable.clear();
        append(log, 51, 55);
        again.threads.runAll();

        assertThat(durable).hasSize(5);
    }

    @Test
    void largeEntryOnAFullDisk_waitsWithWhatFollows() throws Exception {
        TestLog test = new TestLog(disk);
        disk.setCapacity(disk.usedBytes());
        ShardStorage log = test.shard(0);
        log.append(entry(1, "x".repeat(10_000)));
        append(log, 2, 3);
        test.threads.advance(5_000);
        assertThat(durable).isEmpty();

        disk.setCapacity(ROOMY);
        test.threads.advance(1_000);

        assertThat(durable).containsExactly(2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overwritingNeedsSpace_entriesUseTheReserveAndTheLogStaysFull(boolean isCompressed) throws Exception {
        disk.copyOnWrite(isCompressed);
        TestLog test = new TestLog(disk);
        ShardStorage log = test.shard(0);
        disk.setCapacity(disk.usedBytes());

        for (int index = 1; index <= 5; index++) {
            append(log, index, index);
            test.threads.runAll();
            assertThat(durable).hasSize(index);
            test.threads.advance(1_000);
        }
        assertThat(test.statuses).containsExactly(StorageStatus.FULL);

        disk.setCapacity(ROOMY);
        test.threads.advance(1_000);

        assertThat(test.statuses).containsExactly(StorageStatus.FULL, StorageStatus.OPEN);
        assertThat(disk.list()).contains("reserve").noneMatch(name -> name.endsWith(LogFile.UNFINISHED));
        assertThat(new TestLog(disk.afterKill()).shard(0).restore().entries()).hasSize(5);
    }

    @Test
    void overwritingNeedsSpaceAndTheReserveIsTaken_entriesWaitForAnyRoom() throws Exception {
        disk.copyOnWrite(false);
        TestLog test = new TestLog(disk);
        disk.setCapacity(0);
        append(test.shard(0), 1, 3);
        test.threads.advance(5_000);
        assertThat(durable).isEmpty();

        disk.setCapacity(disk.usedBytes() + 1_000);
        test.threads.advance(1_000);

        assertThat(durable).hasSize(3);
        assertThat(test.statuses).containsExactly(StorageStatus.FULL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startOnAFullDiskWhereOverwritingNeedsSpace_usesTheReserve(boolean isCompressed) throws Exception {
        TestLog test = new TestLog(disk);
        append(test.shard(0), 1, 50);
        test.threads.runAll();
        SimulatedDisk killed = disk.afterKill();
        killed.copyOnWrite(isCompressed);
        killed.setCapacity(killed.usedBytes());

        TestLog again = new TestLog(killed);
        ShardStorage log = again.shard(0);
        assertThat(texts(log.restore())).hasSize(50);
        durable.clear();
        append(log, 51, 55);
        again.threads.runAll();

        assertThat(durable).hasSize(5);
        assertThat(again.log.status()).isEqualTo(StorageStatus.FULL);
        killed.setCapacity(ROOMY);
        assertThat(new TestLog(killed.afterKill()).shard(0).restore().entries()).hasSize(55);
    }

    @Test
    void reserveOfZeros_isReplacedByOneThatCompressionCannotShrink() throws Exception {
        TestLog earlier = new TestLog(disk);
        earlier.threads.runAll();
        int reserveBytes = disk.bytes("reserve").length;
        disk.setBytes("reserve", new byte[reserveBytes]);
        SimulatedDisk restarted = disk.afterKill();
        restarted.copyOnWrite(true);

        new TestLog(restarted).threads.runAll();

        assertThat(restarted.usedBytes()).isGreaterThan(reserveBytes * 9L / 10);
    }
}
