// SPDX-License-Identifier: Apache-2.0
/** The stateless HTTP API for backends, on the clients' port. {@code openapi.yaml} describes it. */
@NullMarked
package io.rtmlocks.gateway.api;

import org.jspecify.annotations.NullMarked;
