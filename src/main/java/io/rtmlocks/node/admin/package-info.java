// SPDX-License-Identifier: Apache-2.0
/**
 * The administration of the cluster below {@code /admin} on the management port: a page and its JSON API.
 *
 * <p>{@link Gaps} decides what an operator sees when shards or nodes do not answer.
 */
@NullMarked
package io.rtmlocks.node.admin;

import org.jspecify.annotations.NullMarked;
