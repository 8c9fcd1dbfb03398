// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;

/** The last event number ("seq") or fencing token ("token") of a channel. */
record Counter(ChannelKey channel, String name, long value) {}
