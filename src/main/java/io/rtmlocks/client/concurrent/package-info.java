// SPDX-License-Identifier: Apache-2.0
/** Distributed locks, semaphores and leader elections in the style of {@code java.util.concurrent}. */
@NullMarked
package io.rtmlocks.client.concurrent;

import org.jspecify.annotations.NullMarked;
