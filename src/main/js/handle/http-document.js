// SPDX-License-Identifier: Apache-2.0
/** The `load`, `preview` and `save` of a document that the app's backend keeps. handle.d.ts describes the requests. */
import { VERSION_HEADER, bodyOf, saveResponses } from "./results.js";
/** @import { DocumentOptions, DocumentUrl } from "../handle.js" */
/** @import { Grant, LockRef, Versioned } from "../rtm-locks.js" */

const TICKET_HEADER = "Lock-Ticket";
/** The HTTP statuses that report a version conflict: Conflict and Precondition Failed. */
const CONFLICTS = [409, 412];
const EXPLANATION_LENGTH_MAX = 300;
/**
 * How many bytes of saves may be in flight with `keepalive`, which lets a request outlive its page. Browsers allow 64 KiB in total, and the
 * rest is left for `sendBeacon`.
 */
const KEEPALIVE_BYTES_MAX = 60_000;

let keepaliveBytes = 0;

/** @param {string | URL} url @param {RequestInit} request */
async function exchange(url, request) {
  const response = await fetch(url, request);
  return { response, text: await response.text() };
}

/**
 * Sends a save so that it outlives the page, if its size permits. Losing the lock aborts it, but leaving the page does not.
 * @param {string | URL} url @param {RequestInit & { body?: string }} request
 */
async function exchangeBeyondPage(url, { signal, ...request }) {
  const controller = new AbortController();
  const onLoss = () => signal?.reason?.detail?.cause === "PAGE_HIDDEN" || controller.abort(signal?.reason);
  if (signal?.reason) onLoss();
  signal?.addEventListener("abort", onLoss);
  const bytes = new Blob([request.body ?? ""]).size;
  const keepalive = keepaliveBytes + bytes <= KEEPALIVE_BYTES_MAX;
  if (keepalive) keepaliveBytes += bytes;
  try {
    return await exchange(url, { ...request, keepalive, signal: controller.signal });
  } finally {
    if (keepalive) keepaliveBytes -= bytes;
    signal?.removeEventListener("abort", onLoss);
  }
}

/** @param {DocumentUrl} url @param {DocumentOptions} [options] */
export function documentAt(url, { json = false, headers: appHeaders, credentials } = {}) {
  if (!url) throw new TypeError("documentAt needs the URL of the document, or a function that returns it");

  /**
   * @param {"GET" | "PUT"} method @param {LockRef & Partial<Pick<Grant, "ticket" | "signal">>} lock a grant, or only the lock's name
   * @param {{ body?: string, version?: unknown }} [content]
   */
  async function send(method, lock, { body, version } = {}) {
    const target = typeof url === "function" ? url(lock) : url;
    const headers = new Headers(typeof appHeaders === "function" ? await appHeaders() : appHeaders);
    if (lock.ticket) headers.set(TICKET_HEADER, await lock.ticket());
    if (version !== undefined && version !== null) headers.set(VERSION_HEADER, `${version}`);
    if (json && body !== undefined && !headers.has("Content-Type")) headers.set("Content-Type", "application/json");
    const transport = method === "PUT" ? exchangeBeyondPage : exchange;
    const { response, text } = await transport(target, { method, headers, body, credentials, signal: lock.signal, cache: "no-store" });
    const { ok, status, redirected } = response;
    const details = () => ({ status, body: bodyOf(response, text), redirected });
    const pathOf = (/** @type {string | URL} */ address) => new URL(address, globalThis.document?.baseURI ?? response.url).pathname;
    const hasMoved = redirected && !!response.url && pathOf(response.url) !== pathOf(target);
    if (method === "PUT") saveResponses.set(lock, { ...details(), hasMoved });
    const storedVersion = response.headers.get(VERSION_HEADER);
    if (ok && storedVersion !== null) return { text, version: storedVersion };

    // A response without the version header is a failure even with status 200. It may be a sign-in page, or a development server's fallback
    // page for unknown paths.
    const problem = ok
      ? `returned no ${VERSION_HEADER} header: check the URL, and that a backend on another origin exposes the header`
      : `failed with status ${status}${explanationIn(response, text)}`;
    throw Object.assign(new Error(`${method} ${target} ${problem}`), details());
  }

  /** @param {LockRef} lock @returns {Promise<Versioned>} */
  async function read(lock) {
    const { text, version } = await send("GET", lock);
    return { value: json ? JSON.parse(text) : text, version };
  }

  return {
    load: read,
    preview: read,

    /** @param {Grant} grant @param {Partial<Versioned>} data */
    async save(grant, { value, version } = {}) {
      const body = json ? JSON.stringify(value) : value;
      if (typeof body !== "string") throw new TypeError("the value is not a string: pass { json: true } to documentAt for other values");
      try {
        return (await send("PUT", grant, { body, version })).version;
      } catch (error) {
        if (CONFLICTS.includes(Object(error).status)) return "conflict";
        throw error;
      }
    },
  };
}

/** The backend's explanation of a failure, unless it is an HTML page. @param {Response} response @param {string} text */
const explanationIn = ({ headers }, text) =>
  text && !headers.get("Content-Type")?.includes("html") ? `: ${text.slice(0, EXPLANATION_LENGTH_MAX)}` : "";
