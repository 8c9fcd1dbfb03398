// SPDX-License-Identifier: Apache-2.0
/** The HTTP client for webhooks, for the keys of an identity provider, and for the commands that call a node. */
@NullMarked
package io.rtmlocks.support.outbound;

import org.jspecify.annotations.NullMarked;
