// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The time of a command, taken from the clocks of the leader that proposed it.
 *
 * @param utcMillis the wall-clock time, for timestamps and fencing tokens
 * @param monotonicMillis the leader's monotonic clock, for deadlines; meaningless on another machine
 */
public record Moment(long utcMillis, long monotonicMillis) {}
