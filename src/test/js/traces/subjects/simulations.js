// SPDX-License-Identifier: Apache-2.0
/** The simulations of pages, their network and the service. @format */
import { FailoverSimulation } from "../../simulation/simulated-failover.js";
import { OrderSimulation } from "../../simulation/simulated-order.js";
import { ReturnSimulation } from "../../simulation/simulated-returns.js";
import { SavingSimulation } from "../../simulation/simulated-saving.js";
import { Simulation } from "../../simulation/simulation.js";
import { recordSimulation } from "../recording.js";

export const apps = recordSimulation(Simulation);
export const saving = recordSimulation(SavingSimulation);
export const returns = recordSimulation(ReturnSimulation);
export const order = recordSimulation(OrderSimulation);
export const failover = recordSimulation(FailoverSimulation);
