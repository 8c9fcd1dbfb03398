// SPDX-License-Identifier: Apache-2.0
/** The binary encoding of the messages between nodes, and of the log entries and snapshots that they store. */
@NullMarked
package io.rtmlocks.wire.binary;

import org.jspecify.annotations.NullMarked;
