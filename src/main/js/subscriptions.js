// SPDX-License-Identifier: Apache-2.0
/**
 * The channels whose events the app wants. They end with each connection, so each login renews them: again and again while the service
 * refuses for the moment, until the app unsubscribes.
 */
import { startTimer } from "./clock.js";
import { keyOf } from "./lock-ref.js";
import { backoffMs } from "./requests.js";

/**
 * @param {object} options
 * @param {ReturnType<typeof import("./requests.js").createRequests>} options.requests
 * @param {(op: string, fields: any) => { promise: Promise<any> }} options.start
 * @param {Map<string, number>} options.unsubscribed channels without a subscription any more, by the number of that call
 * @param {() => boolean} options.isConnected
 */
export function createSubscriptions({ requests, start, unsubscribed, isConnected }) {
  /** @type {Map<string, any>} */
  const wanted = new Map();
  /** Orders the calls. Their ids do not: a page that is back from the browser's cache renumbers its requests. */
  let calls = 0;

  const renew = (/** @type {any} */ fields) => {
    if (wanted.get(keyOf(fields)) !== fields || requests.firstSent("subscribe", fields)) return;
    requests.start("subscribe", fields).promise.catch((error) => {
      if (error.retryable && isConnected()) startTimer(renew, backoffMs(), fields);
      else console.error(error);
    });
  };

  return {
    renewAll: () => wanted.forEach(renew),
    clear: () => wanted.clear(),

    async subscribe(/** @type {string} */ channel, /** @type {any} */ options) {
      const fields = { channel, ...options };
      const key = keyOf(fields);
      const call = ++calls;
      const reply = await start("subscribe", fields).promise;
      // A later unsubscribe wins.
      if ((unsubscribed.get(key) ?? 0) > call) return reply;
      wanted.set(key, fields);
      unsubscribed.delete(key);
      return reply;
    },

    async unsubscribe(/** @type {string} */ channel, /** @type {any} */ options) {
      const fields = { channel, ...options };
      const key = keyOf(fields);
      wanted.delete(key);
      const { promise } = start("unsubscribe", fields);
      unsubscribed.set(key, ++calls);
      return promise;
    },
  };
}
