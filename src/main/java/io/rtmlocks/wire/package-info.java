// SPDX-License-Identifier: Apache-2.0
/** Frames between client and node, the binary form of messages and stored data, and every error code. */
@NullMarked
package io.rtmlocks.wire;

import org.jspecify.annotations.NullMarked;
