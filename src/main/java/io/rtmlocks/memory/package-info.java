// SPDX-License-Identifier: Apache-2.0
/**
 * The two shares of a node's heap that its gateways and shards both use. {@link StateBudget} counts the replicated state, and
 * {@link ConnectionMemory} what clients make the node keep besides that. Buffers concern only the gateways, so {@code gateway.budget}
 * counts them.
 */
@NullMarked
package io.rtmlocks.memory;

import org.jspecify.annotations.NullMarked;
