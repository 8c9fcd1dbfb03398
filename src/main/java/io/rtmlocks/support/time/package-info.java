// SPDX-License-Identifier: Apache-2.0
/** Clocks and timers. Other packages get the time as an argument. */
@NullMarked
package io.rtmlocks.support.time;

import org.jspecify.annotations.NullMarked;
