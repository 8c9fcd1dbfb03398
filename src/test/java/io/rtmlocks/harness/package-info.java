// SPDX-License-Identifier: Apache-2.0
/** What most tests begin with: a node or a cluster in this process, and clients that speak the protocol frame by frame. */
package io.rtmlocks.harness;
