// SPDX-License-Identifier: Apache-2.0
/** Subscriptions, and the delivery of snapshots and events to the subscribers at one gateway. */
@NullMarked
package io.rtmlocks.gateway.fanout;

import org.jspecify.annotations.NullMarked;
