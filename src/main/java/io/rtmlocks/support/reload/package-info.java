// SPDX-License-Identifier: Apache-2.0
/** Reloads the files with certificates, keys and secrets while a node runs, and warns about certificates that expire soon. */
@NullMarked
package io.rtmlocks.support.reload;

import org.jspecify.annotations.NullMarked;
