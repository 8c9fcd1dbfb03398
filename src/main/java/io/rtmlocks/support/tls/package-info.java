// SPDX-License-Identifier: Apache-2.0
/** Certificates and keys for TLS: read from PEM files, or derived from the secret of the cluster. */
@NullMarked
package io.rtmlocks.support.tls;

import org.jspecify.annotations.NullMarked;
