// SPDX-License-Identifier: Apache-2.0
/** The streams from a gateway to the leaders of the shards, and the timeouts of the requests in them. */
@NullMarked
package io.rtmlocks.gateway.upstream;

import org.jspecify.annotations.NullMarked;
