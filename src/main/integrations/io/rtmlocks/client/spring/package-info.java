// SPDX-License-Identifier: Apache-2.0
/** A lock registry for Spring Integration 6.5 and later. */
@NullMarked
package io.rtmlocks.client.spring;

import org.jspecify.annotations.NullMarked;
