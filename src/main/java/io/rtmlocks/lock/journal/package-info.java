// SPDX-License-Identifier: Apache-2.0
/** The replicated journal of holds, and what each webhook has yet to get from it. Only the lock table changes it. */
@NullMarked
package io.rtmlocks.lock.journal;

import org.jspecify.annotations.NullMarked;
