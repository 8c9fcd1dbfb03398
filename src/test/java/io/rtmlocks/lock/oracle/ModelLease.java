// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;

/** Identifies a lease. */
record ModelLease(ChannelKey channel, String id) {}
