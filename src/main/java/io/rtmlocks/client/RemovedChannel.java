// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/**
 * What {@link LocksClient#removeChannel} has deleted.
 *
 * @param locks the number of locks
 * @param keys the number of keys in the storage
 */
public record RemovedChannel(int locks, int keys) {}
