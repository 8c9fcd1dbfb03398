// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The time at which a command is applied, read by the leader that proposed it.
 *
 * @param utcMillis time of day, for people and for fencing tokens
 * @param monotonicMillis the leader's monotonic clock, for deadlines; meaningless on another machine
 */
public record Moment(long utcMillis, long monotonicMillis) {}
