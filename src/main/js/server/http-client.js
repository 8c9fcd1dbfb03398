// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a request of the HTTP API to the nodes in turn, until one of them gives a final answer or the time is up. An answer is final if it
 * is a result, or an error that a retry cannot change. All attempts carry the same idempotency key, so the request takes effect once.
 *
 * An attempt times out after a third of `timeoutMs`. For a request with `waitMs`, that can mean either a wait in the lock's queue or a
 * frozen node. So up to two attempts stay open after their timeout, while the next ones try the other nodes. All attempts share one place
 * in the queue.
 * @format
 */
import { TIMER_MS_MAX, backoffMs } from "../base/backoff.js";
import { FAILED, OUTCOME_UNKNOWN, RATE_LIMITED, RtmError, UNAVAILABLE, UNDECIDED, causeOf, isRetryable } from "../base/errors.js";
import { fetchOnOwnConnection } from "../base/own-connection.js";
import { ignore } from "../base/promises.js";
import { tryTo } from "../base/storage.js";
import { nodeUrlsOf, requireInteger } from "./arguments.js";
import { failureOfError, failureOfStatus } from "./failures.js";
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
 * @typedef {{ kind: "PROBLEM", error: import("../server.js").RtmError }} Problem an error response of the API
 * @typedef {Problem | import("./failures.js").Failure} Failure
 * @typedef {{ kind: "RESULT", result: Json } | Failure} Outcome of one attempt
 */

const TIMEOUT_MS = 30_000;
/** The service remembers an idempotency key for five minutes. */
const TIMEOUT_MS_MAX = 240_000;
/** The timeout is divided among this many attempts, so that a node that hangs cannot use all of it. */
const ATTEMPTS_PER_TIMEOUT = 3;
/** Two, so that one of them holds the place in the queue if the other has reached a frozen node. */
const WAITING_ATTEMPTS_MAX = 2;
const PAUSE_MS_FIRST = 100;
const PAUSE_MS_MAX = 2000;

const NO_CONTENT = 204;
const UNAUTHORIZED = 401;
const TOKEN_STATUSES = [UNAUTHORIZED, 403];
const GET_TOKEN_FAILED = "getToken has failed";
/** These conditions last for minutes, so a request is retried only until its `waitMs` is over. */
const LASTING_CAUSES = ["GRANTS_PAUSED", "DISK_FULL"];
const [LOCK_OUTCOME_UNKNOWN, STORAGE_OUTCOME_UNKNOWN] = OUTCOME_UNKNOWN;
const STORAGE_UNAVAILABLE = -12019;

/**
 * Runs `work` until it ends, the time is up, or the app aborts, even if `work` ignores its signal.
 * @template T
 * @param {number} ms @param {AbortSignal | undefined} appSignal @param {(signal: AbortSignal) => T | Promise<T>} work
 * @returns {Promise<T | undefined>} nothing if the time is up
 */
async function withTimeout(ms, appSignal, work) {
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
const pause = (ms, signal) => withTimeout(ms, signal, () => new Promise(() => {}));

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
  return failureOfStatus(status, text);
}

/** @param {string} node @param {ApiRequest} request @param {string | undefined} token @param {AbortSignal} signal */
async function exchange(node, request, token, signal) {
  const { method, target, body, idempotencyKey } = request;
  const headers = new Headers();
  if (token) headers.set("Authorization", `Bearer ${token}`);
  if (idempotencyKey) headers.set("Idempotency-Key", idempotencyKey);
  if (body) headers.set("Content-Type", "application/json");
  try {
    // Some frameworks cache `fetch`, and a redirect can turn the request into a GET.
    const response = await fetchOnOwnConnection(node + target, { method, headers, body, signal, cache: "no-store", redirect: "manual" });
    return outcomeOf(request, response, await response.text());
  } catch (cause) {
    return failureOfError(cause);
  }
}

/** @param {string} node @param {ApiRequest} request @param {GetToken} getToken @param {AbortSignal} callSignal */
function startAttempt(node, request, getToken, callSignal) {
  const controller = new AbortController();
  const signal = AbortSignal.any([callSignal, controller.signal]);
  let isSent = false;
  async function send() {
    const token = await getToken();
    isSent = true;
    return exchange(node, request, token, signal);
  }
  return {
    outcome: send(),
    isSent: () => isSent,
    stop: () => controller.abort(),
    /** @param {number} ms @returns {Failure} */
    timeoutFailure(ms) {
      const reason = `${isSent ? "no response" : "no token from getToken"} within ${Math.round(ms)} ms`;
      return { kind: isSent ? "NO_ANSWER" : "NOT_SENT", reason, cause: new Error(reason) };
    },
  };
}

/** @param {Failure} failure */
const mayHaveRun = (failure) =>
  failure.kind === "NO_ANSWER" || (failure.kind === "PROBLEM" && OUTCOME_UNKNOWN.includes(failure.error.errorCode));

/** @param {Outcome} outcome */
const isFinal = (outcome) => outcome.kind === "RESULT" || (outcome.kind === "PROBLEM" && !UNDECIDED.includes(outcome.error.errorCode));

/** @param {unknown} cause what `getToken` has thrown @returns {Outcome} */
const tokenFailureOf = (cause) => ({ kind: "NOT_SENT", reason: GET_TOKEN_FAILED, cause });

/** @param {Outcome} outcome */
const isTokenFailure = (outcome) =>
  outcome.kind === "PROBLEM" ? Object(outcome.error.detail).status === UNAUTHORIZED : Object(outcome).reason === GET_TOKEN_FAILED;

/** @param {Failure} failure */
const reasonOf = (failure) => (failure.kind === "PROBLEM" ? failure.error.reason : failure.reason);

/** A request without an idempotency key is a read, which has no effect. @param {ApiRequest} request @param {Failure[]} failures */
const mayHaveTakenEffect = ({ idempotencyKey }, failures) => !!idempotencyKey && failures.some(mayHaveRun);

/** The error of a request that has got no final answer. @param {ApiRequest} request @param {Failure[]} failures */
function giveUpError(request, failures) {
  const { operation, idempotencyKey } = request;
  const last = failures[failures.length - 1];
  const cause = last.kind === "PROBLEM" ? last.error : last.cause;
  const isStorage = operation.endsWith("Storage");
  if (mayHaveTakenEffect(request, failures)) {
    const errorCode = isStorage ? STORAGE_OUTCOME_UNKNOWN : LOCK_OUTCOME_UNKNOWN;
    const reason = `the call may or may not have taken effect. Its last attempt has failed: ${reasonOf(last)}`;
    return new RtmError({ errorCode, operation, reason, cause, detail: { idempotencyKey } });
  }
  const latestProblem = failures.flatMap((failure) => (failure.kind === "PROBLEM" ? [failure.error] : [])).pop();
  if (latestProblem) return latestProblem;
  const detail = "status" in last ? { status: last.status } : undefined;
  if (failures.every(({ kind }) => kind === "TURNED_AWAY"))
    return new RtmError({ errorCode: FAILED, operation, reason: `the call has had no effect: ${reasonOf(last)}`, cause, detail });
  const reason = `the lock service is unavailable: ${reasonOf(last)}. Check that it is running, and the option 'url' of createBackend`;
  return new RtmError({ errorCode: isStorage ? STORAGE_UNAVAILABLE : UNAVAILABLE, operation, reason, cause, detail });
}

/** @param {BackendOptions} options @returns {Send} */
export function createHttpClient({ url, timeoutMs = TIMEOUT_MS }) {
  const nodes = nodeUrlsOf(url);
  requireInteger("timeoutMs", timeoutMs, 1);
  if (timeoutMs > TIMEOUT_MS_MAX) throw new TypeError(`'timeoutMs' must be at most ${TIMEOUT_MS_MAX}, but is ${timeoutMs}`);
  const attemptMsMax = timeoutMs / ATTEMPTS_PER_TIMEOUT;
  /** The node with which the next request begins. */
  let preferred = 0;

  /** Makes later requests begin with the next node, if they would have begun with this one. @param {number} index */
  function avoid(index) {
    if (preferred === index) preferred = (index + 1) % nodes.length;
  }

  /**
   * Makes attempts until one gets a final answer, and passes that to `onFinal`. Rejects if it gives up.
   * @param {ApiRequest} request @param {GetToken} getToken @param {AbortSignal} signal ends all attempts
   * @param {Failure[]} failures collects the attempts that have got no final answer
   * @param {(answer: { index: number, outcome: Outcome }) => void} onFinal
   */
  async function tryNodes(request, getToken, signal, failures, onFinal) {
    const waitEndsAt = performance.now() + request.waitMs;
    const leftMs = () => waitEndsAt + timeoutMs - performance.now();
    const first = preferred;
    let waitingAttempts = 0;
    for (;;) {
      signal.throwIfAborted();
      const index = (first + failures.length) % nodes.length;
      const attemptMs = Math.min(leftMs(), attemptMsMax);
      const attempt = startAttempt(nodes[index], request, getToken, signal);
      const answer = await withTimeout(attemptMs, signal, () => attempt.outcome).catch((error) => {
        // An app that always aborts before the attempt times out would otherwise never get away from a frozen node.
        if (request.signal?.aborted && attempt.isSent()) avoid(index);
        if (signal.aborted || !waitingAttempts) throw error;
        return tokenFailureOf(error);
      });
      // An attempt that is waiting needs no new token, so the call goes on if `getToken` fails or its token has expired.
      const lacksToken = waitingAttempts > 0 && !!answer && isTokenFailure(answer);
      // The test for "RESULT" only narrows the type of `answer`.
      if (answer?.kind === "RESULT" || (answer && isFinal(answer) && !lacksToken)) return onFinal({ index, outcome: answer });

      const mayBeWaiting = !answer && attempt.isSent() && request.waitMs > 0;
      if (mayBeWaiting && waitingAttempts < WAITING_ATTEMPTS_MAX) {
        waitingAttempts++;
        attempt.outcome.then((outcome) => (isFinal(outcome) ? onFinal({ index, outcome }) : waitingAttempts--), ignore);
      } else {
        attempt.stop();
      }
      const failure = answer ?? attempt.timeoutFailure(attemptMs);
      failures.push(failure);
      avoid(index);

      const rounds = failures.length / nodes.length;
      const isRoundOver = Number.isInteger(rounds);
      const backoff = isRoundOver ? backoffMs(PAUSE_MS_FIRST, rounds - 1, PAUSE_MS_MAX) * (0.5 + Math.random() / 2) : 0;
      const retryAfterMs = lacksToken ? attemptMsMax : (failure.kind === "PROBLEM" && failure.error.retryAfterMs) || 0;
      const pauseMs = Math.max(backoff, retryAfterMs);
      const noUrlReachesApi = isRoundOver && failures.every(({ kind }) => kind === "TURNED_AWAY");
      const hasLastingCause = failure.kind === "PROBLEM" && LASTING_CAUSES.includes(causeOf(failure.error));
      // Do not start an attempt that has too little time to get its answer: it would only make the outcome unknown.
      const isTimeUp = leftMs() < pauseMs + Math.min(PAUSE_MS_MAX, attemptMsMax) / 2;
      // An attempt that is still open may get its answer until the end.
      if (isTimeUp && waitingAttempts) await pause(leftMs(), signal);
      const isWaitOver = performance.now() >= waitEndsAt;
      if (noUrlReachesApi || isTimeUp || (hasLastingCause && isWaitOver)) throw giveUpError(request, failures);
      await pause(pauseMs, signal);
    }
  }

  return async (request, getToken) => {
    const ended = new AbortController();
    const signal = AbortSignal.any(request.signal ? [request.signal, ended.signal] : [ended.signal]);
    /** @type {Failure[]} */
    const failures = [];
    /** @type {Promise<{ index: number, outcome: Outcome }>} */
    const finalAnswer = new Promise((resolve, reject) => tryNodes(request, getToken, signal, failures, resolve).catch(reject));
    const { index, outcome } = await finalAnswer.finally(() => ended.abort());
    preferred = index;
    if (outcome.kind === "RESULT") return outcome.result;
    const { error } = /** @type {Problem} */ (outcome);
    // A node checks the token before it looks up the idempotency key, so a refused token says nothing about earlier attempts.
    const isTokenRefused = TOKEN_STATUSES.includes(Object(error.detail).status);
    const isOutcomeUnknown = isTokenRefused && mayHaveTakenEffect(request, failures);
    throw isOutcomeUnknown ? giveUpError(request, [...failures, outcome]) : error;
  };
}
