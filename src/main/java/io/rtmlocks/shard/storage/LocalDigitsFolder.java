// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import io.rtmlocks.shard.storage.LogRecord.Found;
import io.rtmlocks.shard.storage.Segment.SegmentScan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.ReadOnlyFileSystemException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A read-only view of a folder whose file names have local digits, as releases up to 0.3.0 write them in locales such as Arabic and
 * Persian. The view shows the files as if they had been written with ASCII digits. Renaming them is not enough, because the checksum of
 * each record covers the name of its file.
 */
final class LocalDigitsFolder implements Disk {
    private final Disk disk;
    private final LogOwner owner;

    /** Maps each name with ASCII digits to the file's actual name on the disk. */
    private final NavigableMap<String, String> originals;

    private LocalDigitsFolder(Disk disk, NavigableMap<String, String> originals) throws IOException {
        this.disk = disk;
        this.owner = LogFile.ownerOf(disk, originals.values());
        this.originals = originals;
        hideEarlierRuns();
    }

    /** @return the disk itself, unless all its segments and snapshots are named with one kind of local digits */
    static Disk viewOf(Disk disk) throws IOException {
        List<String> names = disk.list();
        List<String> local = names.stream()
                .filter(name -> !LogFile.isNumbered(name) && LogFile.isNumbered(withAsciiDigits(name)))
                .toList();
        boolean hasOrdinaryLog =
                !names.contains(LogFile.CONVERTING) && names.stream().anyMatch(LogFile::isNumbered);
        if (hasOrdinaryLog
                || local.stream().map(LocalDigitsFolder::zeroOf).distinct().count() != 1) {
            return disk;
        }
        NavigableMap<String, String> originals = new TreeMap<>();
        local.forEach(name -> originals.put(withAsciiDigits(name), name));
        return new LocalDigitsFolder(disk, originals);
    }

    /**
     * Replaces the originals with the files of this view. The disk needs room for both sets of files. An interrupted conversion starts
     * over.
     */
    void convert() throws IOException {
        disk.create(LogFile.CONVERTING).close();
        disk.syncFolder();
        for (String name : originals.keySet()) {
            copyTo(disk, name);
        }
        disk.syncFolder();
        disk.delete(LogFile.CONVERTING);
        disk.syncFolder();
        for (String original : originals.values()) {
            disk.delete(original);
        }
    }

    /**
     * With local digits, releases up to 0.3.0 began again with segment 1 at each start. The log of the latest run ends with the empty
     * segment that it preallocated, so any later segment is left over from an earlier run.
     */
    private void hideEarlierRuns() throws IOException {
        boolean isAfterEnd = false;
        for (String name : list()) {
            if (LogFile.segmentNumber(name) == 0) {
                continue;
            }
            if (isAfterEnd) {
                originals.remove(name);
            } else {
                ByteBuffer content = LogReader.content(disk, originalOf(name));
                isAfterEnd = LogFile.read(disk, name, content) != null
                        && SegmentScan.usedBytes(content) <= LogFile.HEADER_BYTES;
            }
        }
    }

    private static String withAsciiDigits(String name) {
        StringBuilder ascii = new StringBuilder();
        name.codePoints().forEach(c -> ascii.appendCodePoint(Character.isDigit(c) ? '0' + Character.digit(c, 10) : c));
        return ascii.toString();
    }

    private static int zeroOf(String name) {
        int lastDigit = name.codePointBefore(name.length());
        return lastDigit - Character.digit(lastDigit, 10);
    }

    private String originalOf(String name) throws NoSuchFileException {
        String original = originals.get(name);
        if (original == null) {
            throw new NoSuchFileException(name);
        }
        return original;
    }

    @Override
    public List<String> list() {
        return List.copyOf(originals.keySet());
    }

    /**
     * Returns the file's contents with the record checksums recomputed for its ASCII name. Only valid record headers get a new checksum, so
     * damage stays visible.
     */
    @Override
    public File open(String name) throws IOException {
        String original = originalOf(name);
        ByteBuffer content = LogReader.content(disk, original);
        LogRecord.Codec renamed = new LogRecord.Codec(owner, name);
        for (Found found : new SegmentScan(content, new LogRecord.Codec(owner, original)).records) {
            int position = (int) found.position();
            content.putInt(position, renamed.headerChecksum(content, position, position));
        }
        return new ConvertedFile(content);
    }

    @Override
    public void lock() throws IOException {
        disk.lock();
    }

    @Override
    public File create(String name) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void rename(String from, String to) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void delete(String name) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void syncFolder() {}

    @Override
    public void close() {
        disk.close();
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    private record ConvertedFile(ByteBuffer content) implements File {
        @Override
        public long size() {
            return content.limit();
        }

        @Override
        public void read(ByteBuffer into, long position) {
            int from = (int) Math.min(position, content.limit());
            into.put(content.slice(from, Math.min(into.remaining(), content.limit() - from)));
        }

        @Override
        public void write(ByteBuffer from, long position) {
            throw new ReadOnlyFileSystemException();
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
