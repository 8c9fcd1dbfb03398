// SPDX-License-Identifier: Apache-2.0
/** The simulation of a cluster with a past, see {@link io.rtmlocks.sim.past.PastSimulation}. */
package io.rtmlocks.sim.past;
