// SPDX-License-Identifier: Apache-2.0
/** Fixtures: a node or a cluster in this process, clients that speak the protocol frame by frame, and the seeds, sizes and tags. */
package io.rtmlocks.harness;
