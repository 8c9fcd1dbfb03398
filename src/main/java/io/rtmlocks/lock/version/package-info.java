// SPDX-License-Identifier: Apache-2.0
/** Versions of messages and stored data, so that nodes of two releases can share a cluster. */
@NullMarked
package io.rtmlocks.lock.version;

import org.jspecify.annotations.NullMarked;
