// SPDX-License-Identifier: Apache-2.0
/** What a node serves to browsers as files: the demo, the manual and the SDK. */
@NullMarked
package io.rtmlocks.gateway.web;

import org.jspecify.annotations.NullMarked;
