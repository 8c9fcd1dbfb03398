// SPDX-License-Identifier: Apache-2.0
/** The JSON frames between a client and a node, and every error code and cause. */
@NullMarked
package io.rtmlocks.wire;

import org.jspecify.annotations.NullMarked;
