// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.session;

import java.util.function.LongSupplier;

/**
 * A request that has been admitted, on its way to a shard.
 *
 * @param userId the user who is charged for it
 * @param onDone to be run when the request has been answered
 * @param outputBytesMax computes the size of reply above which the shard refuses the request, or 0 for no limit; called at most once, and
 *     only if the reply needs a size limit
 */
public record Admitted(String userId, Runnable onDone, LongSupplier outputBytesMax) {}
