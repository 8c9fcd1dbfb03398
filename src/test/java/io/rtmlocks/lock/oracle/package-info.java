// SPDX-License-Identifier: Apache-2.0
/**
 * A second, simple implementation of the lock table, with which the property tests compare the real one. It shares only the vocabulary of
 * commands and effects with the table. {@link Oracle} is the entry point, and {@link Model} has the state.
 *
 * <ul>
 *   <li>Before any request: {@link RequestRules}, {@link CallRules}, {@link ReplyCacheRules}, {@link ModelBudget}
 *   <li>Acquiring and waiting: {@link AcquireRules}, {@link UserLimitRules}, {@link WaitRules}, {@link TakeOverRules}
 *   <li>Releasing, committing and revoking: {@link ReleaseRules}
 *   <li>Leases: {@link LeaseRules}
 *   <li>The records of finished calls: {@link CallRecordRules}
 *   <li>The beginning and end of any grant: {@link GrantRules}
 *   <li>Setting and removing locks: {@link LockLifecycleRules}, {@link ChannelRules}
 *   <li>Storage: {@link StorageRules}, {@link ModelStorage}
 *   <li>Sessions and subscriptions: {@link SessionRules}
 *   <li>Time: {@link GrantTimeRules}, {@link DeadlineRules}
 *   <li>The end of every command: {@link SettlementRules}, {@link Cycles}
 *   <li>What clients get: {@link ReplyRules}, {@link EventRules}, {@link ViewRules}
 * </ul>
 */
package io.rtmlocks.lock.oracle;
