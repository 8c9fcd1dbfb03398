// SPDX-License-Identifier: Apache-2.0
/** A simulated cluster that a test drives step by step, and the tests and simulations that are built on it. */
package io.rtmlocks.sim.scripted;
