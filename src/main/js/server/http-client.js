// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a request of the HTTP API to the nodes in turn, until one of them decides it or the time is up. All attempts carry the same
 * idempotency key, so the request takes effect once.
 * @format
 */
import { TIMER_MS_MAX, backoffMs } from "../base/backoff.js";
import { FAILED, OUTCOME_UNKNOWN, RATE_LIMITED, RtmError, UNAVAILABLE, UNDECIDED, isRetryable } from "../base/errors.js";
import { ownConnection } from "../base/own-connection.js";
import { tryTo } from "../base/storage.js";
import { nodeUrlsOf, requireInteger } from "./arguments.js";
/** @import { Json } from "../base/internal.js" */
/** @import { BackendOptions } from "../server.js" */

/**
 * @typedef {object} ApiRequest
 * @property {string} operation
 * @property {string} method
 * @property {string} target the path and the query
 * @property {string | undefined} body
 * @property {string | undefined} idempotencyKey absent for a read
 * @property {number} waitMs for how long the service may hold the response back
 * @property {AbortSignal | undefined} signal
 *
 * @typedef {() => string | undefined | Promise<string | undefined>} GetToken
 * @typedef {(request: ApiRequest, getToken: GetToken) => Promise<Json>} Send
 *
 * @typedef {{ kind: "RESULT", result: Json }
 *   | { kind: "PROBLEM", error: import("../server.js").RtmError }
 *   | { kind: "NO_ANSWER" | "OTHER_SERVER", cause: unknown }} Outcome of one attempt
 * @typedef {Exclude<Outcome, { kind: "RESULT" }>} Failure
 */

const TIMEOUT_MS = 30_000;
/** The service remembers an idempotency key for five minutes. */
const TIMEOUT_MS_MAX = 240_000;
/** A node that hangs uses up only one such part of the time. */
const TIMEOUT_PARTS = 3;
const PAUSE_MS_FIRST = 100;
const PAUSE_MS_MAX = 2000;

const NO_CONTENT = 204;
/** The statuses with which a proxy reports a passing failure, beside all from 500. */
const PASSING_STATUSES = [408, 429];
const [LOCK_OUTCOME_UNKNOWN, STORAGE_OUTCOME_UNKNOWN] = OUTCOME_UNKNOWN;
const STORAGE_UNAVAILABLE = -12019;

/**
 * Runs `work` until it ends, the time is up, or the app aborts, even if `work` ignores its signal.
 * @template T
 * @param {number} ms @param {AbortSignal | undefined} appSignal @param {(signal: AbortSignal) => T | Promise<T>} work
 * @returns {Promise<T | undefined>} nothing if the time is up
 */
async function within(ms, appSignal, work) {
  appSignal?.throwIfAborted();
  const controller = new AbortController();
  const stop = () => controller.abort();
  const stopped = new Promise((resolve) => controller.signal.addEventListener("abort", () => resolve(undefined)));
  appSignal?.addEventListener("abort", stop);
  const timer = setTimeout(stop, Math.min(ms, TIMER_MS_MAX));
  try {
    const result = await Promise.race([stopped, work(controller.signal)]);
    appSignal?.throwIfAborted();
    return result;
  } finally {
    clearTimeout(timer);
    appSignal?.removeEventListener("abort", stop);
  }
}

/** @param {number} ms @param {AbortSignal | undefined} signal */
const pause = (ms, signal) => within(ms, signal, () => new Promise(() => {}));

/** @param {ApiRequest} request @param {Json} problem @param {Headers} headers */
function errorOf({ operation }, { errorCode, detail: reason, title: _title, ...detail }, headers) {
  const retryable = isRetryable(errorCode, detail.cause);
  const retryAfterMs = Number(headers.get("Retry-After")) * 1000;
  return new RtmError({ errorCode, operation, reason, detail, retryable, ...(errorCode === RATE_LIMITED && { retryAfterMs }) });
}

/** @param {ApiRequest} request @param {Response} response @param {string} text @returns {Outcome} */
function outcomeOf(request, { ok, status, headers }, text) {
  const json = tryTo(() => JSON.parse(text));
  if (status === NO_CONTENT || (ok && json)) return { kind: "RESULT", result: json };
  if (Number.isInteger(json?.errorCode)) return { kind: "PROBLEM", error: errorOf(request, json, headers) };
  const isPassing = status >= 500 || PASSING_STATUSES.includes(status);
  return { kind: isPassing ? "NO_ANSWER" : "OTHER_SERVER", cause: new Error(`status ${status}: ${text.slice(0, 200)}`) };
}

/** @param {string} node @param {ApiRequest} request @param {GetToken} getToken @param {AbortSignal} signal @returns {Promise<Outcome>} */
async function attempt(node, request, getToken, signal) {
  const { method, target, body, idempotencyKey } = request;
  const token = await getToken();
  const headers = new Headers();
  if (token) headers.set("Authorization", `Bearer ${token}`);
  if (idempotencyKey) headers.set("Idempotency-Key", idempotencyKey);
  if (body) headers.set("Content-Type", "application/json");
  try {
    // Some frameworks cache `fetch`, and a redirect can turn the request into a GET.
    const options = { ...ownConnection(), method, headers, body, signal };
    const response = await fetch(node + target, { ...options, cache: "no-store", redirect: "manual" });
    return outcomeOf(request, response, await response.text());
  } catch (cause) {
    return { kind: "NO_ANSWER", cause };
  }
}

/** @param {Outcome} outcome */
const mayHaveRun = (outcome) =>
  outcome.kind === "NO_ANSWER" || (outcome.kind === "PROBLEM" && OUTCOME_UNKNOWN.includes(outcome.error.errorCode));

/**
 * The error of a request that no node has decided. Its message names no address, because backends often send messages to the browser.
 * @param {ApiRequest} request @param {Failure[]} failures
 */
function undecided({ operation, idempotencyKey }, failures) {
  const last = failures[failures.length - 1];
  const cause = last.kind === "PROBLEM" ? last.error : last.cause;
  const isStorage = operation.endsWith("Storage");
  if (idempotencyKey && failures.some(mayHaveRun)) {
    const errorCode = isStorage ? STORAGE_OUTCOME_UNKNOWN : LOCK_OUTCOME_UNKNOWN;
    const reason = "the lock service did not answer in time, so the call may or may not have taken effect";
    return new RtmError({ errorCode, operation, reason, cause, detail: { idempotencyKey } });
  }
  const latestProblem = failures.flatMap((failure) => (failure.kind === "PROBLEM" ? [failure.error] : [])).pop();
  if (latestProblem) return latestProblem;
  const unavailable = isStorage ? STORAGE_UNAVAILABLE : UNAVAILABLE;
  const errorCode = failures.some(mayHaveRun) ? unavailable : FAILED;
  const reason = "the lock service did not answer: check that it is running, and the option 'url' of createBackend";
  return new RtmError({ errorCode, operation, reason, cause });
}

/** @param {BackendOptions} options @returns {Send} */
export function createHttpClient({ url, timeoutMs = TIMEOUT_MS }) {
  const nodes = nodeUrlsOf(url);
  requireInteger("timeoutMs", timeoutMs, 1);
  if (timeoutMs > TIMEOUT_MS_MAX) throw new TypeError(`'timeoutMs' must be at most ${TIMEOUT_MS_MAX}, but is ${timeoutMs}`);
  /** The node that has decided the latest request, with which the next one begins. */
  let latest = 0;

  return async (request, getToken) => {
    const deadline = performance.now() + timeoutMs + request.waitMs;
    const leftMs = () => deadline - performance.now();
    const first = latest;
    /** @type {Failure[]} */
    const failures = [];
    for (;;) {
      const index = (first + failures.length) % nodes.length;
      const attemptMs = Math.min(leftMs(), timeoutMs / TIMEOUT_PARTS + request.waitMs);
      const answer = await within(attemptMs, request.signal, (signal) => attempt(nodes[index], request, getToken, signal));
      const outcome = answer ?? { kind: "NO_ANSWER", cause: new Error(`no response within ${Math.round(attemptMs)} ms`) };

      if (outcome.kind === "RESULT") {
        latest = index;
        return outcome.result;
      }
      if (outcome.kind === "PROBLEM" && !UNDECIDED.includes(outcome.error.errorCode)) {
        latest = index;
        throw outcome.error;
      }
      failures.push(outcome);

      const rounds = failures.length / nodes.length;
      const isRoundOver = Number.isInteger(rounds);
      const isUrlWrong = isRoundOver && failures.every(({ kind }) => kind === "OTHER_SERVER");
      const backoff = isRoundOver ? backoffMs(PAUSE_MS_FIRST, rounds - 1, PAUSE_MS_MAX) * (0.5 + Math.random() / 2) : 0;
      const pauseMs = Math.max(backoff, (outcome.kind === "PROBLEM" && outcome.error.retryAfterMs) || 0);
      // An attempt without the time to get its answer would only make the outcome unknown.
      const isTimeUp = leftMs() < pauseMs + Math.min(PAUSE_MS_MAX, timeoutMs / TIMEOUT_PARTS) / 2;
      if (isUrlWrong || isTimeUp) throw undecided(request, failures);
      await pause(pauseMs, request.signal);
    }
  };
}
