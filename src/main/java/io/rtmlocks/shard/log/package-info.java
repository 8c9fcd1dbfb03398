// SPDX-License-Identifier: Apache-2.0
/** The log of a shard: the order in which its commands are applied. */
@NullMarked
package io.rtmlocks.shard.log;

import org.jspecify.annotations.NullMarked;
