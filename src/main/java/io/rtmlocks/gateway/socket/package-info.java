// SPDX-License-Identifier: Apache-2.0
/**
 * The connections of clients, over a WebSocket or HTTP: accepting them, carrying their frames, and applying their limits. This package does
 * not deal with sessions, or with the meaning of requests.
 */
@NullMarked
package io.rtmlocks.gateway.socket;

import org.jspecify.annotations.NullMarked;
