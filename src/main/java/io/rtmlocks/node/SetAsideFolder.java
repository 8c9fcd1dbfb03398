// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.FolderBackup;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.shard.storage.StorageListener.StorageStatus;
import io.rtmlocks.telemetry.LogEvent;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the backups of {@link ReplicaRecovery} in a subfolder of the data folder. */
record SetAsideFolder(Path folder, DurableLog log) implements ReplicaRecovery.Backups {
    static final String NAME = "set-aside";

    private static final Logger LOG = LoggerFactory.getLogger(SetAsideFolder.class);

    @Override
    public String create(BitSet replaced, Set<Integer> damagedShards) throws StorageException {
        String backup = String.valueOf(System.currentTimeMillis());
        FolderBackup.create(folder, pathOf(backup), damagedShards);
        LogEvent.DATA_SET_ASIDE.log(LOG, "shards", replaced, "backup", pathOf(backup));
        return backup;
    }

    @Override
    public ReplicaRecovery.Backup open(String backup) throws StorageException {
        List<StoredNode> stored = List.of(StoredNode.read(pathOf(backup)));
        return shard -> ShardCopy.latest(ShardCopy.allIn(stored, shard), shard).replay();
    }

    private Path pathOf(String backup) {
        return folder.resolve(NAME).resolve(backup);
    }

    @Override
    public void await(CountDownLatch written) throws StorageException {
        try {
            while (!written.await(1, TimeUnit.SECONDS)) {
                if (log.status() == StorageStatus.FAILED || log.status() == StorageStatus.CLOSED) {
                    throw new StorageException("the disk under " + folder + " failed: check it", null);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException("interrupted while writing to " + folder, e);
        }
    }
}
