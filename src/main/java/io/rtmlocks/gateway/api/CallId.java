// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import io.rtmlocks.lock.model.Caller;

/**
 * Names one attempt of a request, see {@link io.rtmlocks.lock.model.Call}.
 *
 * @param hasKey whether the request has an idempotency key, so that it can be retried safely
 */
public record CallId(Caller caller, boolean hasKey) {}
