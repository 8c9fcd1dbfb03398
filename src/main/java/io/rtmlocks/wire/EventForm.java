// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

/**
 * The options of a subscription that say how its events are written. Only the gateway needs them, so they are not sent to the shard.
 *
 * @param isCompact whether a large channel may send packed snapshots and batches
 * @param withChanges whether a storage event may list only what has changed
 */
public record EventForm(boolean isCompact, boolean withChanges) {}
