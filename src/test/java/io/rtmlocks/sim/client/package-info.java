// SPDX-License-Identifier: Apache-2.0
/** The clients of {@code Simulation}: what they send, and what each of them believes that it owns. */
package io.rtmlocks.sim.client;
