// SPDX-License-Identifier: Apache-2.0
/**
 * Metrics and logs: the lists of all metrics and log events, and their encoding.
 *
 * <p>{@link FailureScope} lists the parts of a node that can be shut down after an unexpected exception. The exceptions of each part are
 * caught in these places:
 *
 * <ul>
 *   <li>a connection: {@code ClientSocket.runOrClose}, {@code EffectHandler}
 *   <li>a stream of messages: {@code ShardStream.run}, {@code ShardLeader.onCommands}, {@code NodeBus}, {@code Outbox}
 *   <li>a command: {@code UndoableTable}
 *   <li>a shard leader's term: {@code ReplicaTable.runInTerm}
 *   <li>a replica: {@code ScaledExecutor}, {@code DurableShardLog}, {@code LocalLog}
 *   <li>a task: {@code Failures.reportUncaught}
 *   <li>the process: {@code Failures.endProcess}
 * </ul>
 */
@NullMarked
package io.rtmlocks.telemetry;

import org.jspecify.annotations.NullMarked;
