// SPDX-License-Identifier: Apache-2.0
/** The vocabulary of the lock table: commands, requests, replies, effects, events, views and limits. Knows nothing of the engine. */
@NullMarked
package io.rtmlocks.lock.model;

import org.jspecify.annotations.NullMarked;
