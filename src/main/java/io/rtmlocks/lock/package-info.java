// SPDX-License-Identifier: Apache-2.0
/**
 * The engine of the lock table: a pure state machine that turns commands into effects, without clock, randomness or I/O.
 *
 * <p>Read {@link LockRules} first. It is short, and has the rules on which the guarantees depend, such as who gets a free lock and which
 * fencing token comes next. Then read the transition table of {@link Lock}.
 *
 * <p>{@link LockTable} is the entry point. For a request, {@link CommandHandler} filters out duplicates, {@link RequestExecution} finds the
 * lock, {@link Acquisition} and {@link Lock} make the transition, and {@link Settlement} gives the locks that have become free to their
 * waiters.
 *
 * <p>There are three sub-packages. {@code lock.model} has the vocabulary: commands, requests, replies, effects and limits.
 * {@code lock.journal} records who held which lock and when, for queries and webhooks. {@code lock.version} defines the versions of stored
 * data and messages.
 *
 * <p>Where to find the answer to a question:
 *
 * <ul>
 *   <li>What can happen to a lock? {@link Lock}
 *   <li>What does an owner have, and what keeps it alive? {@link Grant}, {@link GrantKind}
 *   <li>In which order does the queue serve its waiters? {@link WaitQueue}, {@link LockRules}
 *   <li>What does an acquire do, for one lock or for several? {@link Acquisition}
 *   <li>What happens at the end of every command? {@link Settlement}
 *   <li>Who waits for whom, and which cycles are resolved or reported as deadlocks? {@link WaitGraph}
 *   <li>How is a lock taken over, or moved to another session of its user? {@link TakeOver}
 *   <li>Who gets a moderated lock, and what can a host do with a queue? {@link Moderation}, {@link WaitingUsers}
 *   <li>How is a channel removed, and when does it expire? {@link ChannelRemoval}, {@link ChannelUses}, {@link ExpirySweep}
 *   <li>How is a lock released, revoked, or handed over to a waiter? {@link Releases}
 *   <li>When does a maximum hold time or a lease run out? {@link GrantTimers}
 *   <li>Why does a release not always restart the maximum hold time? {@link HoldRemainder}
 *   <li>How does a lock outlive its session? {@link Keep}
 *   <li>What can happen to a lease, and when is a commit refused? {@link Leases}, {@link Commits}
 *   <li>How does a lock pass from a page to a lease and back? {@link LeaseConversion}
 *   <li>Why does a repeated HTTP request take effect once? {@link Calls}, {@link CallRecords}, and outside this package
 *       {@code gateway.api.Callers} and {@code gateway.ShardCalls}
 *   <li>What happens to locks and waiters when a session goes offline and comes back? {@link Sessions}
 *   <li>Which user is charged for memory, and what does a full table refuse? {@link StateLedger}, {@link StateAdmission}
 *   <li>When is a temporary lock removed early? {@link UnusedLocks}
 *   <li>What does a user lose in a sign-out? {@link Eviction}
 *   <li>When does a hold start and end? {@link HoldChanges}
 *   <li>What happens in place of a command that throws? {@link SkipHandler}
 *   <li>Which rules apply only to the replay of an old log? {@link ReplayRules}
 *   <li>What does a restore keep? {@link BackupState}
 *   <li>Why is no lock granted after a restore, and for how long? {@link Pause}, {@link LongestGrants}
 *   <li>What does a new leader do to the running deadlines? {@link LeaderClockChange}, {@link TableClock}
 *   <li>How does a snapshot stay consistent while commands are applied? {@link SnapshotScan}, {@link OpenScans}
 * </ul>
 *
 * <p>No command may take time in proportion to the size of the table. The table therefore counts its locks, its waiters and the online
 * sessions of each gateway as they change, and a change of leader moves only one offset and the deadlines of the next five seconds.
 * Snapshots are read in small steps with a {@link SnapshotScan}, whether they are for the log, for undoing a failed command, or for another
 * replica. The searches for operators run in steps too.
 *
 * <p>Only this package and {@code shard.log} replay stored commands, so they keep the code for all earlier formats. Outside them,
 * {@code gateway.api.Callers} must keep the hash of format 15, because it is part of the request id of every HTTP call with an idempotency
 * key.
 */
@NullMarked
package io.rtmlocks.lock;

import org.jspecify.annotations.NullMarked;
