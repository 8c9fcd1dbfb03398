// SPDX-License-Identifier: Apache-2.0
/** Reads the text files that users supply: the configuration, secrets, tokens, keys and certificates. */
@NullMarked
package io.rtmlocks.support.text;

import org.jspecify.annotations.NullMarked;
