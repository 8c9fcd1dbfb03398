// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a log folder that no process uses.
 *
 * @param owner the node that the folder belongs to
 * @param files the results of checking the segments, at least one for each file
 * @param shards the stored contents of each shard, by shard number
 * @param hidden describes damage that may have destroyed every record of a shard, so that {@code shards} lacks it; null if there is none
 */
public record FolderCheck(
        LogOwner owner,
        List<FileReport> files,
        Map<Integer, ShardContents> shards,
        @Nullable String hidden) {

    /** Whether no shard is damaged. */
    public boolean isWhole() {
        return hidden == null && shards.values().stream().allMatch(shard -> shard.damage() == null);
    }

    /**
     * Reads all files and changes none.
     *
     * @throws StorageException if a process uses the folder, or if it holds no log, or cannot be read
     */
    public static FolderCheck of(Path folder) throws StorageException {
        Disk disk = FolderDisk.readOnly(folder);
        try {
            if (disk.list().contains(LogFile.LOCK)) {
                disk.lock();
            }
            Disk log = LocalDigitsFolder.viewOf(disk);
            LogOwner owner = LogFile.ownerOf(
                    log, log.list().stream().filter(LogFile::isNumbered).toList());
            LogReader found = new LogReader(log, owner);
            if (!found.failedReads.isEmpty()) {
                throw found.failedReads.getFirst();
            }
            return new FolderCheck(owner, List.copyOf(found.reports), found.contents, found.hidden);
        } catch (IOException e) {
            throw StorageException.of(disk, e);
        } finally {
            disk.close();
        }
    }
}
