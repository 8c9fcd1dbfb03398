// SPDX-License-Identifier: Apache-2.0
/** Handles the logins, requests and presence of the clients at this node, and joins the parts in its sub-packages. */
@NullMarked
package io.rtmlocks.gateway;

import org.jspecify.annotations.NullMarked;
