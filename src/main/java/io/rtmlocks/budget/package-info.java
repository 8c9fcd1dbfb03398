// SPDX-License-Identifier: Apache-2.0
/** What clients may use of a node: work and time for each user and address, and one budget for the buffers of all connections. */
@NullMarked
package io.rtmlocks.budget;

import org.jspecify.annotations.NullMarked;
