// SPDX-License-Identifier: Apache-2.0
/**
 * The loop of a client process, in Node.js or in a page: it fetches a step from the benchmark, does it, and sends the answer with the next
 * fetch. Calls and results travel in steps of their own, so that they are not measured. BreadthClient.java is the same in Java.
 * @format
 */

/**
 * @typedef {{ channel: string, lockName: string, userId: string, key: string, value: string, position: number, match: string }} Call
 * @typedef {Record<string, (call: Call) => Promise<unknown>>} Operations each resolves to the value that its scenario checks
 * @typedef {{ step: "operations" | "heap" | "start" | "finish" | "results" }
 *   | { step: "load", operation: string, calls: Partial<Call>[], callsAtOnce?: number }} Step
 */

/**
 * @param {string} controlUrl
 * @param {Operations} operations
 * @param {() => number} usedHeapBytes
 * @param {number} [callsAtOnce]
 */
export async function serve(controlUrl, operations, usedHeapBytes, callsAtOnce = Infinity) {
  /** @type {Step & { step: "load" }} */
  let batch = { step: "load", operation: "", calls: [] };
  /** @type {Promise<unknown[]> | undefined} */
  let running;

  async function runBatch() {
    /** @type {unknown[]} */
    const results = [];
    const { operation, calls } = batch;
    const remaining = calls.entries();
    async function work() {
      for (const [index, call] of remaining) results[index] = await operations[operation](/** @type {Call} */ (call));
    }
    await Promise.all(Array.from({ length: Math.min(callsAtOnce, batch.callsAtOnce ?? Infinity, calls.length) }, work));
    return results;
  }

  /** @param {Step} order */
  async function perform(order) {
    switch (order.step) {
      case "operations":
        return Object.keys(operations);
      case "heap":
        globalThis.gc?.();
        return usedHeapBytes();
      case "load":
        [batch, running] = [order, undefined];
        return;
      case "start":
        running = runBatch();
        running.catch(() => {}); // The step "finish" reports it.
        return;
      case "finish":
        await (running ??= runBatch());
        return;
      case "results":
        return running;
    }
  }

  for (let answer = {}; ;) {
    const response = await fetch(controlUrl, { method: "POST", body: JSON.stringify(answer) });
    answer = await perform(await response.json()).then(
      (value) => ({ value }),
      (error) => ({ error: String(error) }),
    );
  }
}
