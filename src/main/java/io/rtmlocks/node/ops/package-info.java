// SPDX-License-Identifier: Apache-2.0
/** Serves health checks and metrics on the management port, watches for blocked event loops, and tunes the JVM. */
@NullMarked
package io.rtmlocks.node.ops;

import org.jspecify.annotations.NullMarked;
