// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import io.rtmlocks.lock.model.Caller;

/**
 * Names one attempt of a request, see {@link io.rtmlocks.lock.model.Call}.
 *
 * @param hasKey whether the backend can repeat the request
 */
public record CallId(Caller caller, boolean hasKey) {}
