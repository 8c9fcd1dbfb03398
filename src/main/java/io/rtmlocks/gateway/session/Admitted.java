// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import java.util.function.LongSupplier;

/**
 * A request that has been admitted, on its way to a shard.
 *
 * @param userId the user who is charged for it
 * @param onDone to be run when it has its reply
 * @param outputBytesMax see {@link io.rtmlocks.lock.model.Command.ClientRequest}; called at most once, and only if the reply needs a size
 *     limit
 */
public record Admitted(String userId, Runnable onDone, LongSupplier outputBytesMax) {}
