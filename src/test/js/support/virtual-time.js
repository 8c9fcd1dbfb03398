// SPDX-License-Identifier: Apache-2.0
import { FakeTimers } from "../../../main/js/testing/fake-timers.js";
import { turn } from "./scripted-server.js";

/** The clocks, timers and chance the SDK uses, replaced by ones that move only when a test says so. */
export class VirtualTime extends FakeTimers {
  #random = Math.random;
  wallMs = 1_700_000_001_000;
  monotonicMs = 1000;
  settle = turn;

  install() {
    Math.random = () => 0.5;
    return super.install();
  }

  uninstall() {
    Math.random = this.#random;
    this.restore();
  }

  /** Not rounded, so that the simulations can compare the exact times of events. */
  wallNow() {
    return this.wallMs + this.elapsed;
  }

  /** The clocks go on, no timer runs. */
  freeze(ms) {
    this.elapsed += ms;
  }

  /** The machine sleeps: a monotonic clock may stand still, so only the wall's goes on. */
  sleep(ms) {
    this.wallMs += ms;
  }
}
