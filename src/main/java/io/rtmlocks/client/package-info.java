// SPDX-License-Identifier: Apache-2.0
/**
 * The Java client, which gives programs access to locks, events and channel storage. It ships as a separate jar and depends only on the
 * JDK.
 */
@NullMarked
package io.rtmlocks.client;

import org.jspecify.annotations.NullMarked;
