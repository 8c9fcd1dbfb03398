// SPDX-License-Identifier: Apache-2.0
/** The engine of the lock table: a pure state machine that turns commands into effects, without clock, randomness or I/O. */
@NullMarked
package io.rtmlocks.lock;

import org.jspecify.annotations.NullMarked;
