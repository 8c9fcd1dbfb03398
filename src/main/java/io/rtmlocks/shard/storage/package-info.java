// SPDX-License-Identifier: Apache-2.0
/**
 * The durable log of a node: records of all its shards in one sequence of segment files, and their snapshots. This package deals only with
 * bytes and files, and knows nothing about locks or Raft.
 *
 * <p>{@link DurableLog} is the entry point, and {@link StallDetector} decides when a disk counts as stalled. The rest of this comment
 * specifies the data folder. Never edit or delete its files by hand.
 *
 * <p><b>Files.</b>
 *
 * <ul>
 *   <li>{@code segment-N} is a part of the log. The records of all shards share the segments, in the order in which they were written. A
 *       segment has 16 MiB and is allocated in advance. It is deleted once snapshots have replaced it.
 *   <li>{@code snapshot-N} is the state of one shard up to a log entry. It is renewed when the shard's log has grown by a few MiB, or by
 *       half the size of the snapshot if that is more.
 *   <li>{@code reserve} is 32 MiB of space that the node uses when the disk is full.
 *   <li>{@code lock} is locked by the process that uses the folder.
 *   <li>{@code probe.new} is written when nothing else is, so that an idle node notices a hanging disk.
 *   <li>{@code set-aside} is a folder with backups of states that were replaced after the loss of disks.
 *   <li>{@code backup} marks the folder as a backup, so that no node starts with it.
 *   <li>{@code restoring} marks a folder that a restore has not finished, so that nothing uses it.
 *   <li>{@code converting} marks an unfinished conversion of a {@link LocalDigitsFolder}, which the next start repeats.
 * </ul>
 *
 * <p>A node ignores other subfolders, so a backup or a restore may have its target inside a data folder.
 *
 * <p>{@code N} is a decimal number of at least ten ASCII digits. A file that is still being created has the suffix {@code .new}. A file
 * with a name such as {@code segment-0000000001.bak} is ignored with a warning. If the folder has no other data, the node refuses to start
 * instead of starting empty.
 *
 * <p>The layout of the files has the version 1. The commands and snapshots inside them have the format of a release
 * ({@code FormatVersion}).
 *
 * <p><b>File header.</b> Segments and snapshots begin with a header of 1,024 bytes ({@link LogFile}). All numbers are big-endian.
 *
 * <pre>
 * offset | bytes  | field
 * -------+--------+-----------------------------------------------------------------------------------------------------
 * 0      | 8      | the ASCII characters RTMLOCKS
 * 8      | 4      | the version of the file layout
 * 12     | 8      | the number of the file
 * 20     | 8      | the size with which the file was created; 0 for a snapshot
 * 28     | varies | the cluster name and then the node name, each as a 2-byte length and UTF-8 text, followed by zeros
 * 1,020  | 4      | the CRC32C of the preceding bytes
 * </pre>
 *
 * <p><b>Records.</b> The header is followed by records ({@link LogRecord}), each with 48 bytes of fixed fields and a payload.
 *
 * <pre>
 * offset | bytes | field
 * -------+-------+------------------------------------------------------------------------------------------------------
 * 0      | 4     | a CRC32C over the cluster and node names, the file name, the record's position, and bytes 4 to 47
 * 4      | 4     | the CRC32C of the payload
 * 8      | 4     | the length of the payload
 * 12     | 4     | the position up to which the file had been synced when the record was written
 * 16     | 4     | the shard number, or -1 for a record about all shards
 * 20     | 4     | the kind of record
 * 24     | 8     | the sequence number of the record within its shard
 * 32     | 8     | the term
 * 40     | 8     | the index of an entry, or the key of a value
 * </pre>
 *
 * <p>The first checksum makes a record valid only in its own place, so leftovers from another file cannot be mistaken for data. The fields
 * have a fixed size so that a reader can find the next record after a damaged one.
 *
 * <pre>
 * kind | name           | meaning
 * -----+----------------+-----------------------------------------------------------------------------------------------
 * 1    | ENTRY          | appends a log entry
 * 2    | MOVED_ENTRY    | repeats an entry from an old segment, so that the segment can be deleted
 * 3    | TRUNCATE       | removes the entries from an index onwards
 * 4    | STATE          | replaces a small value
 * 5    | SNAPSHOT       | names a complete snapshot file, and removes the entries up to its index
 * 6    | CLEAR          | removes everything that the shard has stored
 * 7    | CHECKPOINT     | holds everything about all shards except their entries; it is the first record of each segment
 *      |                |   and the last of a closed log
 * 8    | SNAPSHOT_PIECE | a part of the contents of a snapshot file
 * 9    | SNAPSHOT_END   | the end of a snapshot file
 * </pre>
 *
 * <p><b>Shard numbers.</b> The node stores its own metadata under shard numbers that no real shard has.
 *
 * <ul>
 *   <li>0 to 1,023: the entries and snapshot of that shard, and how far they have been applied, by which release. In a cluster, also its
 *       Raft endpoint, initial members, term and vote.
 *   <li>1,024: the node's number of shards, whether it is in a cluster, the id of the folder, and the secret from which the keys for resume
 *       tokens and tickets are derived. A second value holds the cluster's ID and the state of its pause of grants.
 *   <li>2,048 + shard: in a cluster, how the shard was bootstrapped, how often the replica has restarted, and whether it votes.
 * </ul>
 *
 * <p>Entries, snapshots and values are Java records in the encoding of {@code wire.binary.BinaryCodec}, in which new components are
 * appended at the end. {@code add-a-field.md} explains how that keeps stored data readable.
 */
@NullMarked
package io.rtmlocks.shard.storage;

import org.jspecify.annotations.NullMarked;
