// SPDX-License-Identifier: Apache-2.0
/** A lock provider for ShedLock 6 and later. */
@NullMarked
package io.rtmlocks.client.shedlock;

import org.jspecify.annotations.NullMarked;
