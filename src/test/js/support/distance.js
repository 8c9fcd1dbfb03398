// SPDX-License-Identifier: Apache-2.0
/**
 * A user who is far from the service in memory. Opening a socket takes one round trip.
 * @format
 */
import { sleep } from "./in-memory.js";

export const ROUND_TRIP_MS = 300;
const later = (run, ms = ROUND_TRIP_MS / 2) => setTimeout(run, ms);

/** Answers a request to the app's backend after a round trip. */
export async function afterRoundTrip(answer) {
  await sleep(ROUND_TRIP_MS / 2);
  const response = answer();
  await sleep(ROUND_TRIP_MS / 2);
  return response;
}

/** @param {(text: string) => string} [rewrite] changes the client's frames */
export const distantSocket = (service, rewrite = (text) => text) =>
  class {
    readyState = 0;
    #far;

    constructor(url) {
      this.#far = Object.assign(new service.WebSocket(url), {
        onmessage: (event) => later(() => this.onmessage?.(event)),
        onclose: (event) => later(() => this.onclose?.(event)),
      });
      later(() => {
        this.readyState = 1;
        this.onopen?.({});
      }, ROUND_TRIP_MS);
    }

    send(text) {
      later(() => this.#far.send(rewrite(text)));
    }

    close(code) {
      later(() => this.#far.close(code));
    }
  };

/** Advances the time until each condition has been true, and returns after how many round trips that was. */
export async function roundTripsUntil(time, ...conditions) {
  const counts = conditions.map(() => Infinity);
  for (let trips = 0.5; trips < 20 && counts.includes(Infinity); trips += 0.5) {
    await time.advance(ROUND_TRIP_MS / 2);
    conditions.forEach((isTrue, i) => isTrue() && (counts[i] = Math.min(counts[i], trips)));
  }
  return counts;
}
