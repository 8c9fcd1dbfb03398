// SPDX-License-Identifier: Apache-2.0
/** The management port: health checks and metrics. */
@NullMarked
package io.rtmlocks.node.ops;

import org.jspecify.annotations.NullMarked;
