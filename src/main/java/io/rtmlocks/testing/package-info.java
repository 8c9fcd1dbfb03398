// SPDX-License-Identifier: Apache-2.0
/** An in-memory lock service for testing programs that use the Java client. It ships as a separate jar. */
@NullMarked
package io.rtmlocks.testing;

import org.jspecify.annotations.NullMarked;
