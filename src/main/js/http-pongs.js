// SPDX-License-Identifier: Apache-2.0
/**
 * Pongs for a page over HTTP. While a dialog stops the code of a page, the browser answers the pings on its WebSocket; here a worker posts
 * the pongs. The service decides for how long they count.
 */

/** Each message postpones the pongs: the page itself has sent something. */
const WORKER = `let timer;
onmessage = ({ data: [url, body, ms] }) => {
  clearInterval(timer);
  timer = setInterval(() => fetch(url, { method: "POST", body }).catch(() => {}), ms);
};`;

/** Of silence, before each pong. */
const HEARTBEATS = 1.25;

/** @type {string | undefined} */
let workerUrl;

/**
 * @param {{ url: string, body: string, heartbeatMs: number }} pong
 * @returns {{ postpone: () => void, stop: () => void } | undefined} nothing outside of a page, and where its policy allows no worker
 */
export const startPongs = ({ url, body, heartbeatMs }) => {
  const { document, Worker } = /** @type {any} */ (globalThis);
  if (!document) return undefined;
  try {
    const worker = new Worker((workerUrl ??= URL.createObjectURL(new Blob([WORKER], { type: "text/javascript" }))));
    const postpone = () => worker.postMessage([url, body, HEARTBEATS * heartbeatMs]);
    postpone();
    return { postpone, stop: () => worker.terminate() };
  } catch {
    return undefined;
  }
};
