// SPDX-License-Identifier: Apache-2.0
/**
 * The vocabulary of the lock table: commands, requests, replies, effects, events, views and limits. This package does not depend on the
 * state machine in {@code lock}.
 */
@NullMarked
package io.rtmlocks.lock.model;

import org.jspecify.annotations.NullMarked;
