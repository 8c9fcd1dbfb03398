// SPDX-License-Identifier: Apache-2.0
/** What the simulations put in place of the real world: time, processes, Vert.x, the network, sockets and disks. */
package io.rtmlocks.sim.runtime;
