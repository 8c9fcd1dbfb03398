// SPDX-License-Identifier: Apache-2.0
/** The state that a gateway keeps for each session. Sends nothing to a shard. */
@NullMarked
package io.rtmlocks.gateway.session;

import org.jspecify.annotations.NullMarked;
