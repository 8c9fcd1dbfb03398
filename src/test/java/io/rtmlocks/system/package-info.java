// SPDX-License-Identifier: Apache-2.0
/** Runs of whole clusters under load and faults. Most start real processes from the packaged jar, with {@link ProcessCluster}. */
package io.rtmlocks.system;
