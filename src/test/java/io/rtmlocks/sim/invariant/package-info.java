// SPDX-License-Identifier: Apache-2.0
/** The invariants that {@code Simulation} checks, and the records of grants and log entries that they need. */
package io.rtmlocks.sim.invariant;
